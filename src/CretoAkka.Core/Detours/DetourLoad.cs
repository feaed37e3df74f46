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
    // One window of a detour.
    private const long MaxBacklog = 128 * 1024;

    // Each detour begins with the backlog of the silence before it, and gets this long to work that off. Growth would
    // be a poor sign, because a sender that waits for room keeps the backlog level.
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private TimeSpan _caughtUpAt;
    private bool _hasBacklog;
    private TimeSpan _wait;
    private TimeSpan? _overloadedAt;

    /// <summary>Records that a detour begins.</summary>
    public void Begin(TimeSpan now) => _caughtUpAt = now;

    /// <summary>Records the bytes that wait now.</summary>
    public void Observe(long backlog, TimeSpan now)
    {
        if (!_hasBacklog)
            _caughtUpAt = now;
        _hasBacklog = backlog > MaxBacklog;
    }

    /// <summary>Returns whether the present detour has had a backlog for too long.</summary>
    public bool IsOverloaded(TimeSpan now) => _hasBacklog && now - _caughtUpAt >= CatchUp;

    /// <summary>Records that the frames are back on the direct link.</summary>
    public void End(TimeSpan now)
    {
        if (IsOverloaded(now))
            (_wait, _overloadedAt) = (Times.Min(Times.Max(2 * WaitAt(now), FirstWait), MaxWait), now);
    }

    /// <summary>Returns how much longer than usual the direct link must be silent before a detour begins.</summary>
    public TimeSpan WaitAt(TimeSpan now) => now - _overloadedAt < Memory ? _wait : TimeSpan.Zero;
}
