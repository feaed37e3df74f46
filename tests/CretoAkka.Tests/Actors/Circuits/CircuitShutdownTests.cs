using Akka.Actor;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Circuits;
using CretoAkka.Peers;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Circuits;

public sealed class CircuitShutdownTests : VirtualNetworkTest
{
    [Fact]
    public void The_flush_of_a_circuit_waits_for_the_last_reply_to_a_client_and_no_longer()
    {
        var (server, client) = (Network.Start("a"), Network.Start("b"));
        SetLatency(Ms(10));
        client.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        client.Circuits.GetActor(A).Tell("request", client.Replica);
        Network.Pass(Ms(300));
        var flush = new RecordingRef(server.System);

        Assert.Single(server.Received.Senders).Tell("reply");
        server.Circuits.Find(B)!.Peer.Actor.Tell(new ShutdownFlush.Begin(Seconds(5)), flush);
        Network.PassUntil(() => flush.Messages.Count == 1, Ms(500));

        Assert.Equal(["reply"], client.Received.Messages);
    }

    [Fact]
    public void The_flush_of_a_circuit_waits_for_a_first_message_whose_peer_is_still_being_added()
    {
        var (a, b) = (Network.Start("a"), Network.Start("b"));
        SetLatency(Ms(10));
        a.Circuits.AddPeer(B);
        Network.Settle();
        var flush = new RecordingRef(a.System);

        // Keep the supervisor busy, so that the message reaches the circuit before the address does.
        for (var i = 0; i < 200; i++)
            a.Circuits.Supervisor.Tell(new CircuitProtocol.GetState("c"));
        a.Circuits.Supervisor.Tell(new PeerProtocol.AddPeer(B, VirtualNode.AddressOf("b")));
        a.Circuits.GetActor(B).Tell("first");
        a.Circuits.Find(B)!.Peer.Actor.Tell(new ShutdownFlush.Begin(Seconds(5)), flush);
        Network.PassUntil(() => flush.Messages.Count == 1, Ms(500));

        Assert.Equal(["first"], b.Received.Messages);
    }

    [Fact]
    public void The_backlog_of_a_circuit_that_opens_during_the_flush_reaches_a_stand_in()
    {
        var a = Network.Start("a");
        a.Circuits.AddPeer(B, VirtualNode.AddressOf("b"));
        a.Circuits.AddPeer("c", a.Replica);
        a.Circuits.Send(B, "job", new() { Substitutable = true });
        var flush = new RecordingRef(a.System);

        a.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(Seconds(60)), flush);
        Network.PassUntil(() => flush.Messages.Count == 1, Seconds(60));

        Assert.Equal(["job"], a.Received.Messages);
    }
}
