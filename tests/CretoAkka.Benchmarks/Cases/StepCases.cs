using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures one step of the circuit's pure state machine.</summary>
internal sealed class StepCases(Workload polly)
{
    private readonly CircuitPolicy _policy = new() { FailureThreshold = 1 };
    private readonly Circuit _closed = Circuit.Create(new CircuitPolicy());

    public IEnumerable<Comparison> All()
    {
        yield return new Comparison(
            "step/unchanged", "Step, an outcome that changes nothing",
            Workload.Sync("Circuit.Step", Unchanged), polly, 0.0076)
        {
            Bound = Comparison.Cheaper,
            BytesBound = 0,
        };
        yield return new Comparison(
            "step/transition", "Step, a transition", Workload.Sync("Circuit.Step", Transition), polly, 0.11)
        {
            Bound = Comparison.Cheaper,
        };
    }

    private void Unchanged(int times)
    {
        var circuit = _closed;
        for (var i = 0; i < times; i++)
            circuit = circuit.Step(CircuitInput.Succeed(circuit.Generation), new TimeSpan(i), _policy).Next;
        if (!ReferenceEquals(circuit, _closed))
            throw new InvalidOperationException("A success changed a closed circuit.");
    }

    private void Transition(int times)
    {
        var opened = 0;
        for (var i = 0; i < times; i++)
        {
            var next = _closed.Step(CircuitInput.Fail(_closed.Generation), new TimeSpan(i), _policy).Next;
            opened += (int)next.State;
        }
        if (opened != times)
            throw new InvalidOperationException("A failure at threshold 1 did not open the circuit.");
    }
}
