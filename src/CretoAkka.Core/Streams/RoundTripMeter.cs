using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// Measures the round-trip time of a link, excluding the time that data spends queued in the link. Not thread-safe.
/// </summary>
/// <remarks>
/// If the window were sized from the latency under load, a larger window would lengthen the queue, which would enlarge
/// the window again without end. So the round trip is measured only by a marker that has almost no data ahead of it.
/// Under constant load no such marker occurs, so the sender periodically lets the link drain, as BBR does. This costs
/// at most one round trip in twenty.
/// </remarks>
internal sealed class RoundTripMeter
{
    private const int RoundTripsBetweenDrains = 20;
    private const int RoundTripsPerDrain = 4;
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _latestLatency;
    private TimeSpan _measuredAt;

    // The marker in flight that measures the round-trip time, or 0.
    private long _timedMarker;

    /// <summary>The round-trip time. Zero until the first marker is acknowledged.</summary>
    public TimeSpan Value { get; private set; }

    /// <summary>When to stop waiting for the link to drain. Null if the link is not being drained.</summary>
    public TimeSpan? DrainDeadline { get; private set; }

    /// <summary>
    /// Begins a pause in sending (a drain) if the last round-trip measurement is old, and returns whether the pause
    /// began. Call this method when a window is full.
    /// </summary>
    public bool TryBeginDrain(TimeSpan now)
    {
        if (DrainDeadline is not null || _timedMarker != 0 || Value == TimeSpan.Zero
            || now - _measuredAt < Times.Max(MinInterval, _latestLatency * RoundTripsBetweenDrains))
            return false;
        DrainDeadline = now + Times.Max(MinInterval, _latestLatency * RoundTripsPerDrain);
        return true;
    }

    public void EndDrain(TimeSpan now)
    {
        DrainDeadline = null;
        _measuredAt = now;
    }

    /// <summary>
    /// Chooses a marker to measure the round-trip time, unless a measurement is already running. Call it for a marker
    /// that has almost no data ahead of it.
    /// </summary>
    public void MeasureWith(long marker)
    {
        if (_timedMarker == 0)
            _timedMarker = marker;
    }

    public void OnSettled(in SettledMarker marker, TimeSpan now)
    {
        if (marker.Latency is { } latency)
        {
            _latestLatency = latency;
            if (marker.Number == _timedMarker || Value == TimeSpan.Zero)
                (Value, _measuredAt) = (latency, now);
            // A new minimum is often only jitter, and must not put off the measurement that finds a longer route.
            Value = Times.Max(Times.Min(Value, latency), TimeSpan.FromTicks(1));
        }
        if (marker.Number >= _timedMarker)
            _timedMarker = 0;
    }
}
