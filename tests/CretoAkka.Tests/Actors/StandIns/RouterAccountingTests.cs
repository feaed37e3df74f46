using Akka.Actor;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Configuration;
using CretoAkka.Metrics;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.StandIns;

/// <summary>Every message for the cut-off peer b is delivered or counted, also when the node stops.</summary>
[Trait("Rule", "stand-ins")]
public sealed class RouterAccountingTests : VirtualNetworkTest
{
    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };

    public RouterAccountingTests()
    {
        foreach (var name in "abc")
            Network.Start($"{name}", hocon: "creto.circuit-breaker.fallback.max-queue-size = 40");
        Network.Introduce();
        Network.Pass(Ms(500));
        Circuits.ForceOpen(B);
        Circuits.ForceOpen("c");
    }

    private PeerCircuits Circuits => Network.Nodes["a"].Circuits;

    [Fact]
    public void The_metrics_of_the_addressee_count_held_forwarded_and_relayed_messages()
    {
        Circuits.Send(B, 1, AnyPeer);
        Circuits.Send(B, 2, AnyPeer);
        Circuits.Relay(B, 3);
        Network.Settle();

        Circuits.Reset("c");
        Network.Settle();

        var counts = Circuits.Find(B)!.MetricsSnapshot().Fallbacks;
        Assert.Equal(
            (3L, 2L, 1L), (counts[FallbackKind.Queued], counts[FallbackKind.Forwarded], counts[FallbackKind.Relayed]));
    }

    [Fact]
    public void A_node_with_little_memory_keeps_many_small_held_messages_only_for_a_short_pause()
    {
        var settings = CretoConfiguration.Reference.ToSettings();
        var small = Network.Start("d", settings with { Fallback = settings.Fallback with { MemoryBytes = 200_000 } });
        small.Circuits.AddPeer(B, small.Replica);
        small.Circuits.ForceOpen(B);
        Network.Pass(Seconds(3)); // The pause counts from the first held message, not from the start of the node.

        for (var i = 0; i < 100; i++)
            small.Circuits.Send(B, i, AnyPeer);
        Network.Pass(Seconds(4.5));
        Assert.Equal(100, small.Circuits.GetHeldMessages().Queued);
        Network.Pass(Seconds(1));

        Assert.InRange(small.Circuits.GetHeldMessages().Ledger.Overflowed, 1, 99);
    }

    [Fact]
    public void A_stopping_node_relays_all_held_votes_without_delay()
    {
        for (var i = 0; i < 40; i++)
            Circuits.Relay(B, i);
        Network.Settle();
        Circuits.Reset("c");
        Network.Settle();

        Circuits.Supervisor.Tell(new ShutdownFlush.Begin(Ms(5000)), ActorRefs.NoSender);
        Network.Pass(Ms(500));

        Assert.Equal(Enumerable.Range(0, 40), Network.Nodes["b"].Received.Messages.OfType<int>());
    }

    [Fact]
    public void Held_messages_count_as_shut_down_if_the_circuits_stop_without_a_flush()
    {
        Circuits.Send(B, 1, AnyPeer);
        Network.Settle();

        Network.Nodes["a"].System.Stop(Circuits.Supervisor);
        Network.Settle();

        Assert.Equal(1, Circuits.GetHeldMessages().Ledger.ShutDown);
    }
}
