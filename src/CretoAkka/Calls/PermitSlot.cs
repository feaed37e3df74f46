using System.Runtime.CompilerServices;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Metrics;

namespace CretoAkka.Calls;

/// <summary>The state of one permit, in an object that is reused for later permits.</summary>
/// <remarks>
/// One 64-bit word holds the permit's version and state. The operation, the sweeper and the application may race to end
/// a permit. Each does so by a compare-exchange of that word, so exactly one of them wins. A stale copy of a permit has
/// an old version, so it cannot end a later permit.
/// </remarks>
internal abstract class PermitSlot(SlotTable table)
{
    private const long Running = 1;
    private const long Locked = 2;
    private const int VersionShift = 2;
    private const int UsesPerStripe = 16;

    // The step of _samplingSequence: the fractional part of the golden ratio, scaled to 2^32. Its multiples are evenly
    // distributed and have no short period.
    private const uint SamplingStep = 0x9E3779B9;

    private static int _slots;

    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(1);

    // Short deadlines also expire during a brief pause of a healthy peer, so they must keep expiring for this long.
    private static readonly TimeSpan MinDeadlineSpan = TimeSpan.FromSeconds(2);

    private long _word;
    private long _deadline;
    private TimeSpan _startedAt;
    private TimeSpan _timeout;
    private TimeSpan _dueAfter;
    private TimeoutSource _source;
    private TimeSpan _adaptive;
    private CallTiming _timing;
    private Admission _admission;
    private LatencyRecorder? _samples;
    private PauseEffect _pause;

    // The gate's counters are striped by processor, and this slot counts its outcomes in this stripe. The stripe is
    // refreshed only every UsesPerStripe permits, because looking up the current processor costs as much as the
    // increment itself.
    private int _stripe;

    // A pseudo-random sequence that decides whether the latency of the next permit is sampled. Each slot starts at a
    // different value, so that concurrent calls are not all sampled or all skipped.
    private uint _samplingSequence = SamplingStep * (uint)Interlocked.Increment(ref _slots);

    // Used only by the sweeper: the last word that it read, and when it first read that word.
    private long _seen = -1;
    private TimeSpan _seenSince;

    // Used only by the sweeper: the word of the last permit that it found overdue.
    private long _overdue = -1;

    // Written under the table's lock; any thread may read it.

    /// <summary>The gate of the peer. Valid while the permit is running.</summary>
    public CircuitGate Gate { get; private set; } = null!;

    /// <summary>Whether the slot holds a permit that has not ended.</summary>
    public bool IsRunning => (Volatile.Read(ref _word) & Running) != 0;

    /// <summary>Whether the running permit is for a health check.</summary>
    public bool IsCheck => _samples is null;

    /// <summary>How long the permit is valid, and why.</summary>
    public CallTimeout Timeout => new(_timeout, _source);

    /// <summary>
    /// When the permit started. If the permit's duration is not measured, this is the time of the last sweep before its
    /// start.
    /// </summary>
    protected TimeSpan StartedAt => _startedAt;

    /// <summary>
    /// The time to record as the end of the permit. If the permit's duration is not measured, this is the time of the
    /// last sweep.
    /// </summary>
    protected TimeSpan Now => _timing == CallTiming.Untimed ? table.SweptAt : Gate.Now;

    /// <summary>Whether the call got no answer, so that its failure earns an early probe.</summary>
    protected bool IsUnanswered { get; set; }

    /// <summary>Whether the call has failed because its own circuit refused a call inside it.</summary>
    protected bool IsRefusedInside { get; set; }

    /// <summary>Whether a closed circuit admitted the call, and this process has not paused since.</summary>
    protected bool IsOrdinary => !IsProbeOrCheck && _pause == PauseEffect.None;

    /// <summary>The exception of the call. Set only while its outcome is being reported.</summary>
    protected CallError Error { get; set; }

    /// <summary>Whether the running permit takes its timeout from the latencies of its kind.</summary>
    protected virtual bool IsAdaptive => !Timeout.IsFixed;

    /// <summary>Whether the running permit has no kind.</summary>
    protected bool HasNoKind => _samples == Gate.Latency;

