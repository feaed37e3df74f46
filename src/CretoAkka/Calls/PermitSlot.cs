using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Metrics;

namespace CretoAkka.Calls;

/// <summary>The state of one permit, in an object that is reused for later permits.</summary>
/// <remarks>
/// One word holds a version and a phase. Completion, deadline and application all end a permit by a compare-exchange of
/// that word, so exactly one of them succeeds. An old copy of a permit has an old version, and never succeeds.
/// </remarks>
internal abstract class PermitSlot(SlotTable table)
{
    private const long Running = 1;
    private const long Voiding = 2;
    private const int VersionShift = 2;
    private const int UsesPerStripe = 16;

    // The fractional part of the golden ratio, scaled to 2^32. Its multiples are evenly distributed and have no short
    // period.
    private const uint TurnStep = 0x9E3779B9;

    private static int _slots;

    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(1);

    private long _word;
    private long _deadline;
    private TimeSpan _startedAt;
    private TimeSpan _timeout;
    private CallTiming _timing;
    private Admission _admission;
    private LatencyRecorder? _samples;
    private bool _voided;

    // The counter stripe for this slot's outcomes: that of a processor that used the slot recently. Cached, because
    // looking up the current processor costs as much as the increment.
    private int _stripe;

    // Decides whether the latency of the next permit is a sample. Calls that start together use different slots, so
    // slots begin at different numbers.
    private uint _turn = TurnStep * (uint)Interlocked.Increment(ref _slots);

    // Used only by the sweeper: the last word that it read, and when it first read that word.
    private long _seen = -1;
    private TimeSpan _seenSince;

    // Written under the table's lock; any thread may read it.
    private volatile bool _retired;

    /// <summary>The gate of the peer, while the permit runs.</summary>
    public CircuitGate Gate { get; private set; } = null!;

    /// <summary>Whether a permit runs.</summary>
    public bool IsRunning => (Volatile.Read(ref _word) & Running) != 0;

    /// <summary>How long the permit is valid.</summary>
    public TimeSpan Timeout => _timeout;

    /// <summary>When the permit started. For an untimed permit, the time of the last sweep before its start.</summary>
    protected TimeSpan StartedAt => _startedAt;

    /// <summary>
    /// The time to record as the end of the permit. For an untimed permit, the time of the last sweep.
    /// </summary>
    protected TimeSpan Now => _timing == CallTiming.Untimed ? table.SweptAt : Gate.Now;

    /// <summary>The trace of the call. Set before the permit starts.</summary>
    protected CallTrace Trace { get; set; }

    /// <summary>
    /// Whether the sweeper removes the slot, unless it is used in the meantime. Written under the table's lock.
    /// </summary>
    public bool IsRetired { get => _retired; set => _retired = value; }

    /// <summary>
    /// Whether the slot was not used since the last <see cref="IsIdle"/>. Only the sweeper may call it.
    /// </summary>
    public bool IsUntouched => Volatile.Read(ref _word) == _seen;

    /// <summary>The table that sweeps this slot.</summary>
    protected SlotTable Table => table;

    private TimeSpan FirstDeadline => NodeClock.SaturatingAdd(_startedAt, _timeout);

