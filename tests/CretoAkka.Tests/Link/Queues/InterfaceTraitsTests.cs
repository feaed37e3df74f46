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

    [Fact]
    public void The_traits_of_a_union_and_of_a_case_apply_in_whichever_form_the_case_is_sent()
    {
        _table.Declare<Command>(command => new() { Lane = $"Command of {command.Value}" });
        _table.Declare<Put>(put => new() { Lane = $"Put {put.Key}" });
        Declare<object>();

        Assert.All(FormsOf(new Put(1)), form => Assert.Equal("Put 1", LaneOf(form)));
        Assert.All(FormsOf(new Delete(2)), form => Assert.Equal("Command of Delete { Key = 2 }", LaneOf(form)));
        Assert.Equal("Command of ", LaneOf(default(Command)));
        Assert.Equal(nameof(Object), LaneOf((Traffic)"text"));
    }

    [Fact]
    public void The_interface_of_a_case_wins_over_its_union()
    {
        Declare<Command>();
        Declare<IUrgent>();

        Assert.All(FormsOf(new Delete(1)), form => Assert.Equal(nameof(IUrgent), LaneOf(form)));
    }

    [Fact]
    public void An_inner_union_wins_over_the_outer_one()
    {
        _table.Declare<Traffic>(traffic => new() { Lane = traffic.Value!.GetType().Name + " in Traffic" });
        Assert.All(FormsOf(new Put(1)), form => Assert.Equal("Command in Traffic", LaneOf(form)));

        Assert.Equal("Change in Traffic", LaneOf((Change)new Put(1)));

        Declare<Command>();
        Assert.All(FormsOf(new Put(1)), form => Assert.Equal(nameof(Command), LaneOf(form)));
    }

    [Fact]
    public void A_case_of_two_unions_has_the_traits_of_the_one_in_which_it_is_sent()
    {
        Declare<Command>();
        Assert.Null(LaneOf((Change)new Put(1)));
        Assert.Null(LaneOf(new Traffic((Change)new Put(1))));
        Declare<Change>();

        Assert.Equal(nameof(Command), LaneOf((Command)new Put(1)));
        Assert.Equal(nameof(Command), LaneOf(new Traffic((Command)new Put(1))));
        Assert.Equal(nameof(Change), LaneOf((Change)new Put(1)));
        Assert.False(_table.TryGet(new Put(1), given: null, out _, out var flaw));
        Assert.Matches(@"unions \S*Change and \S*Command each have traits. Call DeclareTraits<\S*Put>", flaw);
    }

    private static object[] FormsOf(Command command) => [command.Value!, command, new Traffic(command)];

    private void Declare<T>()
        where T : notnull => _table.Declare<T>(_ => new() { Lane = typeof(T).Name });

    private string? LaneOf(object message) => _table.Of(message).Lane;

    private union Command(Put, Delete);

    private union Change(Put, Notice);

    private union Traffic(string, Command, Change);

    private sealed record Put(int Key);

    private sealed record Delete(int Key) : IUrgent;

    private record Notice;

    private sealed record Alarm : Notice, IUrgent, ISigned;
}
