using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Delivery.Tests.Supervision;

public sealed class SupervisorQuorumTests : ThreeMembers
{
    [Fact]
    public void A_proven_faulty_peer_is_quarantined_when_its_forced_close_ends()
    {
        ChargeMoreThanTheBudgetAllows();
        A.Circuits.ForceClose("b", Seconds(0.5));
        A.Circuits.ReleaseQuarantine("c");
        A.Circuits.Reset("c");
        Network.Settle();
        Assert.Equal(CircuitState.Closed, State);

        Pass(1);

        Assert.Equal(CircuitMode.Quarantined, A.Circuits.GetStats("b").Mode);
    }

    [Fact]
    public void A_proven_faulty_peer_is_quarantined_as_soon_as_the_budget_has_room()
    {
        ChargeMoreThanTheBudgetAllows();
        Assert.Equal(CircuitState.Closed, State);

        A.Circuits.ReleaseQuarantine("c");
        A.Circuits.Reset("c");
        Network.Settle();

        Assert.Equal(CircuitMode.Quarantined, A.Circuits.GetStats("b").Mode);
    }

    [Fact]
    public void A_circuit_that_opened_just_before_this_node_was_cut_off_gets_another_chance_afterwards()
    {
        Start(Members, nodes: "abc");
        Cut();
        Network.Wire("a", "c").IsCut = true;
        A.Circuits.Broadcast(1);
        Pass(0.5);
        Fail("b");
        Network.PassUntil(() => A.EventsOf<LocalIsolationSuspected>().Count == 1, Seconds(10));
        Assert.Equal(CircuitState.Open, State);

        Network.Wire("a", "c").IsCut = false;
        Network.PassUntil(() => A.EventsOf<LocalIsolationEnded>().Count == 1, Seconds(10));

        Assert.NotEqual(CircuitState.Open, State);
    }

    private void ChargeMoreThanTheBudgetAllows()
    {
        Network.Start("a", hocon: Members).Circuits.AddPeer("b");
        A.Circuits.AddPeer("c");
        A.Circuits.ReportEvidence("c", EvidenceKind.Equivocation);
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        Network.Settle();
    }
}
