using CretoAkka.Budget;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>Races between two steps of a gate or its budget, reproduced on a single thread.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class GateRaceTests
{
    [Fact]
    public void A_success_while_a_trip_acquires_its_slot_prevents_the_trip_and_frees_the_slot()
    {
        Action? meanwhile = null;
        var isolation = new LocalIsolation(
            () =>
            {
                meanwhile?.Invoke(); // The budget reads all gates before it grants a slot.
                return [];
            },
            TestSettings.OpenTimeout,
            _ => { });
        var budget = new SharedBudget(new(null, TestSettings.OpenTimeout), _ => null, isolation);
        budget.Declare(GateWorld.Members);
        var gate = new CircuitGate("n1", TestSettings.Peer, new(new ManualTime()), null, budget: budget);
        Assert.True(gate.TryAdmitFreely(out var admission));
        meanwhile = () => gate.Complete(admission, Outcome.Success, default, default);

        for (var i = 0; i < 3; i++)
            gate.Outcomes.ReportFailure(null);

        Assert.Equal((CircuitState.Closed, 1), (gate.Circuit.State, gate.Stats().ConsecutiveFailures));
        Assert.False(budget.Now.TryGet("n1", out _));
    }

    [Fact]
    public void A_success_after_an_operator_has_opened_the_circuit_is_stale()
    {
        var world = new GateWorld();
        var admission = world.Admit("n1");
        world["n1"].ForceOpen(null, isOverride: false);

        Assert.Equal(CompletionReply.Stale, world["n1"].Complete(admission, Outcome.Success, default, default));
    }

    [Fact]
    public void A_peer_that_was_quarantined_after_its_eviction_was_planned_keeps_its_slot()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        Assert.True(world.Budget!.Now.TryGet("n1", out var planned));
        world["n1"].Quarantine();

        Assert.False(world["n1"].TryEvict(planned));
        world.Budget.Release(planned);

        Assert.True(world.Budget.Now.TryGet("n1", out var held));
        Assert.False(world["n1"].TryEvict(held));
        Assert.Equal((0, 1), (world.Freed, world["n1"].Stats().Trips));
        world.Budget.Release(held);
        Assert.Equal(1, world.Freed);
    }
}
