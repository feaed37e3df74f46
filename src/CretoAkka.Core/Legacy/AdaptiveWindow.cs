namespace CretoAkka.Core.Sessions;

/// <summary>
/// Sizes the send window, the number of bytes that may be unacknowledged. The window is as large as the amount that the
/// peer acknowledged in the last period. This keeps a fast link full, and keeps little data queued in a slow link or
/// for a peer that hangs. Mutable and not thread-safe.
/// </summary>
/// <remarks>
/// A period lasts 100 ms, or two round trips if that is longer. If the window is the only bottleneck, the peer
/// acknowledges at least two windows in each period, so the window grows.
/// </remarks>
internal struct AdaptiveWindow
{
    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(100);

    private TimeSpan _roundTrip;
    private TimeSpan _periodStart;
    private long _acknowledged;
    private long _acknowledgedBefore;

    // The marker in flight that measures the round-trip time, or 0. It was chosen because few bytes were in flight
    // ahead of it.
    private long _timedMarker;

    /// <summary>Returns the size of the window, within the bounds of a policy.</summary>
    public readonly int Bytes(SessionPolicy policy) => (int)Math.Max(
        policy.WindowBytes, Math.Min(policy.WindowMaxBytes, Math.Max(_acknowledged, _acknowledgedBefore)));

    /// <summary>Records that a marker is sent while <paramref name="outstanding"/> bytes are unacknowledged.</summary>
    public void Marked(long marker, int outstanding, SessionPolicy policy)
    {
        if (_timedMarker == 0 && outstanding <= policy.WindowBytes / 4)
            _timedMarker = marker;
    }

    /// <summary>Updates the round-trip time from an acknowledged marker.</summary>
    public void Measured(in SettledMarker marker)
    {
        // Latencies that include the session's own queueing delay are ignored. They would lengthen the period, which
        // would enlarge the window, which would lengthen the queue further.
        if (marker is { Outcome: not MarkerOutcome.Late, Latency: { } latency }
            && (marker.Number == _timedMarker || latency < _roundTrip))
            _roundTrip = latency;
        if (marker.Number >= _timedMarker)
            _timedMarker = 0;
    }

    /// <summary>Records newly acknowledged bytes. The count may be zero.</summary>
    public void Acknowledged(int bytes, TimeSpan now)
    {
        _acknowledged += bytes;
        var period = Math.Max(MinPeriod.Ticks, 2 * _roundTrip.Ticks);
        var elapsed = (now - _periodStart).Ticks;
        if (elapsed < period)
            return;
        _acknowledgedBefore = (long)((double)_acknowledged * period / elapsed);
        (_periodStart, _acknowledged) = (now, 0);
    }
}
