using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "peers")]
public class CircuitRecallTests
{
    private static readonly CircuitPolicy Policy = new() { FailureThreshold = 2 };
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(1);

    private static Circuit Fresh => Circuit.Create(Policy);

    [Fact]
    public void A_circuit_that_was_open_is_open_for_the_rest_of_its_time()
    {
        var opened = Opened();
        var recalled = Fresh.Recall(opened, Later, Policy, mayOpen: true);
        Assert.Equal(
            (CircuitState.Open, TransitionCause.Recalled, opened.Deadline),
            (recalled.State, recalled.Cause, recalled.Deadline));
    }

    [Fact]
    public void A_recalled_circuit_that_may_not_open_is_suspected()
    {
        var recalled = Fresh.Recall(Opened(), Later, Policy, mayOpen: false);
        Assert.True(recalled is { State: CircuitState.Closed, IsSuspected: true, Deadline: null });
    }

    [Fact]
    public void A_forced_mode_is_not_recalled()
    {
        var forced = Fresh.Step(CircuitInput.ForceOpen(), default, Policy).Next;
        Assert.Equal(CircuitState.Closed, Fresh.Recall(forced, Later, Policy, mayOpen: true).State);
    }

    [Fact]
    public void A_command_to_the_new_circuit_takes_precedence_over_the_recalled_state()
    {
        foreach (var input in new[] { CircuitInput.Quarantine(), CircuitInput.ForceOpen(), CircuitInput.ForceClose() })
        {
            var held = Fresh.Step(input, default, Policy).Next;
            Assert.Same(held, held.Recall(Opened(), Later, Policy, mayOpen: true));
            Assert.Null(held.Deadline);
        }
    }

    [Fact]
    public void A_peer_that_was_closed_is_not_suspected_when_the_budget_is_full() =>
        Assert.False(Fresh.Recall(Fresh, Later, Policy, mayOpen: false).IsSuspected);

    [Fact]
    public void A_circuit_that_was_half_open_is_probed_again_at_once()
    {
        var probed = Opened().Step(CircuitInput.Admit(Later), Policy.OpenTimeout, Policy).Next;
        Assert.True(probed is { State: CircuitState.HalfOpen, Deadline: not null });

        Assert.Equal(Later, Fresh.Recall(probed, Later, Policy, mayOpen: true).Deadline);
    }

    private static Circuit Opened()
    {
        var circuit = Fresh;
        for (var i = 0; i < 2; i++)
            circuit = circuit.Step(CircuitInput.Fail(circuit.Generation), default, Policy).Next;
        Assert.Equal(CircuitState.Open, circuit.State);
        return circuit;
    }
}