    /// <summary>
    /// Starts a new permit in this slot. Only the owner, who took the slot from the pool, may call it.
    /// </summary>
    /// <remarks>
    /// It has no memory fence. Code that must find every running permit issues a fence for the whole process, which is
    /// rare.
    /// </remarks>
    /// <param name="gate">The gate of the peer.</param>
    /// <param name="admission">The generation that the outcome belongs to.</param>
    /// <param name="samples">Records the latency; null for a health check.</param>
    /// <param name="now">The time; null: the clock is read only if the duration is needed.</param>
    /// <param name="timeout">How long the permit is valid.</param>
    /// <param name="isTimed">Whether the duration is needed even if it is not sampled.</param>
    public int Start(
        CircuitGate gate,
        in Admission admission,
        LatencyRecorder? samples,
        TimeSpan? now,
        TimeSpan timeout,
        bool isTimed = false)
    {
        table.Expect(timeout);
        // Write the references only if they change: each stored reference costs a write barrier. A counter belongs to
        // one generation of one gate, so the same counter means the same gate.
        if (admission.Counter is null || !ReferenceEquals(_admission.Counter, admission.Counter))
            (Gate, _admission) = (gate, admission);
        if (!ReferenceEquals(_samples, samples))
            _samples = samples;
        (_timeout, _voided) = (timeout, false);
        var isSample = samples is not null && samples.Chooses(_turn += TurnStep);
        if (isSample || isTimed || now is not null)
        {
            (_timing, _startedAt) = (isSample ? CallTiming.Sampled : CallTiming.Timed, now ?? gate.Now);
            Volatile.Write(ref _deadline, FirstDeadline.Ticks);
        }
        else
        {
            (_timing, _startedAt) = (CallTiming.Untimed, table.SweptAt);
            Volatile.Write(ref _deadline, long.MaxValue);
        }
        var version = Version(Volatile.Read(ref _word)) + 1; // No other thread writes an idle slot.
        if ((version & (UsesPerStripe - 1)) == 1)
            _stripe = Stripes.Current;
        Volatile.Write(ref _word, Word(version));
        if (_retired)
            table.Add(this); // The sweeper has retired this slot meanwhile.
        return version;
    }

    /// <summary>Ends the permit of that version. Returns true to exactly one caller.</summary>
    public bool TryEnd(int version)
    {
        var running = Word(version);
        var spin = default(SpinWait);
        while (true)
        {
            var seen = Interlocked.CompareExchange(ref _word, running & ~Running, running);
            if (seen == running)
                return true;
            if (seen != (running | Voiding))
                return false;
            spin.SpinOnce(); // The sweeper is voiding the permit, which takes only a moment.
        }
    }

    /// <summary>
    /// Reports the outcome to the gate. Only the caller for which <see cref="TryEnd"/> returned true may call it.
    /// </summary>
    public CompletionReply Report(Outcome outcome, FailureCause cause, TimeSpan now)
    {
        if (Trace.IsNone)
            return ReportBare(outcome, cause, now);
        var trace = Trace;
        Trace = default;
        return trace.End(this, outcome, cause, now);
    }

    /// <summary>Reports the outcome to the gate, within the current trace of this thread.</summary>
    public CompletionReply ReportBare(Outcome outcome, FailureCause cause, TimeSpan now)
    {
        if (_voided)
            return CompletionReply.Stale;
        if (_samples is not { } samples)
            return Gate.CompleteCheck(_admission, outcome, cause);
        if (outcome != Outcome.Neutral)
            Measure(samples, outcome, cause, now);
        if (outcome == Outcome.Success && _timing != CallTiming.Untimed && Gate.IsSlow(now - _startedAt))
            return Gate.CompleteSlow(_admission);
        return Gate.Complete(_admission, outcome, cause, new TimeSpan(_deadline), _stripe);
    }

    /// <summary>Ends the permit if its deadline has passed.</summary>
    public void Sweep(TimeSpan now)
    {
        var word = Volatile.Read(ref _word);
        if ((word & Running) == 0 || (now.Ticks < Volatile.Read(ref _deadline) && !IsBlockedPastTimeout(word, now)))
            return;
        if (Interlocked.CompareExchange(ref _word, word & ~Running, word) == word)
            Expire();
    }

