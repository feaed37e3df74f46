using System.Diagnostics.CodeAnalysis;
using CretoAkka.Calls;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Calls start without a fence. Concurrent sweeps, closes and cancellations must not miss them.</summary>
[SuppressMessage("Reliability", "CA2012", Justification = "The tests inspect calls without awaiting them.")]
[Trait("Category", "Long")]
public class SlotRetirementTests
{
    private const int Rounds = 300;

    // So many slots that scanning them takes as long as starting a call.
    private const int Slots = 100;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Timeout = TestSettings.RequestTimeout;

    private readonly ManualTime _time = new();
    private readonly NodeClock _clock;
    private readonly CircuitGate _gate;

    public SlotRetirementTests()
    {
        _clock = new NodeClock(_time);
        _gate = new CircuitGate("node-2", TestSettings.Peer, _clock, (_, _) => { });
    }

    [Fact]
    [Trait("Rule", "probes")]
    public void A_call_that_starts_while_its_slot_is_retired_still_times_out()
    {
        Beside(table =>
        {
            // The slot that is released last is the first in the table, and is used next.
            foreach (var slot in Enumerable.Range(0, Slots).Select(_ => Begin(table)).Reverse().ToList())
                Assert.True(slot.Complete(1).IsCompletedSuccessfully);
            RestAlmostForAMinute(table);
        }, table =>
        {
            table.Sweep();
            _time.Advance(Step);
            table.Sweep();
        }, (table, call) =>
        {
            for (var passed = -Tick; passed < Timeout; passed += Step)
            {
                _time.Advance(Step);
                table.Sweep();
            }
            Assert.True(call.IsFaulted, "it runs, and nobody sweeps it");
        });
    }

    [Fact]
    public void A_call_that_starts_while_its_table_is_closed_still_ends() => Beside(
        _ => { },
        table => table.Close(),
        (_, call) => Assert.True(call.IsCompleted, "it runs, and nobody ends it"));

    [Fact]
    public void A_call_that_starts_while_its_caller_cancels_still_ends()
    {
        CancellationTokenSource caller = new();
        Beside(
            _ => caller = new CancellationTokenSource(),
            _ => caller.Cancel(),
            (_, call) => Assert.True(call.IsCompleted, "it runs, and its caller has cancelled"),
            () => caller.Token);
    }

    // In each round, one thread starts a call that never ends by itself, while another thread runs a racing action.
    private void Beside(
        Action<SlotTable> before, Action<SlotTable> meanwhile, Action<SlotTable, ValueTask<int>> after,
        Func<CancellationToken>? caller = null)
    {
        SlotTable table = null!;
        var line = new Barrier(2); // Not disposed: if a round fails, the other thread still waits at the barrier.
        var other = new Thread(() =>
        {
            for (var round = 0; round < Rounds; round++)
            {
                line.SignalAndWait();
                line.SignalAndWait();
                meanwhile(table);
                line.SignalAndWait();
            }
        }) { IsBackground = true };
        other.Start();
        for (var round = 0; round < Rounds; round++)
        {
            table = new SlotTable(_clock, Tick);
            before(table);
            line.SignalAndWait();
            var token = caller?.Invoke() ?? default;
            line.SignalAndWait();
            var call = Begin(table, token).AwaitOperation(new(new TaskCompletionSource<int>().Task));
            line.SignalAndWait();
            after(table, call);
        }
        other.Join();
    }

    // The slot may be retired after two more sweeps, one step apart.
    private void RestAlmostForAMinute(SlotTable table)
    {
        table.Sweep();
        for (var passed = TimeSpan.Zero; passed < TimeSpan.FromMinutes(1); passed += Step)
        {
            table.Sweep();
            _time.Advance(Step);
        }
    }

    private CallSlot<int> Begin(SlotTable table, CancellationToken caller = default)
    {
        var slot = SlotCache<int>.Rent(table);
        Assert.True(_gate.TryAdmit(_clock.Now, Timeout, out var admission));
        var atOnce = new CallOptions { WaitsForOperation = false };
        slot.Begin(_gate, admission, _gate.Latency, _clock.Now, new(Timeout, TimeoutSource.Latencies), atOnce, caller);
        return slot;
    }
}
