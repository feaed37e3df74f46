using CretoAkka.Calls;
using CretoAkka.Core;

namespace CretoAkka.Gates;

/// <summary>Decides which calls are the trials of <see cref="CheckDoubt"/>. Not thread-safe.</summary>
/// <remarks>The peer may really hang, so trials must take only a small part of a caller's time.</remarks>
internal sealed class TrialSchedule
{
    private const int MaxQuickFailures = 5;

    private static readonly TimeSpan QuickFailure = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongWait = TimeSpan.FromMinutes(1);

    private TimeSpan? _dueAt;
    private TimeSpan? _beganAt;
    private int _quickFailures;

    /// <summary>Schedules the first trial, unless one is scheduled.</summary>
    public void Start(TimeSpan now, bool atOnce) => _dueAt ??= atOnce ? now : now + Interval;

    public void Stop() => (_dueAt, _beganAt, _quickFailures) = (null, null, 0);

    /// <summary>Returns whether a call that may wait for this long is the next trial.</summary>
    /// <remarks>A long call gets a trial only when it is overdue, so that shorter calls go first.</remarks>
    public bool TryBegin(TimeSpan maxWait, TimeSpan now)
    {
        if (_dueAt is not { } due || now < due || maxWait > LongWait + (now - due))
            return false;
        (_beganAt, _dueAt) = (now, now + PauseAfter(maxWait));
        return true;
    }

    /// <summary>Records the end of a call. If it was the latest trial, its duration decides about the next.</summary>
    /// <remarks>
    /// A trial that ends quickly without success costs little, so a few more follow at once. Otherwise a request that
    /// always fails could take every trial of a periodic job.
    /// </remarks>
    public void OnCallEnded(Outcome outcome, TimeSpan began, TimeSpan now)
    {
        if (began != _beganAt)
            return;
        var isQuickFailure = outcome != Outcome.Success && now - began < QuickFailure;
        _quickFailures = isQuickFailure ? (_quickFailures + 1) % MaxQuickFailures : 0;
        (_beganAt, _dueAt) = (null, _quickFailures > 0 ? now : began + PauseAfter(now - began));
    }

    private static TimeSpan PauseAfter(TimeSpan duration) => Interval + (3 * Times.Max(duration, TimeSpan.Zero));
}