    /// <summary>
    /// Returns a running permit as neutral, and gives the call another full timeout. Used after the process itself was
    /// paused: a missing answer then says nothing about the peer.
    /// </summary>
    /// <remarks>Happens at most once for each permit, so that the caller does not wait for ever.</remarks>
    public void Void(TimeSpan now)
    {
        var word = Volatile.Read(ref _word);
        if (_voided)
        {
            Sweep(now);
            return;
        }
        if ((word & Running) == 0 || Interlocked.CompareExchange(ref _word, word | Voiding, word) != word)
            return;
        ReportBare(Outcome.Neutral, default, now);
        _voided = true;
        (_seen, _seenSince) = (word, now);
        Volatile.Write(ref _deadline, NodeClock.SaturatingAdd(now, _timeout).Ticks);
        Volatile.Write(ref _word, word);
    }

    /// <summary>Ends the permit as neutral if it runs, because the node stops.</summary>
    public void Close()
    {
        var word = Volatile.Read(ref _word);
        if ((word & Running) == 0 || !TryEnd(Version(word)))
            return;
        Report(Outcome.Neutral, default, _startedAt);
        Closed();
    }

    /// <summary>Whether the slot was unused for so long that it can be removed. Only the sweeper may call it.</summary>
    public bool IsIdle(TimeSpan now)
    {
        var word = Volatile.Read(ref _word);
        if ((word & Running) != 0)
            return false;
        if (word == _seen)
            return now - _seenSince > MaxIdleTime;
        (_seen, _seenSince) = (word, now);
        return false;
    }

    /// <summary>Sets the deadline of an untimed call whose operation has returned a task that still runs.</summary>
    protected void StartDeadline()
    {
        if (_timing == CallTiming.Untimed)
            Volatile.Write(ref _deadline, NodeClock.SaturatingAdd(Gate.Now, _timeout).Ticks);
    }

    /// <summary>Handles a deadline that has passed.</summary>
    protected virtual void Expire() => Report(Outcome.Failure, FailureCause.Timeout, FirstDeadline);

    /// <summary>Handles the end of the node.</summary>
    protected virtual void Closed()
    {
    }

    // An exception is not an answer, so its latency is not sampled. Otherwise connections that fail at once would
    // shorten the timeout of those that succeed.
    private void Measure(LatencyRecorder samples, Outcome outcome, FailureCause cause, TimeSpan now)
    {
        var isAnswer = outcome == Outcome.Success || cause == FailureCause.Result;
        if (isAnswer)
        {
            Gate.Latency.Answered(now);
            samples.CountAnswer();
        }
        if (_timing == CallTiming.Untimed)
            return;
        var latency = now - _startedAt;
        if (_timing == CallTiming.Sampled && (isAnswer || cause == FailureCause.Timeout))
            samples.Keep(latency);
        if (Gate.Latency.IsObserved)
            Gate.Latency.Observe(latency, Status(outcome, cause));
    }

    // An untimed call has no deadline until its operation returns a task. Count its timeout from the first sweep that
    // sees it: the call started before that sweep, so this deadline is never early.
    private bool IsBlockedPastTimeout(long word, TimeSpan now)
    {
        if (_timing != CallTiming.Untimed)
            return false;
        if (word != _seen)
            (_seen, _seenSince) = (word, Gate.Now);
        return now >= NodeClock.SaturatingAdd(_seenSince, _timeout);
    }

    private static long Word(int version) => ((long)version << VersionShift) | Running;

    private static int Version(long word) => (int)(word >> VersionShift);

    private static LatencyStatus Status(Outcome outcome, FailureCause cause) => (outcome, cause) switch
    {
        (Outcome.Success, _) => LatencyStatus.Success,
        (_, FailureCause.Timeout) => LatencyStatus.Timeout,
        _ => LatencyStatus.Failure,
    };
}

/// <summary>
/// How a call is measured. Decided before the call starts, so that samples are not biased by duration.
/// </summary>
internal enum CallTiming
{
    /// <summary>
    /// The duration is not needed. Reading the clock would cost more than the rest of the call's overhead.
    /// </summary>
    Untimed,

    /// <summary>The duration is measured, but not sampled.</summary>
    Timed,

    /// <summary>The duration is measured, and is a sample for the adaptive timeout.</summary>
    Sampled,
}