    /// <summary>The timeout of the running permit, before it was lengthened for a call to a closed circuit.</summary>
    protected TimeSpan BareTimeout =>
        _admission.Counter is not null && IsAdaptive ? Times.Min(_adaptive, _timeout) : _timeout;

    /// <summary>The trace of the call. Set before the permit starts.</summary>
    protected CallTrace Trace { get; set; }

    /// <summary>
    /// Whether the sweeper has marked the slot for removal. Using the slot again clears the mark. Written under the
    /// table's lock.
    /// </summary>
    public volatile bool IsRetired;

    /// <summary>
    /// Whether the slot has not been used since the last call of <see cref="IsIdle"/>. Only the sweeper may read this
    /// property.
    /// </summary>
    public bool IsUntouched => Volatile.Read(ref _word) == _seen;

    /// <summary>The table that sweeps this slot.</summary>
    public SlotTable Table => table;

    private bool IsProbeOrCheck => _admission.Counter is null || IsCheck;

    private TimeSpan FirstDeadline => NodeClock.SaturatingAdd(_startedAt, _timeout);

    /// <summary>
    /// Starts a new permit in this slot, and returns its version. Only the thread that rented the slot may call this
    /// method.
    /// </summary>
    /// <remarks>
    /// To keep calls cheap, this method has no memory fence, so other threads may see the new permit late. Code that
    /// must not miss a running permit, such as <c>SlotTable.Close</c>, runs rarely and issues a process-wide fence.
    /// </remarks>
    /// <param name="gate">The gate of the peer.</param>
    /// <param name="admission">
    /// The gate's permission for this call. The permit passes it back to the gate when it reports the outcome.
    /// </param>
    /// <param name="samples">The recorder for the call's latency. Null if the permit is for a health check.</param>
    /// <param name="now">
    /// The current time, if the caller has already read the clock. If null, the clock is read only if the call is timed
    /// or sampled.
    /// </param>
    /// <param name="timeout">How long the permit is valid.</param>
    /// <param name="isTimed">
    /// Whether to measure the call's duration even if the call is not chosen as a latency sample.
    /// </param>
    public long Start(
        CircuitGate gate,
        in Admission admission,
        LatencyRecorder? samples,
        TimeSpan? now,
        CallTimeout timeout,
        bool isTimed = false)
    {
        // Write the references only if they have changed, because each write of a reference costs a GC write barrier.
        // Comparing the admission's counter is enough for both Gate and _admission, because each generation of each
        // gate has its own counter.
        if (admission.Counter is null || !ReferenceEquals(_admission.Counter, admission.Counter))
        {
            Gate = gate;
            _admission = admission;
        }
        if (!ReferenceEquals(_samples, samples))
            _samples = samples;
        (_timeout, _source, _dueAfter) = (timeout.Duration, timeout.Source, timeout.DueAfter);
        table.Expect(_dueAfter);
        _adaptive = samples is null ? _timeout : samples.Timeout;
        _pause = PauseEffect.None;
        IsUnanswered = IsRefusedInside = false;
        var isSample = samples is not null && samples.Chooses(_samplingSequence += SamplingStep);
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
        if (IsRetired)
            table.Add(this); // The sweeper has retired this slot meanwhile.
        return version;
    }

    /// <summary>Ends the permit with this version. If several threads try, exactly one gets true.</summary>
    public bool TryEnd(long version)
    {
        var running = Word(version);
        var spin = default(SpinWait);
        while (true)
        {
            var seen = Interlocked.CompareExchange(ref _word, running & ~Running, running);
            if (seen == running)
                return true;
            if (seen != (running | Locked))
                return false;
            spin.SpinOnce(); // The sweeper has locked the word, which takes only a moment.
        }
    }

    /// <summary>Reports the outcome to the gate. Call this only after <see cref="TryEnd"/> has returned true.</summary>
    public CompletionReply Report(Outcome outcome, FailureCause cause, TimeSpan now)
    {
        if (Trace.IsNone)
            return ReportBare(outcome, cause, now);
        var trace = Trace;
        Trace = default;
        return trace.End(this, outcome, cause, now);
    }

