using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

/// <summary>The state of a circuit that is persisted across process restarts.</summary>
[Trait("Rule", "peers")]
public class CircuitMemoryTests
{
    private static readonly CircuitPolicy Policy = CircuitPolicy.Default;

    private static readonly RememberedCircuit Stored =
        new(Seconds(10), 3, TransitionCause.FailureRate, FailureCause.Loss, IsSessionSilent: true);

    private static readonly Circuit Restored = Circuit.Restore(Stored, Seconds(5));

    [Theory]
    [InlineData(5, 10)]
    [InlineData(12, 3)]
    [InlineData(20, 0)]
    public void An_open_circuit_is_remembered_with_the_rest_of_its_period(int now, int left) =>
        Assert.Equal(Stored with { Left = Seconds(left) }, Restored.Remember(Seconds(now)));

    [Fact]
    public void A_half_open_circuit_is_remembered_as_due_for_a_probe()
    {
        var probing = Restored.Elapse(Seconds(15), Policy)
            .Step(CircuitInput.Admit(Seconds(1)), Seconds(15), Policy).Next;

        Assert.Equal((CircuitState.HalfOpen, TimeSpan.Zero), (probing.State, probing.Remember(Seconds(15))!.Left));
    }

    [Fact]
    public void Closed_and_forced_circuits_are_not_remembered()
    {
        var closed = Circuit.Create(Policy, seed: 1, default);

        Assert.Null(closed.Remember(default));
        Assert.Null(closed.Step(CircuitInput.ForceOpen(), default, Policy).Next.Remember(default));
    }
}
