using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a has trouble with its members, and also with its database.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class ServiceWithoutQuorumTests : ThreeMembers
{
    [Fact]
    public void A_node_that_suspects_itself_cuts_off_a_service_but_no_member()
    {
        Start(Members, "abc");
        A.Circuits.AddPeer("database");
        Network.Freeze("a");
        Network.PassUntil(() => A.Circuits.GetQuorum().IsLocalIsolationSuspected, Seconds(10));
        Pass(3);

        Fail("database");

        var stats = A.Circuits.GetStats("database");
        Assert.Equal((CircuitState.Open, false), (stats.State, stats.IsSuspected));
        Assert.Contains(["b", "c"], member => A.Circuits.GetState(member) == CircuitState.Closed);
    }

    [Fact]
    public void A_new_epoch_beyond_the_budget_closes_no_circuit_of_a_service()
    {
        Start(Members, "abc");
        A.Circuits.AddPeer("database");
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        A.Circuits.ForceOpen("c", overrideBudget: true);
        Fail("database");

        A.Circuits.SetMembership(1, ["a", "b", "c"]);

        Assert.Equal(CircuitState.Open, A.Circuits.GetState("database"));
    }
}