    /// <summary>Reports the outcome to the gate, without switching to the activity of the call.</summary>
    public CompletionReply ReportBare(Outcome outcome, FailureCause cause, TimeSpan now)
    {
        if (_pause != PauseEffect.None && ReportAfterPause(outcome, now) is { } reply)
            return reply;
        if (_samples is not { } samples)
            return Record(outcome, cause, isSlow: false);
        if (outcome == Outcome.Success)
            Gate.Peer.HealthCheck?.OnCallSucceeded(_startedAt);
        else if (cause == FailureCause.Timeout && now - _startedAt >= _adaptive)
            Gate.Latency.TimedOut(_startedAt); // The caller's own timeout may have ended the call.
        if (outcome != Outcome.Neutral && _admission.HasPermit)
            Measure(samples, outcome, cause, now);
        else if (outcome == Outcome.Success)
            Gate.Calls.OnAnswer(now);
        else if (cause == FailureCause.Timeout && IsOverdue(now))
            MeasureGivenUp(samples);
        var isSlow = outcome == Outcome.Success && _timing != CallTiming.Untimed && Gate.IsSlow(now - _startedAt);
        return outcome == Outcome.Success && !isSlow && _admission.Counter is { } counter
            ? Gate.CountSuccess(counter, _stripe)
            : Record(outcome, cause, isSlow && _admission.HasPermit); // A call without a permit may be a long poll.
    }

    /// <summary>Ends the permit if its deadline has passed, and tells the gate once if it is overdue.</summary>
    public void Sweep(TimeSpan now)
    {
        var word = Volatile.Read(ref _word);
        if ((word & Running) == 0)
            return;
        if (HasRunOut(word, now))
        {
            if (Interlocked.CompareExchange(ref _word, word & ~Running, word) == word)
                Expire();
        }
        else if (IsNewlyOverdue(word, now) && Interlocked.CompareExchange(ref _word, word | Locked, word) == word)
            ReportOverdue(word);
    }

    /// <summary>
    /// Handles a pause of this process that has just ended. A running permit gets another full timeout. If the pause
    /// excuses the peer, an ordinary call is also reported to the gate as neutral.
    /// </summary>
    /// <remarks>A permit gets only one new deadline, so that the caller does not wait forever.</remarks>
    public void OnPause(TimeSpan now, bool isDebugging)
    {
        var word = Volatile.Read(ref _word);
        if ((word & Running) == 0 || Interlocked.CompareExchange(ref _word, word | Locked, word) != word)
            return;
        if (_pause == PauseEffect.None)
        {
            _pause = PauseEffect.Extended;
            (_seen, _seenSince) = (word, now);
            Volatile.Write(ref _deadline, NodeClock.SaturatingAdd(now, _timeout).Ticks);
        }
        if (_pause == PauseEffect.Extended && !IsProbeOrCheck && (isDebugging || Gate.Calls.Excuse.TryExcuse(now)))
        {
            _pause = PauseEffect.Excused;
            Record(Outcome.Neutral, default, isSlow: false);
        }
        Volatile.Write(ref _word, word);
        Sweep(now);
    }

    /// <summary>Ends a running permit as neutral, because the node is stopping.</summary>
    public void Close()
    {
        var word = Volatile.Read(ref _word);
        if ((word & Running) == 0 || !TryEnd(Version(word)))
            return;
        Report(Outcome.Neutral, default, _startedAt);
        Closed();
    }

    /// <summary>
    /// Returns whether the slot has been unused for so long that it can be removed. Only the sweeper may call this
    /// method.
    /// </summary>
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

    /// <summary>
    /// Frees the place and the caller of a call that has ended before its operation, when their time is up. Returns
    /// whether one of them is still held.
    /// </summary>
    public virtual bool SweepAbandoned(TimeSpan now) => false;

    /// <summary>Returns the deadline of the latest permit. One that has none yet gets its whole timeout.</summary>
    protected TimeSpan LatestDeadline(TimeSpan now) =>
        Times.Min(new(Volatile.Read(ref _deadline)), NodeClock.SaturatingAdd(now, _timeout));

    /// <summary>Returns whether the deadline of the latest permit has passed.</summary>
    protected bool IsPastDeadline(TimeSpan now) => now.Ticks >= Volatile.Read(ref _deadline);

