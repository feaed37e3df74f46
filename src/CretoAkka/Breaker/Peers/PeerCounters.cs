using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Quorums;

namespace CretoAkka.Peers;

/// <summary>Monotonic counters of a peer's calls and messages. No decision depends on them.</summary>
/// <remarks>Members are used under the gate's lock, unless their comment says otherwise.</remarks>
internal sealed class PeerCounters
{
    private static readonly FallbackKind[] FallbackKinds = Enum.GetValues<FallbackKind>();

    private long _successes;
    private long _failures;
    private long _timeouts;
    private long _neutral;
    private long _stale;
    private long _trips;
    private long _rejected;
    private long _lost;
    private long _sentBytes;
    private long _receivedBytes;
    private Counts<TransitionKind> _transitions;
    private Counts<EvidenceKind> _evidence;
    private Counts<IsolationRefusal> _refusals;

    // The next three are created on first use, because few peers need them.
    private volatile PublishedMessageStats? _messages;
    private long[]? _passed;
    private long[]? _fallbacks;

    /// <summary>
    /// The message statistics as the actor last published them, plus the messages that bypassed the queue. Any thread
    /// may read them.
    /// </summary>
    public MessageStats MessageStats
    {
        get
        {
            var published = _messages?.Read() ?? MessageStats.Nothing;
            return Volatile.Read(ref _passed) is { } passed ? published.WithPassed(passed) : published;
        }
    }

    /// <inheritdoc cref="PeerReport.LostMessages"/>
    public long LostMessages => Interlocked.Read(ref _lost);

    /// <inheritdoc cref="PeerReport.SentBytes"/>
    public long SentBytes => Interlocked.Read(ref _sentBytes);

    /// <inheritdoc cref="PeerReport.ReceivedBytes"/>
    public long ReceivedBytes => Interlocked.Read(ref _receivedBytes);

    /// <summary>The messages that have taken the short path. Only the circuit's actor may change it.</summary>
    public long ShortSends { get; set; }

    /// <summary>The frames and acknowledgements that have taken it. Only the circuit's actor may change it.</summary>
    public long ShortReceives { get; set; }

    /// <summary>Counts a frame for the peer. Thread-safe.</summary>
    public void AddSentBytes(int bytes) => Interlocked.Add(ref _sentBytes, bytes);

    /// <summary>Counts a frame from the peer. Thread-safe.</summary>
    public void AddReceivedBytes(int bytes) => Interlocked.Add(ref _receivedBytes, bytes);

    /// <summary>Counts a lost message. Thread-safe.</summary>
    public void IncrementLost() => Interlocked.Increment(ref _lost);

    /// <summary>Replaces the message statistics. Only the circuit's actor may call this method.</summary>
    public void Publish(in MessageCounts counts) => (_messages ??= new()).Write(counts);

    /// <summary>Counts a message that bypassed the queue. Only the circuit's actor may call this method.</summary>
    public void Passed(MessageClass of)
    {
        // Write the field only once: each write would invalidate the cache line for its readers.
        if (_passed is not { } passed)
            Volatile.Write(ref _passed, passed = new long[MessageStats.Classes]);
        Volatile.Write(ref passed[of - MessageClass.Critical], passed[of - MessageClass.Critical] + 1);
    }

    /// <summary>
    /// Counts a call or message that took a fallback because the circuit was not closed. Thread-safe.
    /// </summary>
    public void Increment(FallbackKind kind)
    {
        var counts = LazyInitializer.EnsureInitialized(ref _fallbacks, static () => new long[FallbackKinds.Length]);
        Interlocked.Increment(ref counts[(int)kind]);
    }

    /// <summary>Counts a call that the circuit refused. Thread-safe.</summary>
    public void IncrementRejected() => Interlocked.Increment(ref _rejected);

    /// <summary>Counts an outcome that arrived too late to affect the circuit.</summary>
    public void IncrementStale() => _stale++;

    /// <summary>Adds successes that were counted without the gate's lock.</summary>
    public void AddSuccesses(long count) => _successes += count;

    /// <summary>Counts a piece of evidence.</summary>
    public void Increment(EvidenceKind kind) => _evidence = _evidence.Plus(kind);

    /// <summary>Counts a trip that the isolation budget refused.</summary>
    public void Increment(IsolationRefusal refusal) => _refusals = _refusals.Plus(refusal);

    /// <summary>Counts an outcome.</summary>
    public void Increment(Outcome outcome, FailureCause cause)
    {
        switch (outcome)
        {
            case Outcome.Success: _successes++; break;
            case Outcome.Neutral: _neutral++; break;
            default:
                _failures++;
                if (cause is FailureCause.Timeout or FailureCause.Unacknowledged)
                    _timeouts++;
                break;
        }
    }

    /// <summary>Counts a change of state.</summary>
    public void Increment(CircuitState from, CircuitState to)
    {
        _transitions = _transitions.Plus(TransitionKinds.Of(from, to));
        if (to == CircuitState.Open)
            _trips++;
    }

    /// <summary>Returns these counters together with the state of a circuit.</summary>
    /// <param name="circuit">The circuit whose state is reported.</param>
    /// <param name="unflushed">
    /// The successes that were counted without the lock and are not in these counters yet.
    /// </param>
    /// <param name="outage">The peer's current outage, if any.</param>
    /// <param name="now">The current time.</param>
    public CircuitStats Stats(Circuit circuit, long unflushed, CircuitOutage? outage, TimeSpan now) => new()
    {
        State = circuit.State,
        Mode = circuit.Mode,
        Generation = circuit.Generation,
        Cause = circuit.Cause,
        IsSuspected = circuit.IsSuspected,
        Successes = _successes + unflushed,
        Failures = _failures,
        Timeouts = _timeouts,
        Neutral = _neutral,
        Stale = _stale,
        Rejected = Interlocked.Read(ref _rejected),
        Trips = _trips,
        ConsecutiveFailures = circuit.FailureRuns.Longest,
        ProbesInFlight = circuit.ProbesInFlight,
        ProbesSucceeded = circuit.ProbesSucceeded,
        TimeInState = now - circuit.EnteredAt,
        ChangesIn = circuit.Deadline is { } deadline ? NodeClock.Until(deadline, now) : null,
        RetryAfter = circuit.RetryAfter(now),
        Outage = outage,
    };

    /// <summary>Returns a snapshot of the peer for metrics.</summary>
    public PeerFacts MetricsSnapshot(in CircuitStats circuit, TimeSpan timeout)
    {
        var messages = MessageStats;
        return new()
        {
            Circuit = circuit,
            Messages = messages,
            LostMessages = LostMessages,
            SentBytes = SentBytes,
            ReceivedBytes = ReceivedBytes,
            Timeout = timeout,
            Transitions = _transitions,
            Fallbacks = Fallbacks(messages.Trickled),
            Evidence = _evidence,
            Refusals = _refusals,
        };
    }

    private Counts<FallbackKind> Fallbacks(long trickled)
    {
        var counts = default(Counts<FallbackKind>);
        if (trickled > 0)
            counts = counts.Plus(FallbackKind.Trickled, trickled);
        if (Volatile.Read(ref _fallbacks) is not { } recorded)
            return counts;
        foreach (var kind in FallbackKinds)
            counts = counts.Plus(kind, Volatile.Read(ref recorded[(int)kind]));
        return counts;
    }
}
