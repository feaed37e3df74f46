using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Authentication;

/// <summary>Which peer is the proven sender of a message, whatever name the message carries.</summary>
[Trait("Rule", "quarantine")]
public sealed class ProvenSenderTests : AuthenticNetworkTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_message_in_an_authenticated_session_has_its_peer_as_proven_sender(bool isProcessed)
    {
        var (a, b) = Joined(settings: With(s => s with { AcknowledgeProcessed = isProcessed }));
        a.Circuits.Send(B, "a vote in the name of c");
        Network.Pass(Ms(500));

        Assert.Equal(A, PeerCircuits.ProvenSender(Assert.Single(b.Received.Senders)));
    }

    [Fact]
    public void A_relaying_peer_is_not_the_proven_sender_of_the_message()
    {
        var settings = TestSettings.Of(Peer);
        VirtualNode[] nodes =
            [Network.Start("a", settings), Network.Start("b", settings), Network.Start("c", settings)];
        foreach (var node in nodes)
            foreach (var other in nodes.Where(n => n != node))
                node.Circuits.AddPeer(other.Name, VirtualNode.AddressOf(other.Name));
        Network.Pass(Ms(1000));
        Cut(true);
        nodes[0].Circuits.ForceOpen(B);
        Network.Settle();
        nodes[0].Circuits.Supervisor.Tell(new Relay(B, "a vote", null), ActorRefs.NoSender);
        Network.Pass(Ms(500));

        Assert.Equal(["a vote"], nodes[1].Received.Messages);
        Assert.Null(PeerCircuits.ProvenSender(Assert.Single(nodes[1].Received.Senders)));
    }

    [Fact]
    public void Knowing_the_path_of_a_circuit_does_not_make_a_proven_sender()
    {
        var (a, b) = Acquainted();
        var proven = b.Received.Senders[^1];
        Assert.Equal(A, PeerCircuits.ProvenSender(proven));

        var provider = ((ExtendedActorSystem)b.System).Provider;
        Assert.Null(PeerCircuits.ProvenSender(provider.ResolveActorRef(proven.Path.ToSerializationFormat())));
        Assert.Null(PeerCircuits.ProvenSender(provider.ResolveActorRef(proven.Path.Parent.ToSerializationFormat())));
        Assert.Null(PeerCircuits.ProvenSender(a.Received));
        Assert.Null(PeerCircuits.ProvenSender(ActorRefs.NoSender));
    }

    [Fact]
    public void A_reply_of_the_target_reaches_the_peer_in_the_session_with_keys()
    {
        var (a, b) = Acquainted();
        b.Received.Senders[^1].Tell("an answer", b.Received);
        Network.Pass(Ms(500));

        Assert.Equal([0, "an answer"], a.Received.Messages);
        Assert.Equal(B, PeerCircuits.ProvenSender(a.Received.Senders[^1]));
        Assert.Equal(CircuitState.Closed, b.Circuits.GetState(A));
    }
}
