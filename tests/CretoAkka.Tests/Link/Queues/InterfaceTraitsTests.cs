using CretoAkka.Queues;

namespace CretoAkka.Tests.Queues;

/// <summary>Each declaration gives its own type's name as the lane.</summary>
public sealed class InterfaceTraitsTests
{
    private readonly TraitsTable _table = new();

    private interface IMessage;

    private interface IUrgent : IMessage;

    private interface ISigned;

    [Fact]
    public void The_most_derived_interface_wins_in_any_order_of_declarations()
    {
        Declare<IMessage>();
        Assert.Equal(nameof(IMessage), LaneOf(new Alarm()));

        Declare<IUrgent>();
        Declare<IMessage>();
        Declare<object>();

        Assert.Equal(nameof(IUrgent), LaneOf(new Alarm()));
        Assert.Equal(nameof(Object), LaneOf("text"));
    }

    [Fact]
    public void A_class_and_its_base_class_win_over_interfaces()
    {
        Declare<IUrgent>();
        Declare<ISigned>();

        Declare<Notice>();
        Assert.Equal(nameof(Notice), LaneOf(new Alarm()));
        Declare<Alarm>();
        Assert.Equal(nameof(Alarm), LaneOf(new Alarm()));
    }

    [Fact]
    public void The_refusal_for_two_unrelated_interfaces_names_both()
    {
        Declare<IMessage>();
        Declare<IUrgent>();
        Declare<ISigned>();

        Assert.False(_table.TryGet(new Alarm(), given: null, out _, out var flaw));

        Assert.Matches(@"interfaces \S*ISigned and \S*IUrgent each have traits. Call DeclareTraits<\S*Alarm>", flaw);
    }

    private void Declare<T>()
        where T : notnull => _table.Declare<T>(_ => new() { Lane = typeof(T).Name });

    private string? LaneOf(object message) => _table.Of(message).Lane;

    private record Notice;

    private sealed record Alarm : Notice, IUrgent, ISigned;
}
