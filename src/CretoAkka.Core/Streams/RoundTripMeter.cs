using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>Measures the round trip of a link without the time that data waits in it. Not thread-safe.</summary>
/// <remarks>
/// A window that followed the latency under load would lengthen the link's queue, and so itself, without end. Only a
/// marker that leaves behind almost no data measures the round trip. Under constant load there is none, so the sender
/// drains the link now and then, as BBR does. That costs one round trip in twenty or less.
/// </remarks>
internal sealed class RoundTripMeter
{
    private const int RoundTripsBetweenDrains = 20;
    private const int RoundTripsPerDrain = 4;
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _latestLatency;
    private TimeSpan _measuredAt;

    // The marker that measures the round trip; 0 if none is in flight.
    private long _timedMarker;

    /// <summary>The round trip; zero before the first marker is acknowledged.</summary>
    public TimeSpan Value { get; private set; }

    /// <summary>When to stop waiting for the link to drain; null if it is not being drained.</summary>
    public TimeSpan? DrainDeadline { get; private set; }

    /// <summary>Begins to drain the link if the last measurement is old. Call it when a window is full.</summary>
    public bool TryBeginDrain(TimeSpan now)
    {
        if (DrainDeadline is not null || _timedMarker != 0 || Value == TimeSpan.Zero
            || now - _measuredAt < Times.Max(MinInterval, _latestLatency * RoundTripsBetweenDrains))
            return false;
        DrainDeadline = now + Times.Max(MinInterval, _latestLatency * RoundTripsPerDrain);
        return true;
    }

    public void EndDrain(TimeSpan now) => (DrainDeadline, _measuredAt) = (null, now);

    /// <summary>Records that a marker leaves behind almost no data.</summary>
    public void Time(long marker)
    {
        if (_timedMarker == 0)
            _timedMarker = marker;
    }

    public void OnSettled(in SettledMarker marker, TimeSpan now)
    {
        if (marker.Latency is { } latency)
        {
            _latestLatency = latency;
            if (marker.Number == _timedMarker || latency < Value || Value == TimeSpan.Zero)
                (Value, _measuredAt) = (Times.Max(latency, TimeSpan.FromTicks(1)), now);
        }
        if (marker.Number >= _timedMarker)
            _timedMarker = 0;
    }
}
