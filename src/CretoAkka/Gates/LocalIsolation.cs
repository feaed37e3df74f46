using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Gates;

/// <summary>Watches whether it is this node that is cut off. Thread-safe; takes no gate's lock.</summary>
/// <param name="gates">All peers.</param>
/// <param name="window">How long silence must last.</param>
/// <param name="changed">Told that suspicion began or ended; may be called under a gate's lock: only enqueues.</param>
internal sealed class LocalIsolation(Func<IEnumerable<CircuitGate>> gates, TimeSpan window, Action<bool> changed)
{
    private readonly Lock _lock = new();
    private SelfSuspicion _suspicion;

    // The beginning of the earliest suspicion that has ended and whose circuits were not reconsidered yet. The next may
    // begin before Reconsider is called, and must not hide the circuits that opened in the first.
    private TimeSpan? _pending;

    /// <summary>Looks at all members again.</summary>
    /// <returns>Whether this node seems to be cut off.</returns>
    public bool Look(Membership membership, TimeSpan now)
    {
        lock (_lock)
        {
            var next = _suspicion.Look(
                membership.Rule, membership.WeightOf(membership.Self), Signs(membership), now, window);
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
    /// Lets circuits probe their peers at once that opened while this node was cut off. Called after a suspicion ended.
    /// </summary>
    public void Reconsider()
    {
        TimeSpan? began;
        lock (_lock)
            (began, _pending) = (_pending, null);
        foreach (var gate in gates())
            if (gate.Peer.Signs.TrippedAt >= began - window)
                gate.Apply(CircuitInput.Reconsider());
    }

    private IEnumerable<MemberSigns> Signs(Membership membership) =>
        from gate in gates()
        let weight = membership.WeightOf(gate.Peer.Id.Value)
        where weight > 0
        let signs = gate.Peer.Signs
        select new MemberSigns(
            weight, gate.Circuit.State == CircuitState.Closed, signs.TrippedAt, signs.SilentSince, signs.HeardAt);
}

/// <summary>When a peer was last asked for a sign of life, and when it last gave one. Thread-safe.</summary>
internal sealed class PeerSigns
{
    private const long Never = -1;

    private long _silentSince = Never;
    private long _heardAt = Never;
    private long _trippedAt = Never;

    /// <summary>Since when it has left what it was asked unanswered; null: it owes no answer.</summary>
    public TimeSpan? SilentSince => Read(ref _silentSince);

    /// <summary>When it last acknowledged anything; null: never.</summary>
    public TimeSpan? HeardAt => Read(ref _heardAt);

    /// <summary>When its circuit last opened by itself; null: never.</summary>
    public TimeSpan? TrippedAt => Read(ref _trippedAt);

    /// <summary>Something was sent that it must acknowledge.</summary>
    public void Asked(TimeSpan now) => Interlocked.CompareExchange(ref _silentSince, now.Ticks, Never);

    /// <summary>It acknowledged something.</summary>
    public void Heard(TimeSpan now)
    {
        Volatile.Write(ref _heardAt, now.Ticks);
        Forget();
    }

    /// <summary>What it was asked is void: this process stood still.</summary>
    public void Forget() => Volatile.Write(ref _silentSince, Never);

    /// <summary>Its circuit opened by itself.</summary>
    public void Tripped(TimeSpan now) => Volatile.Write(ref _trippedAt, now.Ticks);

    private static TimeSpan? Read(ref long ticks) =>
        Volatile.Read(ref ticks) is var read and >= 0 ? TimeSpan.FromTicks(read) : null;
}
