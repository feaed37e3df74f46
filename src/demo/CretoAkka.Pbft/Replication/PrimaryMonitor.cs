using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.ViewChanges;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Decides when to complain about the primary: when a request is not executed in time, or earlier on advice. This also
/// replaces a primary that is slow but not silent, a fault that no circuit breaker can fix.
/// </summary>
internal sealed class PrimaryMonitor(Replica replica)
{
    private readonly ViewTimer _timer = new(replica.Settings.ViewTimeout);

    // The request that the view timer is running for: the oldest pending request.
    private SignedMessage? _awaited;

    // The view whose primary is suspected by advice from outside the protocol; null if there is none.
    private long? _suspectedView;

    // The number of complaints on advice since a request was last executed. At most f consecutive primaries can be
    // faulty, so after f such complaints only the timer counts. Wrong advice therefore cannot block progress.
    private int _complaintsOnAdvice;

    public TimeSpan Timeout => _timer.Timeout;

    // Advice only shortens a running timer. It causes no complaint unless we are waiting for the primary.
    private bool IsAdvisedToLeave =>
        _timer.IsRunning && _suspectedView == replica.View && _complaintsOnAdvice < replica.Group.MaxFaulty;

    public void OnAdvice(ReplicaInput.PrimarySuspected advice, TimeSpan now)
    {
        if (advice.IsSuspected)
            _suspectedView = advice.View;
        else if (_suspectedView == advice.View)
            _suspectedView = null;
        OnTimer(now);
    }

    public void OnTimer(TimeSpan now)
    {
        var hasExpired = _timer.HasExpired(now);
        if (replica.Mode != ReplicaMode.Voting || replica.Views.HasComplained || !(hasExpired || IsAdvisedToLeave))
            return;
        // A correct replica is ahead of us, so we are lagging and the primary is not at fault.
        if (replica.InView && replica.ExecutedElsewhere > replica.Executed)
        {
            if (hasExpired)
                _timer.Start(now);
            return;
        }
        _complaintsOnAdvice += hasExpired ? 0 : 1;
        replica.Views.Complain();
    }

    // Within a view, a backup times one request at a time, each with the full timeout. During a view change, the timer
    // starts only once a quorum has moved to this view or beyond. The view cannot start before then, and a lone replica
    // would run ahead of the others.
    public void UpdateTimer(TimeSpan now)
    {
        var awaited = replica.InView && !replica.IsPrimary ? replica.Requests.Pending.Oldest : null;
        if (replica.InView && awaited is null)
            _timer.Stop();
        else if (replica.InView && !awaited!.Equals(_awaited))
            _timer.Start(now);
        else if (!replica.InView && !_timer.IsRunning && replica.Views.HasQuorumFor(replica.View))
            _timer.Start(now);
        _awaited = awaited;
    }

    // Progress also counts in a view that this replica missed or left. Otherwise its timeout would keep doubling while
    // the others reset theirs, and a later view change that needs its vote would wait for minutes.
    public void NoteProgressIn(long view)
    {
        var before = _timer.Timeout;
        _timer.Reset(viewsSince: Math.Max(0, replica.View - view));
        if (replica.InView && view == replica.View)
            _complaintsOnAdvice = 0;
        else if (_timer.Timeout < before)
            StopTimer(); // UpdateTimer starts it again, with the shorter time.
    }

    public void DoubleTimeout() => _timer.Double();

    public void StopTimer()
    {
        _awaited = null;
        _timer.Stop();
    }
}
