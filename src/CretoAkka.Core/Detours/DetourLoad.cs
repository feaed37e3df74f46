namespace CretoAkka.Core.Detours;

/// <summary>
/// Notices that a detour carries less than the application sends, and then makes the next detour wait. Not thread-safe.
/// </summary>
/// <remarks>
/// A direct link that stalls for moments may carry more than a detour. Without the wait, the frames would change paths
/// at each stall, and each change sends them again and shrinks the window.
/// </remarks>
internal sealed class DetourLoad
{
    // With this weight, a detour falls behind if messages wait for more than about two fifths of the time. Bursts that
    // the detour can carry wait less than that.
    private const double IdleWeight = 0.75;

    // Messages pile up before each switch, and the detour gets this long to send them. The rule uses time and not
    // bytes, because a sender that waits for room keeps its backlog small.
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    // The time with a backlog, less the weighted time without one.
    private TimeSpan _behind;
    private TimeSpan _observedAt;
    private bool _hasBacklog;
    private TimeSpan? _backlogAt;
    private TimeSpan _wait;
    private TimeSpan? _overloadedAt;

    /// <summary>Whether the present detour has had a backlog for too long.</summary>
    public bool IsOverloaded => _behind >= CatchUp;

    /// <summary>Returns whether a message has lately had to wait, so that the detour slows the application.</summary>
    public bool IsBusy(TimeSpan now) => now - _backlogAt < CatchUp;

    /// <summary>Records that a detour begins. Soon after an overload, it gets no time to catch up.</summary>
    public void Begin(TimeSpan now)
    {
        _behind = WaitAt(now) > TimeSpan.Zero ? CatchUp : TimeSpan.Zero;
        _observedAt = now;
    }

    /// <summary>Records whether anything still waits, after the link has sent what it may.</summary>
    public void Observe(bool hasBacklog, TimeSpan now)
    {
        var change = _hasBacklog ? now - _observedAt : IdleWeight * (_observedAt - now);
        _behind = Times.Min(Times.Max(_behind + change, TimeSpan.Zero), 2 * CatchUp);
        _observedAt = now;
        _hasBacklog = hasBacklog;
        if (hasBacklog)
            _backlogAt = now;
    }

    /// <summary>Records that the frames are back on the direct link.</summary>
    public void End(TimeSpan now)
    {
        if (IsOverloaded)
            (_wait, _overloadedAt) = (Times.Min(Times.Max(2 * WaitAt(now), FirstWait), MaxWait), now);
    }

    /// <summary>Returns how much longer than usual the direct link must be silent before a detour begins.</summary>
    public TimeSpan WaitAt(TimeSpan now) => now - _overloadedAt < Memory ? _wait : TimeSpan.Zero;
}
