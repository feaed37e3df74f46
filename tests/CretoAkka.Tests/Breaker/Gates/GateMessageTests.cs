using CretoAkka.Core.Queues;
using CretoAkka.Metrics;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>What a gate records about messages, and about reports that the peer has answered them.</summary>
public sealed class GateMessageTests
{
    private const string Address = "akka://other/user/target";

    [Theory]
    [Trait("Rule", "reports")]
    [InlineData(true, Address, false, true)]
    [InlineData(false, Address, false, false)]
    [InlineData(true, null, false, false)]
    [InlineData(true, Address, true, false)]
    public void The_actor_hears_of_a_success_only_if_its_circuit_is_open_and_it_sends_without_a_session(
        bool isOpen, string? address, bool hasSession, bool hears)
    {
        var world = new GateWorld(TestSettings.Peer with { Address = address, Session = hasSession });
        world.Fail("n1", isOpen ? 3 : 0);

        world["n1"].Outcomes.ReportSuccess();

        Assert.Equal(hears, world.Notices().Contains("n1: success while open", StringComparer.Ordinal));
    }

    [Fact]
    [Trait("Rule", "reports")]
    public void A_reported_success_is_an_answer_with_or_without_a_latency()
    {
        var world = new GateWorld();

        world["n1"].Outcomes.ReportSuccess();
        world["n2"].Outcomes.ReportSuccess(TestSettings.RequestTimeout);

        Assert.Equal([TimeSpan.Zero, TimeSpan.Zero, null], world.Gates.Select(gate => gate.Latency.LastAnswer));
    }

    [Fact]
    [Trait("Rule", "names")]
    public void Publishing_message_statistics_allocates_nothing_and_a_reader_sees_the_latest()
    {
        var counters = new GateWorld()["n1"].Peer.Counters;
        counters.Publish(default);
        var first = counters.MessageStats;

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var outstanding = 1; outstanding <= 100; outstanding++)
            counters.Publish(new() { Session = new() { Outstanding = outstanding } });

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal((0, 100), (first.Outstanding, counters.MessageStats.Outstanding));
    }

    [Fact]
    [Trait("Rule", "names")]
    public void Messages_that_skip_the_queue_or_pass_an_open_circuit_are_counted()
    {
        var gate = new GateWorld()["n1"];
        gate.Peer.Counters.Publish(new() { Session = new() { SentWhileOpen = 5 } });

        gate.Peer.Counters.Passed(MessageClass.Bulk);
        gate.Peer.Counters.Passed(MessageClass.Bulk);

        Assert.Equal(2, gate.MetricsSnapshot().Messages.Bulk.Ledger.Accepted);
        Assert.Equal(5, gate.MetricsSnapshot().Fallbacks[FallbackKind.Trickled]);
    }
}
