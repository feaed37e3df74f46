using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using CretoAkka.Calls;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

[SuppressMessage("Reliability", "CA2012", Justification = "The tests inspect calls without awaiting them.")]
public class SlotTableTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Timeout = TestSettings.RequestTimeout;

    private readonly ManualTime _time = new();
    private readonly NodeClock _clock;
    private readonly SlotTable _table;
    private readonly CircuitGate _gate;

    public SlotTableTests()
    {
        _clock = new NodeClock(_time);
        _table = new SlotTable(_clock, Tick);
        _gate = new CircuitGate("node-2", TestSettings.Peer, _clock, (_, _) => { });
        _table.Sweep();
    }

    [Fact]
    public void A_thread_that_serves_two_nodes_in_turn_uses_the_same_slots_again()
    {
        var other = new SlotTable(_clock, Tick);
        for (var i = 0; i < 100; i++)
        {
            Assert.True(Begin(_table, default).Complete(1).IsCompletedSuccessfully);
            Assert.True(Begin(other, default).Complete(1).IsCompletedSuccessfully);
        }
        Assert.Equal((1, 1), (PrivateField.CountOf(_table, "_indexes"), PrivateField.CountOf(other, "_indexes")));
    }

    [Fact]
    public void A_timed_out_call_leaves_no_registration_on_a_long_lived_token()
    {
        using var caller = new CancellationTokenSource();
        var slot = CutOff(caller.Token);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        Assert.False(slot.IsAlive);
        Assert.Equal(0, PrivateField.CountOf(_table, "_indexes"));
    }

    [Fact]
    [Trait("Rule", "probes")]
    public void A_caller_whose_context_takes_no_work_does_not_stop_the_sweep_for_the_others()
    {
        var before = SynchronizationContext.Current;
        var refused = Begin(_table, default).AwaitOperation(new(new TaskCompletionSource<int>().Task));
        SynchronizationContext.SetSynchronizationContext(new Closed());
        refused.GetAwaiter().OnCompleted(() => { });
        SynchronizationContext.SetSynchronizationContext(before);
        var waiting = Begin(_table, default).AwaitOperation(new(new TaskCompletionSource<int>().Task));

        Pass(Timeout + Tick);

        Assert.True(waiting.IsFaulted);
        Assert.Equal(2, _gate.Stats().Timeouts);
    }

    [Fact]
    [Trait("Rule", "local-pauses")]
    public void A_caller_does_not_wait_for_ever_where_every_sweep_is_late()
    {
        var call = Begin(_table, default).AwaitOperation(new(new TaskCompletionSource<int>().Task));
        for (var passed = TimeSpan.Zero; passed < 3 * Timeout; passed += TimeSpan.FromMilliseconds(300))
        {
            _time.Advance(TimeSpan.FromMilliseconds(300));
            _table.Sweep();
        }
        Assert.True(call.IsFaulted);
        var stats = _gate.Stats();
        Assert.Equal((0L, 1L), (stats.Failures, stats.Neutral));
    }

    [Fact]
    public void A_call_with_an_unlimited_timeout_never_times_out()
    {
        _time.Advance(TimeSpan.FromDays(1));
        _table.Sweep();
        var slot = SlotCache<int>.Rent(_table);
        _gate.TryAdmit(_clock.Now, TimeSpan.MaxValue, out var admission);
        var endless = new CallTimeout(TimeSpan.MaxValue, TimeoutSource.Options);
        slot.Begin(_gate, admission, _gate.Latency, _clock.Now, endless, null, default);
        var call = slot.AwaitOperation(new(new TaskCompletionSource<int>().Task));
        Pass(Timeout);
        Assert.False(call.IsCompleted);
    }

    [Fact]
    public void Slots_of_unawaited_calls_and_of_a_finished_burst_are_retired()
    {
        var burst = Enumerable.Range(0, 1000).Select(_ => Begin(_table, default)).ToList();
        foreach (var slot in burst.Take(500))
            Assert.True(slot.Complete(1).IsCompletedSuccessfully);
        foreach (var slot in burst.Skip(500))
            _ = slot.AwaitOperation(ValueTask.FromException<int>(new InvalidOperationException()));
        Assert.Equal(1000, PrivateField.CountOf(_table, "_indexes"));

        Pass(TimeSpan.FromMinutes(3));
        Assert.Equal(0, PrivateField.CountOf(_table, "_indexes"));
        Assert.True(Begin(_table, default).Complete(1).IsCompletedSuccessfully);
        Assert.Equal(1, PrivateField.CountOf(_table, "_indexes"));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference CutOff(CancellationToken caller)
    {
        var slot = Begin(_table, caller);
        var call = slot.AwaitOperation(new(new TaskCompletionSource<int>().Task));
        Pass(Timeout + Tick);
        Assert.True(call.IsFaulted);
        return new WeakReference(slot);
    }

    [Theory]
    [Trait("Rule", "local-pauses")]
    [InlineData(false, 1)]
    [InlineData(true, 3)]
    public void Only_under_a_debugger_does_every_pause_excuse_a_call(bool isDebugging, int excused)
    {
        for (var i = 0; i < 3; i++)
        {
            var slot = Begin(_table, default);
            _time.Advance(Timeout);
            slot.OnPause(_clock.Now, isDebugging);
            Assert.True(slot.Fail(new IOException()).IsFaulted);
        }

        Assert.Equal((excused, 3 - excused), (_gate.Stats().Neutral, _gate.Stats().Failures));
    }

    private CallSlot<int> Begin(SlotTable table, CancellationToken caller)
    {
        var slot = SlotCache<int>.Rent(table);
        Assert.True(_gate.TryAdmit(_clock.Now, Timeout, out var admission));
        slot.Begin(_gate, admission, _gate.Latency, _clock.Now, new(Timeout, TimeoutSource.Latencies), null, caller);
        return slot;
    }

    private void Pass(TimeSpan span)
    {
        for (var left = span; left > TimeSpan.Zero; left -= TimeSpan.FromMilliseconds(100))
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            _table.Sweep();
        }
    }

    private sealed class Closed : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => throw new ObjectDisposedException("context");
    }
}
