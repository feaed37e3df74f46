namespace CretoAkka.Core.Links;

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

    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(30);

    // The recent waits for a confirmation that were long enough to matter.
    private readonly Queue<(TimeSpan Length, TimeSpan EndedAt)> _waits = [];
    private TimeSpan? _waitsSince;
    private TimeSpan? _busyAt;

    /// <summary>The timeout for the second longest recent wait, so that a single hang has no effect.</summary>
    public TimeSpan MinTimeout { get; private set; }

    /// <summary>Returns whether the peer has just reported that a new marker waits for its target.</summary>
    public bool IsBusy(TimeSpan now) => now - _busyAt < circuit.Timeout;

    /// <summary>Whether the target has confirmed a message since the circuit last opened.</summary>
    public bool HasConfirmed { get; private set; }

    /// <summary>Records that the circuit has opened, and whether that lets a reply pass the backlog.</summary>
    /// <remarks>
    /// The target may have been awaiting that reply. Such a wait must not lengthen the timeout, or the next reply would
    /// wait even longer.
    /// </remarks>
    public void OnTrip(bool releasesReply, TimeSpan roundTrip, TimeSpan now)
    {
        HasConfirmed = false;
        if (!releasesReply || !IsBusy(now))
            return;
        _waitsSince = null;
        circuit.Timeouts.LimitBy(roundTrip);
    }

    /// <summary>Records that the peer has reported a marker which waits for its target, for the first time.</summary>
    public void OnWaitingMarker(TimeSpan now) => (_waitsSince, _busyAt) = (_waitsSince ?? now, now);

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
        (_waitsSince, _busyAt, HasConfirmed, MinTimeout) = (null, null, false, TimeSpan.Zero);
    }

    private void Recompute() =>
        MinTimeout = Margin * _waits.Select(static wait => wait.Length).OrderDescending().ElementAtOrDefault(1);
}
