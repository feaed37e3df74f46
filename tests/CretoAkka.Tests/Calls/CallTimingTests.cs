using System.Diagnostics.CodeAnalysis;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Which calls read the clock, and the guarantees for those that do not.</summary>
[SuppressMessage("Reliability", "CA2012", Justification = "The tests inspect calls without awaiting them.")]
public sealed class CallTimingTests
{
    private const int Many = 10_000;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TaskCompletionSource<int> Never = new();

    private readonly ManualTime _time = new();
    private readonly NodeClock _clock;
    private readonly SlotTable _table;

    public CallTimingTests()
    {
        _clock = new NodeClock(_time);
        _table = new SlotTable(_clock, Tick);
        _table.Sweep();
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void Only_as_many_calls_of_a_tick_read_the_clock_as_there_are_samples()
    {
        var gate = Gate(TestSettings.Peer);
        Assert.Equal(2, ReadingsOf(gate, calls: 1));
        ReadingsOf(gate, Many);
        Assert.InRange(ReadingsOf(gate, Many), 0, Many / 10);
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void Every_call_reads_the_clock_if_slow_calls_count()
    {
        var rule = new SlowCallRule(Timeout, new FailureRateRule(0.5, 4, 10, Span: null));
        Assert.Equal(2 * Many, ReadingsOf(Gate(TestSettings.Peer with { SlowCalls = rule }), Many));
    }

    [Fact]
    [Trait("Rule", "outcomes")]
    public void Every_call_reads_the_clock_if_its_classifier_gets_how_long_it_took()
    {
        var took = TimeSpan.Zero;
        var options = new CallOptions
        {
            ClassifyTimedResult = (_, span) =>
            {
                took += span;
                return Outcome.Success;
            },
        };
        Assert.Equal(2 * Many, ReadingsOf(Gate(TestSettings.Peer), Many, options, Tick));
        Assert.Equal(Many * Tick, took);
    }

    /// <summary>
    /// Each caller starts its next call when its previous call has ended. In a burst, all callers start together at
    /// each tick, and later callers take longer.
    /// </summary>
    [Theory]
    [Trait("Rule", "timeouts")]
    [InlineData(20, 0.2, false)]
    [InlineData(300, 2, false)]
    [InlineData(300, 30, false)]
    [InlineData(600, 2, true)]
    public void Samples_have_the_percentiles_of_all_calls(int callers, double milliseconds, bool isBurst)
    {
        var gate = Gate(TestSettings.Peer);
        var (all, sampled, random) = (new List<TimeSpan>(), new List<TimeSpan>(), new Random(callers));
        var running = new PriorityQueue<(CallSlot<int> Slot, TimeSpan Took, int Caller), TimeSpan>();
        for (var tick = 0; tick < 300; tick++)
        {
            for (var caller = 0; caller < callers && (isBurst || tick == 0); caller++)
                Start(caller);
            for (var end = _clock.Now + Tick; _clock.Now < end;)
            {
                var isCall = running.TryPeek(out _, out var at) && at <= end;
                _time.Advance((isCall ? at : end) - _clock.Now);
                if (!isCall)
                    break;
                var (slot, took, caller) = running.Dequeue();
                Assert.True(slot.Complete(1).IsCompletedSuccessfully);
                all.Add(took);
                if (!isBurst)
                    Start(caller);
            }
            _table.Sweep();
            Read(gate, sampled);
        }

        Assert.InRange(sampled.Count, 10_000, 50_000);
        foreach (var percent in new[] { 10, 50, 90, 99 })
        {
            var ratio = Percentile(sampled, percent) / Percentile(all, percent);
            Assert.True(ratio is > 0.9 and < 1.1, $"{percent} %: {ratio:0.00} of what it is over all calls");
        }

        // Without bursts, one call in four is slow on average.
        void Start(int caller)
        {
            var factor = isBurst ? 0.1 + (double)caller / callers : random.Next(4) == 0 ? 5 : 1;
            var took = TimeSpan.FromMilliseconds(milliseconds * factor * (0.5 + random.NextDouble()));
            running.Enqueue((Begin(gate, Timeout), took, caller), _clock.Now + took);
        }
    }

    [Fact]
    [Trait("Rule", "probes")]
    public void A_deadline_is_never_early_and_at_most_a_tick_late()
    {
        var random = new Random(1);
        var gate = Gate(TestSettings.Peer);
        ReadingsOf(gate, Many); // From here on hardly any call is timed.
        for (var round = 0; round < 2_000; round++)
        {
            var timeout = Timeout + Part(random, Tick);
            _time.Advance(Part(random, Tick));
            var deadline = _clock.Now + timeout;
            var call = Begin(gate, timeout).AwaitOperation(new(Never.Task));
            Assert.InRange(EndOf(call) - deadline, TimeSpan.Zero, Tick);
        }
    }

    [Fact]
    [Trait("Rule", "probes")]
    public void A_deadline_of_an_operation_that_holds_its_thread_is_never_early_and_at_most_two_ticks_late()
    {
        var random = new Random(2);
        var gate = Gate(TestSettings.Peer);
        ReadingsOf(gate, Many);
        for (var round = 0; round < 2_000; round++)
        {
            var timeout = Timeout + Part(random, Tick);
            _time.Advance(Part(random, Tick));
            var deadline = _clock.Now + timeout;
            var slot = Begin(gate, timeout);
            Pass(Part(random, Timeout));
            Assert.InRange(EndOf(slot.AwaitOperation(new(Never.Task))) - deadline, TimeSpan.Zero, 2 * Tick);
        }
    }

    [Fact]
    [Trait("Rule", "probes")]
    public void An_untimed_operation_that_never_returns_fails_at_its_deadline()
    {
        var gate = Gate(TestSettings.Peer);
        ReadingsOf(gate, Many);
        var slot = BeginUntimed(gate);
        Pass(Timeout);
        Assert.Equal(0, gate.Stats().Timeouts);
        Pass(2 * Tick);
        Assert.Equal(1, gate.Stats().Timeouts);
        Assert.True(slot.Token.IsCancellationRequested);
        Assert.True(slot.Complete(1).IsFaulted);
    }

    [Fact]
    [Trait("Rule", "stand-ins")]
    public void The_last_answer_is_known_to_the_tick_though_no_call_is_timed()
    {
        var gate = Gate(TestSettings.Peer);
        ReadingsOf(gate, Many);
        for (var round = 0; round < 100; round++)
        {
            Pass(Timeout);
            ReadingsOf(gate, calls: 1);
            Assert.InRange(_clock.Now - gate.Latency.LastAnswer!.Value, TimeSpan.Zero, Tick);
        }
    }

    [Fact]
    [Trait("Rule", "probes")]
    public void A_call_that_starts_after_the_last_sweep_is_cancelled()
    {
        _table.Close();

        Assert.True(Begin(Gate(TestSettings.Peer), Timeout).AwaitOperation(new(Never.Task)).IsCanceled);
    }

    // Creates a gate in observe-only mode, so that failures never open its circuit.
    private CircuitGate Gate(PeerSettings settings) => new(
        "node-2",
        settings with { Circuit = settings.Circuit with { Mode = CircuitMode.ObserveOnly } },
        _clock,
        (_, _) => { });

    private CallSlot<int> Begin(CircuitGate gate, TimeSpan timeout, CallOptions? options = null)
    {
        var slot = SlotCache<int>.Rent(_table);
        Assert.True(gate.TryAdmitFreely(out var admission));
        slot.Begin(gate, admission, gate.Latency, null, new(timeout, TimeoutSource.Latencies), options, default);
        return slot;
    }

    // A random sample of the calls is timed, so skip those that read the clock.
    private CallSlot<int> BeginUntimed(CircuitGate gate)
    {
        for (var i = 0; i < Many; i++)
        {
            var before = _time.Readings;
            var slot = Begin(gate, Timeout);
            if (_time.Readings == before)
                return slot;
            Assert.True(slot.Complete(1).IsCompletedSuccessfully);
        }
        throw new InvalidOperationException("Every call was timed.");
    }

    private int ReadingsOf(CircuitGate gate, int calls, CallOptions? options = null, TimeSpan took = default)
    {
        var before = _time.Readings;
        for (var i = 0; i < calls; i++)
        {
            var slot = Begin(gate, Timeout, options);
            _time.Advance(took);
            Assert.True(slot.Complete(1).IsCompletedSuccessfully);
        }
        return _time.Readings - before;
    }

    private static void Read(CircuitGate gate, List<TimeSpan> into)
    {
        var timeout = new PeerTimeout(AdaptiveTimeoutPolicy.Default with { MaxSamples = 1_000 });
        var read = gate.Latency.Drain(timeout);
        for (var i = 1; i <= read; i++)
            into.Add(timeout.Window.Percentile(100.0 * i / read));
    }

    private static TimeSpan Percentile(List<TimeSpan> samples, int percent) =>
        samples.Order().ElementAt(samples.Count * percent / 100);

    private TimeSpan EndOf(ValueTask<int> call)
    {
        while (!call.IsCompleted)
            Pass(NextSweep - _clock.Now);
        return _clock.Now;
    }

    private TimeSpan NextSweep => new((_clock.Now.Ticks / Tick.Ticks + 1) * Tick.Ticks);

    // Sweeps run at multiples of the tick, regardless of when a call starts.
    private void Pass(TimeSpan span)
    {
        for (var end = _clock.Now + span; _clock.Now < end;)
        {
            var next = NextSweep;
            _time.Advance((next < end ? next : end) - _clock.Now);
            if (_clock.Now == next)
                _table.Sweep();
        }
    }

    private static TimeSpan Part(Random random, TimeSpan of) => new(random.NextInt64(of.Ticks));
}
