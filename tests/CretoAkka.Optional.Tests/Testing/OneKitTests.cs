using Akka.Actor;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Testing.Tests;

/// <summary>A test that asks for its virtual circuits anew each time, as it would for an extension of Akka.</summary>
public sealed class OneKitTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("test", VirtualCircuits.Setup());

    private VirtualCircuits Time => VirtualCircuits.Of(_system);

    public void Dispose() => _system.Dispose();

    [Fact]
    public void An_assertion_that_nothing_has_changed_fails_after_a_trip()
    {
        Time.Bring("node-2", CircuitState.Open);

        Assert.Throws<CircuitAssertionException>(() => Time.Transitions.Expect("node-2"));
        Time.Transitions.Expect("node-2", CircuitState.Open);
    }

    [Fact]
    public void A_probe_speaks_first_as_a_peer_and_gets_the_reply()
    {
        var probe = new RecordingRef(_system);
        var replica = _system.ActorOf(Props.Create(() => new Replica()));
        Time.Circuits.AddPeer("node-2", probe);
        Time.Include(replica);

        replica.Tell("vote", Time.Circuits.GetActor("node-2"));
        Time.Settle();

        Assert.Equal(["vote of node-2"], probe.Messages);
    }

    [Fact]
    public void A_queued_message_and_a_recorded_latency_need_time_to_pass()
    {
        var probe = new RecordingRef(_system);
        Time.Circuits.AddPeer("node-2", probe);
        Time.Bring("node-2", CircuitState.Open);
        Time.Circuits.Send("node-2", "queued");
        Time.Settle();
        Time.Circuits.Reset("node-2");
        Time.Circuits.RecordLatency("node-2", Ms(150));

        Time.Settle();
        Assert.Equal((0, 0), (probe.Messages.Count, Time.Circuits.GetLatencyStats("node-2").Samples));
        Time.Pass(Seconds(1));

        Assert.Equal((1, 1), (probe.Messages.Count, Time.Circuits.GetLatencyStats("node-2").Samples));
    }

    private sealed class Replica : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell($"{message} of {PeerCircuits.PeerOf(Sender)}");
    }
}
