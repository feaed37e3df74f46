using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Networks;

namespace CretoAkka.Simulation.Tests.Networks;

/// <summary>A network that keeps the order is as slow as one that does not.</summary>
public sealed class SimulatedNetworkTests
{
    private const int Messages = 200;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly LinkCondition Slow = LinkCondition.Healthy with { Most = TimeSpan.FromSeconds(5) };

    [Fact]
    public void Delays_reorder_messages_by_default() =>
        Assert.True(IsReordered(Carry(Slow, keepsOrder: false).Select(arrival => arrival.Number)));

    [Fact]
    public void A_network_that_keeps_the_order_delivers_each_message_in_order_and_within_the_limits_of_the_delay()
    {
        var arrivals = Carry(Slow, keepsOrder: true);

        Assert.Equal(Enumerable.Range(0, Messages), arrivals.Select(arrival => arrival.Number));
        Assert.All(arrivals, a => Assert.InRange(a.At - (a.Number * Interval), Slow.Least, Slow.Most));
    }

    [Fact]
    public void Keeping_the_order_does_not_change_the_times_of_arrival() => Assert.Equal(
        Carry(Slow, keepsOrder: false).Select(arrival => arrival.At),
        Carry(Slow, keepsOrder: true).Select(arrival => arrival.At));

    [Fact]
    public void Duplicates_overtake_other_messages_even_if_the_network_keeps_the_order()
    {
        var arrivals = Carry(Slow with { Duplication = 0.2 }, keepsOrder: true);

        Assert.True(IsReordered(arrivals.Select(arrival => arrival.Number).Distinct()));
    }

    private static bool IsReordered(IEnumerable<int> numbers) => !numbers.SequenceEqual(numbers.Order());

    private static List<(int Number, TimeSpan At)> Carry(LinkCondition condition, bool keepsOrder)
    {
        var agenda = new Agenda();
        var network = new SimulatedNetwork(agenda, new Dice(1), addresses: 2) { KeepsOrder = keepsOrder };
        var (sender, receiver) = (new Recorder(agenda), new Recorder(agenda));
        network.Attach(0, sender);
        network.Attach(1, receiver);
        network.Change(0, 1, condition);
        foreach (var number in Enumerable.Range(0, Messages))
            agenda.At(number * Interval, () => network.Send(sender, 0, 1, number));
        while (agenda.Advance(TimeSpan.FromMinutes(1)))
        {
            // The receiver records the arrivals.
        }
        return receiver.Arrivals;
    }

    private sealed class Recorder(Agenda agenda) : IEndpoint
    {
        public List<(int Number, TimeSpan At)> Arrivals { get; } = [];

        public void Receive(int from, object message) => Arrivals.Add(((int)message, agenda.Now));
    }
}
