using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Authentication;

public sealed class NoProofTests : VirtualNetworkTest
{
    [Fact]
    [Trait("Rule", "quarantine")]
    public void Without_keys_a_message_has_no_proven_sender()
    {
        var (a, b) = Joined();
        a.Circuits.Send(B, 1);
        Network.Pass(Ms(500));

        Assert.Null(PeerCircuits.ProvenSender(Assert.Single(b.Received.Senders)));
    }
}
