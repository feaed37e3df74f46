using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

[Trait("Rule", "peers")]
public sealed class CandidateTests : ThreeMembers
{
    [Fact]
    public void A_failed_peer_is_not_forgotten_while_it_is_a_candidate()
    {
        Start("creto.quorum.retain-record = 20s", "a");
        Fail("b");

        Pass(60, () => A.Circuits.SelectAlternatives("failed", ["b"]));
        Assert.Equal(["b"], A.Circuits.SelectAlternatives("failed", ["b"]));

        Pass(30);
        Assert.Empty(A.Circuits.GetPeers());
    }
}
