using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;

namespace CretoAkka.Budget;

/// <summary>Detects whether this node itself is cut off. Thread-safe; takes no gate's lock.</summary>
/// <param name="gates">Returns the gates of all peers.</param>
/// <param name="window">How long members must be silent before this node suspects that it is cut off.</param>
/// <param name="changed">
/// Called when this node begins or ceases to suspect that it is cut off. The callback may run under a gate's lock, so
/// it must only enqueue.
/// </param>
internal sealed class LocalIsolation(Func<IEnumerable<CircuitGate>> gates, TimeSpan window, Action<bool> changed)
{
    private readonly Lock _lock = new();
    private SelfSuspicion _suspicion;
    private volatile string[]? _awaited; // Null before the first check.

    // The start time of a suspicion that has ended but that Reconsider has not handled yet. Null if there is no such
    // suspicion. If there are several, this is the start of the earliest, so that Reconsider covers the circuits that
    // opened during any of them.
    private TimeSpan? _pending;

    /// <summary>
    /// The members that had never answered at the last check, sorted. Empty for good once a quorum has answered.
    /// </summary>
    public IReadOnlyList<string> Awaited => _awaited ?? [];

    /// <summary>Checks the liveness of all members again.</summary>
    /// <returns>Whether this node seems to be cut off.</returns>
    public bool Check(Membership membership, TimeSpan now)
    {
        lock (_lock)
        {
            if (_awaited is not [])
                _awaited = FindAwaited(membership);
            var next = _suspicion.Look(
                membership.Rule, membership.WeightOf(membership.Self), LivenessOf(membership), now, window);
            if (next == _suspicion)
                return next.IsSuspected;
            if (!next.IsSuspected)
                _pending ??= _suspicion.Since;
            _suspicion = next;
            changed(next.IsSuspected);
            return next.IsSuspected;
        }
    }

    /// <summary>
    /// Lets the circuits that opened while this node was cut off probe their peers at once. Called after a suspicion
    /// has ended.
    /// </summary>
    public void Reconsider()
    {
        TimeSpan? began;
        lock (_lock)
            (began, _pending) = (_pending, null);
        foreach (var gate in gates())
            if (gate.Peer.Liveness.TrippedAt >= began - window)
                gate.Apply(CircuitInput.Reconsider());
    }

    private string[] FindAwaited(Membership membership)
    {
        var heard = gates().Where(gate => (gate.Peer.Liveness.LastAckAt ?? gate.Latency.LastAnswer) is not null)
            .Select(gate => gate.Peer.Id.Value).Append(membership.Self).ToHashSet();
        return heard.Aggregate(Int128.Zero, (sum, name) => sum + membership.WeightOf(name)) >= membership.Rule.Quorum
            ? []
            : [.. membership.Weights.Keys.Except(heard).Order(StringComparer.Ordinal)];
    }

    private IEnumerable<MemberSigns> LivenessOf(Membership membership) =>
        from gate in gates()
        let weight = membership.WeightOf(gate.Peer.Id.Value)
        where weight > 0
        let liveness = gate.Peer.Liveness
        select new MemberSigns(
            weight, gate.Circuit.State == CircuitState.Closed, liveness.TrippedAt, liveness.SilentSince,
            liveness.LastAckAt);
}

/// <summary>
/// The liveness of one peer: when it was last asked for an acknowledgement, and when it last sent one. Thread-safe.
/// </summary>
internal sealed class PeerLiveness
{
    private const long Never = -1;

    private long _silentSince = Never;
    private long _askedAt = Never;
    private long _lastAckAt = Never;
    private long _trippedAt = Never;
    private long _heardAt = Never;
    private long _timeouts;

    /// <summary>The number of markers and pings that have timed out since the last acknowledgement.</summary>
    public long Timeouts => Volatile.Read(ref _timeouts);

    /// <summary>When the oldest unanswered request was sent. Null if no answer is outstanding.</summary>
    public TimeSpan? SilentSince => Read(ref _silentSince);

    /// <summary>Like <see cref="SilentSince"/>, but also counts the markers and pings that have no permit.</summary>
    public TimeSpan? AskedAt => Read(ref _askedAt);

    /// <summary>When the peer last sent an acknowledgement. Null if it never has.</summary>
    public TimeSpan? LastAckAt => Read(ref _lastAckAt);

    /// <summary>When the peer's circuit last opened automatically. Null if it never has.</summary>
    public TimeSpan? TrippedAt => Read(ref _trippedAt);

    /// <summary>When a hello or a frame of the peer's own session last arrived. Null if none has.</summary>
    public TimeSpan? HeardAt => Read(ref _heardAt);

    /// <summary>Records a hello or a frame of the peer's own session.</summary>
    public void OnHeard(TimeSpan now) => Volatile.Write(ref _heardAt, now.Ticks);

    /// <summary>Records that a message was sent that the peer must acknowledge.</summary>
    public void OnRequestSent(TimeSpan now) => Interlocked.CompareExchange(ref _silentSince, now.Ticks, Never);

    /// <summary>Records that a marker or a ping was sent, with or without a permit.</summary>
    public void OnAsked(TimeSpan now) => Interlocked.CompareExchange(ref _askedAt, now.Ticks, Never);

    /// <summary>Records that a marker or a ping has timed out.</summary>
    public void OnTimeout() => Interlocked.Increment(ref _timeouts);

    /// <summary>Records an acknowledgement.</summary>
    public void OnAck(TimeSpan now)
    {
        Volatile.Write(ref _lastAckAt, now.Ticks);
        Volatile.Write(ref _timeouts, 0);
        Volatile.Write(ref _askedAt, Never);
        Forget();
    }

    /// <summary>Forgets the unanswered requests, for example because this process was paused.</summary>
    public void Forget() => Volatile.Write(ref _silentSince, Never);

    /// <summary>Records that the peer's circuit opened automatically.</summary>
    public void OnTripped(TimeSpan now) => Volatile.Write(ref _trippedAt, now.Ticks);

    private static TimeSpan? Read(ref long ticks) =>
        Volatile.Read(ref ticks) is var read and >= 0 ? TimeSpan.FromTicks(read) : null;
}
