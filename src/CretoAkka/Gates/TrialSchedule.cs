namespace CretoAkka.Gates;

/// <summary>Decides which calls are the trials of <see cref="CheckDoubt"/>. Not thread-safe.</summary>
/// <remarks>The peer may really hang, so trials must take only a small part of a caller's time.</remarks>
internal sealed class TrialSchedule
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongWait = TimeSpan.FromMinutes(1);

    private TimeSpan? _dueAt;

    /// <summary>Schedules the first trial, unless one is scheduled.</summary>
    public void Start(TimeSpan now, bool atOnce) => _dueAt ??= atOnce ? now : now + Interval;

    public void Stop() => _dueAt = null;

    /// <summary>Returns whether a call that may wait for this long is the next trial.</summary>
    /// <remarks>A long call gets a trial only when it is overdue, so that shorter calls go first.</remarks>
    public bool TryBegin(TimeSpan maxWait, TimeSpan now)
    {
        if (_dueAt is not { } due || now < due || maxWait > LongWait + (now - due))
            return false;
        _dueAt = now + Interval + (3 * maxWait);
        return true;
    }
}
