using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Memberships;

[Trait("Rule", "isolation-budget")]
public sealed class SuspectedMemberTests : ThreeMembers
{
    [Fact]
    public void An_isolated_node_of_seven_announces_each_return_once_after_each_outage()
    {
        Start(nodes: "abcdefg");
        A.Circuits.SetMembership(1, Network.Nodes.Keys.Select(name => (PeerId)name));
        for (var outage = 0; outage < 2; outage++)
        {
            Network.Freeze("a");
            Pass(10);
            Network.Freeze("a", false);
            Pass(20);

            Assert.Equal(
                "bcdefg",
                string.Concat(A.EventsOf<PeerRecovered>().Skip(6 * outage)
                    .Select(e => e.Peer.Value).Order(StringComparer.Ordinal)));
        }
    }

    [Fact]
    public void Withdrawing_the_evidence_against_a_suspected_member_announces_no_return()
    {
        Start(Members, "abc");
        A.Circuits.ReportEvidence("c", EvidenceKind.Equivocation);
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);

        A.Circuits.ReleaseQuarantine("b");
        Pass(5);

        Assert.Empty(A.Circuits.GetQuorum().Suspected);
        Assert.Empty(A.EventsOf<PeerRecovered>());
    }
}
