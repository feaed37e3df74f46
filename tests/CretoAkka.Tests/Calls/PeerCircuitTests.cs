using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Calls;

/// <summary>The handle that <see cref="PeerCircuits.For"/> returns.</summary>
public sealed class PeerCircuitTests : VirtualNetworkTest
{
    [Fact]
    public void A_handle_records_outcomes_and_latencies()
    {
        var peer = Network.Start("a").Circuits.For(B);

        peer.RecordSuccess();
        peer.RecordFailure();
        peer.RecordFailure();
        peer.RecordLatency(Ms(40));
        Network.PassUntil(() => peer.Latency.Samples > 0, Seconds(5));

        Assert.Equal((1, 2), (peer.Stats.Successes, peer.Stats.Failures));
        Assert.Equal((1, Ms(40)), (peer.Latency.Samples, peer.Latency.Mean));
    }

    [Fact]
    public void A_handle_forces_its_circuit_closed_until_a_reset_or_for_a_duration()
    {
        var peer = Network.Start("a").Circuits.For(B);

        peer.ForceClose();
        Assert.Equal(CircuitMode.ForcedClosed, peer.Stats.Mode);
        peer.Reset();
        Assert.Equal(CircuitMode.Automatic, peer.Stats.Mode);

        peer.ForceClose(Ms(100));
        Assert.Equal(CircuitMode.ForcedClosed, peer.Stats.Mode);
        Network.Pass(Ms(200));
        Assert.Equal(CircuitMode.Automatic, peer.Stats.Mode);
    }

    [Fact]
    public async Task A_handle_sends_messages_to_its_peer()
    {
        var (a, b) = Joined();
        var peer = a.Circuits.For(B);

        peer.Send("first");
        await Settled(peer.SendAsync("second").AsTask());
        Network.Pass(Ms(100));

        Assert.Equal(["first", "second"], b.Received.Messages);
        Assert.Equal(a.Circuits.GetMessages(B), peer.Messages);
        Assert.Equal(a.Circuits.GetActor(B), peer.Actor);
    }
}
