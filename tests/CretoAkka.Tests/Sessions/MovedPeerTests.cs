using CretoAkka.Core.Circuits;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Sessions;

/// <summary>Answers from a peer's old address that arrive after the peer has moved.</summary>
[Trait("Decision", "D19")]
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
}
