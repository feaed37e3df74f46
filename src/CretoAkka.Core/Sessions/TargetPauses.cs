namespace CretoAkka.Core.Sessions;

/// <summary>
/// Remembers how long the peer's target has recently taken for a confirmation. A marker that is known to wait for the
/// target gets twice that time. The session's timeout stays short, so a silent process is noticed as fast as before.
/// Not thread-safe.
/// </summary>
internal sealed class TargetPauses
{
    // As long as a target that confirms nothing may be stuck by default.
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    // The longest pauses of the current period and of the previous period.
    private TimeSpan _current;
    private TimeSpan _previous;
    private TimeSpan _periodEnds;

    /// <summary>Records how long a marker has waited for a confirmation, unless that was an outage.</summary>
    public void Record(TimeSpan pause, TimeSpan now)
    {
        Advance(now);
        if (pause < MaxTimeout)
            _current = Times.Max(_current, pause);
    }

    /// <summary>Returns how long a marker may wait for a confirmation.</summary>
    public TimeSpan TimeoutAt(TimeSpan now)
    {
        Advance(now);
        return Times.Min(2 * Times.Max(_current, _previous), MaxTimeout);
    }

    private void Advance(TimeSpan now)
    {
        if (now < _periodEnds)
            return;
        _previous = now < _periodEnds + Period ? _current : TimeSpan.Zero;
        (_current, _periodEnds) = (TimeSpan.Zero, now + Period);
    }
}
