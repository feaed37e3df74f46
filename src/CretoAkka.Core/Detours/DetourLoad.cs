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
    // One window of a detour. The size of the backlog says nothing, because each detour begins with one.
    private const long MaxGrowth = 128 * 1024;

    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private long _minBacklog;
    private TimeSpan _wait;
    private TimeSpan? _overloadedAt;

    /// <summary>Whether the backlog has grown during the present detour.</summary>
    public bool IsOverloaded { get; private set; }

    /// <summary>Records that the frames have changed their path.</summary>
    public void Begin(long backlog) => (_minBacklog, IsOverloaded) = (backlog, false);

    /// <summary>Records the bytes that wait now.</summary>
    public void Observe(long backlog)
    {
        _minBacklog = Math.Min(_minBacklog, backlog);
        IsOverloaded = backlog - _minBacklog > MaxGrowth;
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
