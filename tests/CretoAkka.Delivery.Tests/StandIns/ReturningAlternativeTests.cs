using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public sealed class ReturningAlternativeTests : ThreeMembers
{
    private IReadOnlyList<PeerId> Selected => A.Circuits.SelectAlternatives("failed", ["b", "c"]);

    [Fact]
    public void After_each_outage_a_peer_follows_the_healthy_ones_while_it_would_admit_a_call()
    {
        Start("creto.circuit-breaker { half-open-max-calls = 1, success-threshold = 1 }", "a");
        A.Circuits.AddPeer("c");
        for (var outage = 0; outage < 2; outage++)
        {
            Fail("b");
            Pass(29);
            Assert.Equal(["c"], Selected);
            Pass(2);
            Assert.Equal(["c", "b"], Selected);

            Assert.True(A.Circuits.TryAcquire("b", out var permit));
            Assert.Equal(["c"], Selected);
            A.Circuits.Complete(permit, Calls.Outcome.Success);
            Assert.Equal(CircuitState.Closed, State);
        }
    }

    [Fact]
    public void A_silent_peer_that_is_pinged_and_a_peer_that_is_forced_open_are_never_selected()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("c");
        CutUntilOpen();

        Pass(70, () => Assert.Empty(Selected));
    }

    [Fact]
    public void A_suspected_peer_is_selected_only_if_none_is_healthy_and_it_is_not_proven_faulty()
    {
        Start(Members + "\ncreto.quorum.max-open = 0", "a");
        A.Circuits.AddPeer("c");
        Fail("b");
        Assert.Equal(["c"], Selected);

        A.Circuits.ReportEvidence("c", EvidenceKind.Equivocation);

        Assert.Equal(["b"], Selected);
    }
}
