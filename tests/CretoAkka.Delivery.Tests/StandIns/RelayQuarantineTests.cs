using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public sealed class RelayQuarantineTests : TwoNodes
{
    [Fact]
    public void A_quarantined_peer_gets_no_relayed_vote_until_it_is_released()
    {
        Start(nodes: "abc");
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);

        A.Circuits.Relay("b", 1);

        AssertArrivalAfterRelease();
    }

    [Fact]
    public void A_vote_that_waits_for_a_relaying_peer_is_not_relayed_after_a_quarantine()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");
        A.Circuits.ForceOpen("c");
        Pass(1);
        A.Circuits.Relay("b", 1);
        Pass(1);

        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        A.Circuits.Reset("c");

        AssertArrivalAfterRelease();
    }

    private void AssertArrivalAfterRelease()
    {
        Pass(5);
        Assert.Empty(Numbers);
        A.Circuits.ReleaseQuarantine("b");
        Pass(5);
        Assert.Equal([1], Numbers);
    }
}
