using Akka.Actor;
using CretoAkka.Peers;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Peers;

/// <summary>Peers that are managed by messages to the supervisor, while sends go directly to their circuits.</summary>
public sealed class ToldPeersTests : VirtualNetworkTest
{
    [Fact]
    public void A_message_is_not_refused_because_its_peer_was_added_by_a_message_that_is_still_on_its_way()
    {
        var (a, b) = Joined();
        a.Circuits.RemovePeer(B);

        a.Circuits.Supervisor.Tell(new PeerProtocol.AddPeer(B, VirtualNode.AddressOf("b")), ActorRefs.NoSender);
        a.Circuits.Send(B, "hello");

        Network.PassUntil(() => b.Received.Messages.Count == 1, OpenTimeout);
        Assert.Equal("hello", b.Received.Messages.Single());
    }
}
