using CretoAkka.Core.Circuits;
using CsCheck;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "probes")]
[Trait("Rule", "permits")]
[Trait("Rule", "outcomes")]
[Trait("Rule", "open-period")]
[Trait("Rule", "refusals")]
[Trait("Rule", "trips")]
[Trait("Rule", "reports")]
[Trait("Rule", "modes")]
[Trait("Rule", "isolation-budget")]
public class CircuitProperties
{
    private static readonly int Histories = RandomRuns.Of(5_000);

    [Fact]
    public void The_circuit_agrees_with_its_reference_model_after_every_step() =>
        CircuitHistory.Any.Seeded().Sample(history =>
        {
            var world = new CircuitWorld(history.Policy);
            var circuit = Circuit.Create(history.Policy, now: world.Now);
            var model = new CircuitModel(history.Policy, world.Now);

            foreach (var step in history.Steps)
            {
                var happened = world.Next(step, circuit);
                var did = circuit.Step(happened.Input, happened.At, world.Policy);
                circuit = did.Next;
                world.After(did);

                Assert.Equal(model.Happen(happened, world.Policy), (did.Reply, did.Observed));
                AssertSame(model, circuit, world.Now);
            }
        }, iter: Histories);

    [Fact]
    public void The_result_does_not_depend_on_when_the_circuit_is_read() =>
        CircuitHistory.Any.Seeded().Sample(history =>
        {
            var world = new CircuitWorld(history.Policy);
            var seldom = Circuit.Create(history.Policy, now: world.Now);
            var often = seldom;

            foreach (var step in history.Steps)
            {
                var before = world.Now;
                var happened = world.Next(step, seldom);
                for (var at = before; at < happened.At; at += (happened.At - before) / 7 + TimeSpan.FromTicks(1))
                    often = often.Step(CircuitInput.Tick, at, world.Policy).Next;
                often = often.Step(happened.Input, happened.At, world.Policy).Next;
                var did = seldom.Step(happened.Input, happened.At, world.Policy);
                seldom = did.Next;
                world.After(did);

                Assert.Equal(seldom, often);
            }
        }, iter: Histories / 2);

    [Fact]
    public void The_counters_balance_and_every_permit_is_returned()
    {
        var (trips, closings, probes, stale) = (0, 0, 0, 0);
        CircuitHistory.Any.Seeded().Sample(history =>
        {
            var ledger = new CircuitLedger();
            Keep(ledger, history);

            Interlocked.Add(ref trips, ledger.Trips);
            Interlocked.Add(ref closings, ledger.Closings);
            Interlocked.Add(ref probes, ledger.Probes);
            Interlocked.Add(ref stale, ledger.StaleOutcomes);
        }, iter: Histories);

        // Histories that hardly ever trip, probe or recover would prove nothing.
        Assert.InRange(trips, Histories, int.MaxValue);
        Assert.InRange(probes, Histories, int.MaxValue);
        Assert.InRange(closings, Histories / 20, int.MaxValue);
        Assert.InRange(stale, Histories, int.MaxValue);
    }

    private static void Keep(CircuitLedger ledger, CircuitHistory history)
    {
        var world = new CircuitWorld(history.Policy);
        var circuit = Circuit.Create(history.Policy, now: world.Now);
        foreach (var step in history.Steps)
            circuit = Book(ledger, world, circuit, world.Next(step, circuit));

        // Return all outstanding permits. Nothing may be in flight afterwards.
        foreach (var generation in world.Permits)
        {
            var returned = new HistoryEvent(Happening.Ignore, world.Now) { Generation = generation };
            circuit = Book(ledger, world, circuit, returned);
        }
        Assert.Equal(0, circuit.ProbesInFlight);
    }

    private static Circuit Book(CircuitLedger ledger, CircuitWorld world, Circuit circuit, HistoryEvent happened)
    {
        for (var next = circuit.Elapse(happened.At, world.Policy); !ReferenceEquals(next, circuit);
            next = circuit.Elapse(happened.At, world.Policy))
        {
            ledger.Elapsed(circuit, next);
            circuit = next;
        }
        var did = circuit.Step(happened.Input, happened.At, world.Policy);
        ledger.Happened(happened, circuit, did, world.Policy);
        world.After(did);
        return did.Next;
    }

    private static void AssertSame(CircuitModel model, Circuit circuit, TimeSpan now)
    {
        Assert.Equal(
            (model.State, model.Mode, model.Generation, model.Cause, model.TripCause, model.LastFailure),
            (circuit.State, circuit.Mode, circuit.Generation, circuit.Cause, circuit.TripCause, circuit.LastFailure));
        Assert.Equal(model.Suspected, circuit.IsSuspected);
        Assert.Equal(
            (model.CallFailures, model.SessionFailures, model.ProbesOut, model.ProbesGood, model.Deadline,
                model.Entered),
            (circuit.FailureRuns.Calls, circuit.FailureRuns.Session, circuit.ProbesInFlight,
                circuit.ProbesSucceeded, circuit.Deadline, circuit.EnteredAt));

        // A closed circuit lowers its back-off lazily, while the reference model lowers it at once.
        if (circuit.State != CircuitState.Closed)
            Assert.Equal(model.Trips, circuit.BackoffExponent);

        var waits = model.Mode == CircuitMode.Automatic && model.State != CircuitState.Closed;
        Assert.Equal(waits ? model.Deadline - now : null, circuit.RetryAfter(now));
    }
}
