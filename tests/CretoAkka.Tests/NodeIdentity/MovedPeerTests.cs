using CretoAkka.Core.Circuits;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.NodeIdentity;

/// <summary>A peer moves to another address while the node at its old address still runs.</summary>
[Trait("Rule", "peers")]
public sealed class MovedPeerTests : VirtualNetworkTest
{
    [Fact]
    public void A_late_answer_of_the_node_at_the_old_address_opens_no_session()
    {
        var (a, _) = Joined();
        var back = Network.Wire("b", "a");
        back.Carries = m => [m is SessionProtocol.Welcome welcome ? welcome with { From = "other" } : m];
        Network.Start("b");
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.Open, Ms(5000));
        a.Circuits.Send(B, "vote");
        back.IsFrozen = true;
        Network.Pass(Ms(1500));

        a.Circuits.UpdatePeer(B, VirtualNode.AddressOf("nowhere"));
        Network.Settle();
        back.IsFrozen = false;
        Network.Pass(Ms(500));

        Assert.False(a.Circuits.GetMessages(B).IsEstablished);
        Assert.Contains(
            "is other",
            Assert.Single(a.Warnings, warning => warning.Contains("other", StringComparison.Ordinal)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_peer_that_moves_back_does_not_get_an_unacknowledged_message_twice()
    {
        var (a, b) = Joined();
        var c = Network.Start("c");
        Network.Wire("b", "a").Loses = Network.Wire("c", "a").Loses = m => m is SessionProtocol.Acknowledged;
        a.Circuits.Send(B, "vote");
        Network.Pass(Ms(50));
        a.Circuits.UpdatePeer(B, VirtualNode.AddressOf("c"));
        Network.PassUntil(() => c.Received.Messages.Count > 0, Ms(3000));

        a.Circuits.UpdatePeer(B, VirtualNode.AddressOf("b"));
        Network.Pass(Ms(3000));

        Assert.Equal(["vote"], b.Received.Messages);
        Assert.Contains(a.Warnings, warning => warning.Contains("older process", StringComparison.Ordinal));
    }
}