    /// <summary>Sets the deadline of an untimed call, once its operation has returned an unfinished task.</summary>
    protected void StartDeadline()
    {
        if (_timing == CallTiming.Untimed)
            Volatile.Write(ref _deadline, NodeClock.SaturatingAdd(Gate.Now, _timeout).Ticks);
    }

    /// <summary>Reports a timeout to the gate. Called after a sweep has ended the permit at its deadline.</summary>
    protected virtual void Expire()
    {
        if (IsOrdinary)
            Gate.Calls.Overdue.OnMiss(_dueAfter, FirstDeadline);
        Report(ClassifyTimeout(), FailureCause.Timeout, FirstDeadline);
    }

    /// <summary>Returns whether the call has run for longer than its answer was expected to take.</summary>
    protected bool IsOverdue(TimeSpan now) => _dueAfter < _timeout && now - _startedAt >= _dueAfter;

    /// <summary>Reports that the caller's own deadline has ended the call. Returns whether that counts.</summary>
    protected bool TryReportDeadline(TimeSpan allowed)
    {
        // The peer is not to blame for a deadline that most of its answers would miss.
        if (_pause != PauseEffect.None || !Gate.Peer.Settings.EarlyProbes || allowed <= (_samples!.Typical ?? default))
            return false;
        Gate.Outcomes.ReportOverdue(_admission, _startedAt, allowed, MinDeadlineSpan);
        return true;
    }

    /// <summary>Returns how the timeout of the running permit counts.</summary>
    protected virtual Outcome ClassifyTimeout() => Outcome.Failure;

    /// <summary>Called after <see cref="Close"/> has ended a running permit.</summary>
    protected virtual void Closed()
    {
    }

    // Returns null for a failure that counts as usual. A success shows that the peer answers, but its latency includes
    // the pause. The success of a probe must count, or a node that keeps stalling could never close a circuit.
    [MethodImpl(MethodImplOptions.NoInlining)] // Keeps the common path short.
    private CompletionReply? ReportAfterPause(Outcome outcome, TimeSpan now)
    {
        var isSuccess = outcome == Outcome.Success;
        if (isSuccess && !IsCheck)
            Gate.Calls.OnAnswer(now);
        if (_pause == PauseEffect.Excused)
            return CompletionReply.Stale;
        if (IsProbeOrCheck)
            return Record(isSuccess ? outcome : Outcome.Neutral, default, isSlow: false);
        return isSuccess ? Record(Outcome.Neutral, default, isSlow: false) : null;
    }

    // If this method were inlined, its caller would have to zero the report's stack space even on the fast path.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private CompletionReply Record(Outcome outcome, FailureCause cause, bool isSlow) => IsCheck
        ? Gate.Outcomes.CompleteProbe(_admission, outcome, cause)
        : Gate.Record(new(outcome, cause)
        {
            Admission = _admission,
            StartedAt = _startedAt,
            Deadline = FirstDeadline,
            Kind = _samples!.Kind,
            IsSlow = isSlow,
            IsUnanswered = IsUnanswered || _pause != PauseEffect.None, // The fault may be this node's own.
            Waited = outcome != Outcome.Neutral || _pause != PauseEffect.None || table.IsClosed ? null
                : IsRefusedInside ? TimeSpan.Zero
                : Now - _startedAt,
            Error = Error,
        });

    // An exception is not an answer, so its latency is not sampled. Otherwise calls that fail at once would shorten the
    // timeout for calls that succeed. Nor is a bad result after a pause, which may be the timeout of a blocking driver.
    private void Measure(LatencyRecorder samples, Outcome outcome, FailureCause cause, TimeSpan now)
    {
        var isAnswer = outcome == Outcome.Success || (cause == FailureCause.Result && _pause == PauseEffect.None);
        if (isAnswer)
            Gate.Calls.OnAnswer(now);
        if (!isAnswer || now.Ticks - _startedAt.Ticks >= _adaptive.Ticks || samples.Calls.WantsAnswer)
            AdjustTimeouts(samples, isAnswer, now);
        if (_timing == CallTiming.Untimed)
            return;
        var latency = now - _startedAt;
        // A timeout is a sample, so that the adaptive timeout can grow. It counts without its lengthening, which
        // would otherwise feed on itself.
        if (_timing == CallTiming.Sampled && (isAnswer || cause == FailureCause.Timeout))
            samples.Keep(isAnswer ? latency : Times.Min(latency, BareTimeout));
        if (Gate.Latency.IsObserved)
            Gate.Latency.Observe(latency, Status(outcome, cause));
    }

