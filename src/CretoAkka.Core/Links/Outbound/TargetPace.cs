namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Learns how long the peer's target takes to confirm a message, so that a slow target is not mistaken for a flapping
/// peer. Not thread-safe.
/// </summary>
/// <remarks>
/// The adaptive timeout cannot learn this. If each message trips the circuit, each recovery discards the samples.
/// </remarks>
internal sealed class TargetPace(LinkCircuit circuit)
{
    // Only markers show a wait, so it can be a little longer than it seems.
    private const double Margin = 1.25;

    // In shortest timeouts. A slightly longer wait can open the circuit.
    private const double SlowTimeouts = 1.5;

    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(30);

    // The recent waits for a confirmation that were long enough to matter.
    private readonly Queue<(TimeSpan Length, TimeSpan EndedAt)> _waits = [];
    private TimeSpan? _waitsSince;
    private TimeSpan? _busyAt;

    // The second longest recent wait, so that a single hang has no effect.
    private TimeSpan _usualWait;

    /// <summary>The timeout that the target needs.</summary>
    public TimeSpan MinTimeout => Margin * _usualWait;

    /// <summary>Returns whether the peer has just reported that a new marker waits for its target.</summary>
    public bool IsBusy(TimeSpan now) => now - _busyAt < circuit.Timeout;

    /// <summary>Whether the target has confirmed a message since the circuit last opened.</summary>
    public bool HasConfirmed { get; private set; }

    /// <summary>Whether the target keeps a confirmation waiting for long, now or regularly.</summary>
    public bool IsSlow => Times.Max(_usualWait, (_busyAt - _waitsSince).GetValueOrDefault())
        >= SlowTimeouts * circuit.Policy.Session.MinTimeout;

    /// <summary>Records that the circuit has opened.</summary>
    public void OnTrip() => HasConfirmed = false;

    /// <summary>Records that the peer has reported a marker which waits for its target, for the first time.</summary>
    public void OnWaitingMarker(TimeSpan now)
    {
        _waitsSince ??= now;
        _busyAt = now;
    }

    /// <summary>Records whether an acknowledgement shows a confirmation, and whether a marker still waits.</summary>
    public void OnAck(bool hasConfirmed, bool isWaiting, TimeSpan now)
    {
        if (isWaiting && !hasConfirmed)
            return;
        // The time after the last report does not count, because the link may have been down.
        if (hasConfirmed && _busyAt - _waitsSince is { } wait && wait > circuit.Policy.Session.MinTimeout / 2)
        {
            _waits.Enqueue((wait, now));
            Recompute();
        }
        while (_waits.TryPeek(out var oldest) && now - oldest.EndedAt > Retention)
        {
            _waits.Dequeue();
            Recompute();
        }
        HasConfirmed |= hasConfirmed;
        _waitsSince = isWaiting ? now : null;
    }

    public void Clear()
    {
        _waits.Clear();
        _waitsSince = null;
        _busyAt = null;
        HasConfirmed = false;
        _usualWait = TimeSpan.Zero;
    }

    private void Recompute() =>
        _usualWait = _waits.Select(static wait => wait.Length).OrderDescending().ElementAtOrDefault(1);
}
