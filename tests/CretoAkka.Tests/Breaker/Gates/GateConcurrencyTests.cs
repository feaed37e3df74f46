using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Tests.Support;
using CsCheck;

namespace CretoAkka.Tests.Gates;

/// <summary>The gate under many threads, checked against invariants that hold for any order of the events.</summary>
public class GateConcurrencyTests
{
    private const int Successes = 20;

    private static readonly FailureRateRule Rule = new(0.5, 6, 20, null);

    [Fact]
    public void Successes_without_a_lock_are_counted_exactly() => Parallel(8, 20_000, (gate, _) =>
    {
        Assert.True(gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var admission));
        gate.Complete(admission, Outcome.Success, default, default);
    }, (gate, _) => Assert.Equal(160_000, gate.Stats().Successes));

    [Fact]
    [Trait("Rule", "permits")]
    public void Every_outcome_is_recorded_or_stale_and_no_success_is_lost_across_trips()
    {
        long recorded = 0, stale = 0, refused = 0;
        Parallel(6, 20_000, (gate, i) =>
        {
            if (!gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var admission))
            {
                Interlocked.Increment(ref refused);
                gate.Apply(CircuitInput.Reset());
                return;
            }
            var outcome = i % 3 == 0 ? Outcome.Failure : Outcome.Success;
            var reply = gate.Complete(admission, outcome, FailureCause.Exception, default);
            Interlocked.Increment(ref reply == CompletionReply.Recorded ? ref recorded : ref stale);
        }, (gate, _) =>
        {
            var stats = gate.Stats();
            Assert.Equal(recorded, stats.Successes + stats.Failures);
            Assert.Equal(stale, stats.Stale);
            Assert.Equal(refused, stats.Rejected);
            Assert.Equal(120_000, recorded + stale + refused);
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(GenerationCounter.StripeThreshold)]
    [Trait("Rule", "trips")]
    public void A_trip_never_rests_on_failures_with_successes_between_them(long successesBefore)
    {
        // After two failures, a third races with successes. If a success comes first, nothing trips. If the failure
        // comes first, all successes are stale. No order gives both a trip and a recorded success.
        for (var round = 0; round < 300; round++)
        {
            var trips = new List<CircuitTransition>();
            var gate = Gate(TestSettings.Peer, notice =>
            {
                if (notice is CircuitTransition t)
                    trips.Add(t);
            });
            Assert.True(gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var failing));
            Assert.True(gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var succeeding));
            for (long i = 0; i < successesBefore; i++)
                gate.Complete(succeeding, Outcome.Success, default, default);
            gate.Complete(failing, Outcome.Failure, default, default);
            gate.Complete(failing, Outcome.Failure, default, default);

            var recorded = 0;
            Run(
                () => gate.Complete(failing, Outcome.Failure, default, default),
                () =>
                {
                    for (var i = 0; i < Successes; i++)
                        recorded += gate.Complete(succeeding, Outcome.Success, default, default)
                            == CompletionReply.Recorded ? 1 : 0;
                });

            // Either all successes were recorded and nothing tripped, or the circuit tripped and all were stale.
            Assert.Equal(recorded == 0 ? 1 : 0, trips.Count);
            Assert.Equal(recorded == 0 ? 0 : Successes, recorded);
            Assert.Equal(trips.Count, gate.Stats().Trips);
        }
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void A_success_is_stale_only_where_its_generation_has_passed()
    {
        // Each failure would trip unless a success comes between, so many attempts to seal fail.
        var gate = Gate(
            TestSettings.Peer with { Circuit = TestSettings.Peer.Circuit with { FailureThreshold = 2 } }, _ => { });
        var isOver = false;
        Run(
            () =>
            {
                for (var i = 0; i < 100_000; i++)
                {
                    if (gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var admission))
                        gate.Complete(admission, Outcome.Failure, FailureCause.Exception, default);
                    else
                        gate.Apply(CircuitInput.Reset());
                }
                Volatile.Write(ref isOver, true);
            },
            () =>
            {
                while (!Volatile.Read(ref isOver))
                {
                    if (gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var admission)
                        && gate.Complete(admission, Outcome.Success, default, default) == CompletionReply.Stale)
                        Assert.True(admission.Generation < gate.Circuit.Generation);
                }
            });
        Assert.NotEqual(0, gate.Stats().Trips);
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void The_lock_free_gate_equals_its_model_with_the_failure_rate_rule_on() =>
        Gen.Int[0, 9].Array[1, 120].Seeded().Sample(history =>
        {
            var peer = TestSettings.Peer with { CallFailureRate = Rule };
            var gate = Gate(peer, _ => { });
            var (circuit, window) = (Circuit.Create(peer.Circuit), new OutcomeWindow(Rule));
            foreach (var kind in history)
            {
                if (!gate.TryAdmit(TimeSpan.Zero, TestSettings.RequestTimeout, out var admission))
                    break;
                var fails = kind < 5;
                gate.Complete(admission, fails ? Outcome.Failure : Outcome.Success, default, default);
                if (!fails)
                    window.Succeed(1, TimeSpan.Zero);
                circuit = circuit.Step(
                    fails
                        ? CircuitInput.Fail(circuit.Generation).WithRateExceeded(window.Fail(TimeSpan.Zero))
                        : CircuitInput.Succeed(circuit.Generation),
                    TimeSpan.Zero, peer.Circuit).Next;
            }
            gate.Apply(CircuitInput.Tick);
            Assert.Equal(
                (circuit.State, circuit.Generation, circuit.Cause, circuit.FailureRuns),
                (gate.Circuit.State, gate.Circuit.Generation, gate.Circuit.Cause, gate.Circuit.FailureRuns));
        }, iter: RandomRuns.Of(5_000));

    [Fact]
    public void Concurrent_permits_end_once_each_by_completion_or_by_deadline()
    {
        var clock = new NodeClock(TimeProvider.System);
        var table = new SlotTable(clock, TimeSpan.FromMilliseconds(1));
        var gate = new CircuitGate("n", TestSettings.Peer with
        {
            Circuit = TestSettings.Peer.Circuit with { Mode = CircuitMode.ObserveOnly },
        }, clock, (_, _) => { });
        long won = 0;
        using var done = new CancellationTokenSource();
        var sweeper = new Thread(() =>
        {
            while (!done.IsCancellationRequested)
                table.Sweep();
        });
        sweeper.Start();
        Run([.. Enumerable.Range(0, 3).Select(_ => (Action)(() =>
        {
            for (var i = 0; i < 20_000; i++)
            {
                var slot = ManualSlot.Rent(table);
                gate.TryAdmit(clock.Now, TimeSpan.FromTicks(5), out var admission);
                var timeout = new CallTimeout(TimeSpan.FromTicks(5), TimeoutSource.Latencies);
                var version = slot.Start(gate, admission, gate.Latency, clock.Now, timeout);
                if (slot.TryEnd(version) && slot.Finish(Outcome.Success) == CompletionReply.Recorded)
                    Interlocked.Increment(ref won);
                Assert.False(slot.TryEnd(version));
            }
        }))]);
        done.Cancel();
        sweeper.Join();

        var stats = gate.Stats();
        Assert.Equal(won, stats.Successes);
        Assert.Equal(60_000, stats.Successes + stats.Timeouts + stats.Neutral);
    }

    private static void Parallel(
        int threads, int times, Action<CircuitGate, int> act, Action<CircuitGate, int> check)
    {
        var gate = Gate(TestSettings.Peer, _ => { });
        Run([.. Enumerable.Range(0, threads).Select(_ => (Action)(() =>
        {
            for (var i = 0; i < times; i++)
                act(gate, i);
        }))]);
        check(gate, threads * times);
    }

    private static void Run(params Action[] actions)
    {
        Exception? failed = null;
        using var start = new Barrier(actions.Length);
        var threads = actions.Select(action => new Thread(() =>
        {
            try
            {
                start.SignalAndWait();
                action();
            }
            catch (Exception e)
            {
                failed = e;
            }
        })).ToList();
        threads.ForEach(t => t.Start());
        threads.ForEach(t => t.Join());
        Assert.Null(failed);
    }

    private static CircuitGate Gate(PeerSettings settings, Action<IGateNotice> tell) =>
        new("node-2", settings, new NodeClock(TimeProvider.System), (_, notice) => tell(notice));
}