    [MethodImpl(MethodImplOptions.NoInlining)] // Keeps the common path short.
    private void AdjustTimeouts(LatencyRecorder samples, bool isAnswer, TimeSpan now)
    {
        var latency = now - _startedAt;
        // A probe has no counter. It is left out, because its latency includes the rest of the outage.
        var isSlow = latency >= _adaptive && _admission.Counter is not null && IsAdaptive;
        var isCutOff = isSlow && latency >= _timeout && _timeout < Gate.Peer.Settings.AdaptiveTimeout?.BaseTimeout;
        // One very slow answer must not delay the detection of a hang for an hour, so it counts only until it was due.
        if (isAnswer)
            samples.Calls.OnAnswer(isSlow ? Times.Min(latency, _dueAfter) : TimeSpan.Zero, now);
        else
            samples.Calls.OnFailure(isCutOff ? _timeout : TimeSpan.Zero);
    }

    // The answer is never seen. Unless the adaptive timeout grows, a peer that has become slower would look hung.
    private void MeasureGivenUp(LatencyRecorder samples)
    {
        samples.Calls.OnFailure(_dueAfter);
        if (_timing == CallTiming.Sampled)
            samples.Keep(BareTimeout);
    }

    private bool HasRunOut(long word, TimeSpan now) => IsPastDeadline(now) || IsBlockedPastTimeout(word, now);

    // A call is overdue a fixed time before its deadline, so a pause of this process postpones both.
    private bool IsNewlyOverdue(long word, TimeSpan now) =>
        word != _overdue && _timeout - _dueAfter is { Ticks: > 0 } rest
        && HasRunOut(word, NodeClock.SaturatingAdd(now, rest));

    // The word is unlocked before the gate is told, because the end of the call must not wait for the gate's lock.
    private void ReportOverdue(long word)
    {
        var (gate, admission, startedAt, allowed) = (Gate, _admission, _startedAt, _dueAfter);
        var isExcused = _pause == PauseEffect.Excused || ClassifyTimeout() != Outcome.Failure;
        _overdue = word;
        Volatile.Write(ref _word, word);
        if (!isExcused)
            gate.Outcomes.ReportOverdue(admission, startedAt, allowed, minSpan: TimeSpan.Zero);
    }

    // An untimed call gets its deadline only when its operation returns a task, so an operation that blocks its thread
    // would never time out. This method therefore measures the timeout from the first sweep that saw the call running.
    // That sweep came after the start of the call, so the call never times out early.
    private bool IsBlockedPastTimeout(long word, TimeSpan now)
    {
        if (_timing != CallTiming.Untimed)
            return false;
        if (word != _seen)
            (_seen, _seenSince) = (word, Gate.Now);
        return now >= NodeClock.SaturatingAdd(_seenSince, _timeout);
    }

    private static long Word(long version) => (version << VersionShift) | Running;

    private static long Version(long word) => word >> VersionShift;

    private static LatencyStatus Status(Outcome outcome, FailureCause cause) => (outcome, cause) switch
    {
        (Outcome.Success, _) => LatencyStatus.Success,
        (_, FailureCause.Timeout) => LatencyStatus.Timeout,
        _ => LatencyStatus.Failure,
    };

    private enum PauseEffect : byte
    {
        None,

        // The permit has got a new deadline.
        Extended,

        // The permit has got a new deadline, and was reported as neutral.
        Excused,
    }
}

/// <summary>
/// How a call is measured. This is decided before the call starts, so that its duration cannot influence whether it is
/// sampled.
/// </summary>
internal enum CallTiming
{
    /// <summary>
    /// The duration is not measured, because nothing needs it. Reading the clock would cost more than the rest of the
    /// call's overhead.
    /// </summary>
    Untimed,

    /// <summary>The duration is measured, but is not a sample for the adaptive timeout.</summary>
    Timed,

    /// <summary>The duration is measured, and is a sample for the adaptive timeout.</summary>
    Sampled,
}
