namespace CretoAkka.Channels;

/// <summary>Decides how long <c>SendAsync</c> calls wait for a target that is reported as stuck.</summary>
internal sealed class StuckTargetWait
{
    // The report of a stuck target may be out of date, so a call waits for the next one. Calls that follow a refusal do
    // not wait, or a stuck target would slow down every call.
    private static readonly TimeSpan WaitForReport = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RefusalHolds = TimeSpan.FromSeconds(10);

    // The circuit opens one round trip after that report, unless its mode or the isolation budget keeps it closed.
    private static readonly TimeSpan WaitForTrip = TimeSpan.FromSeconds(2);

    private TimeSpan? _refusedAt;
    private TimeSpan _nextScan;
    private TimeSpan? _tripExpectedBy;

    /// <summary>Records that a new call waits.</summary>
    public void OnCall(TimeSpan now)
    {
        if (IsRefusing(now))
            _nextScan = now;
    }

    /// <summary>Returns whether to look for calls to refuse now. Each such scan visits all calls that wait.</summary>
    public bool TryBeginScan(bool isCircuitClosed, TimeSpan now)
    {
        if (now < _nextScan)
            return false;
        if (!isCircuitClosed || _tripExpectedBy is null)
            _tripExpectedBy = now + WaitForTrip;
        _nextScan = now + WaitingSenders.Interval;
        return true;
    }

    /// <summary>Returns whether a closed circuit is about to open, so that a stand-in may take over.</summary>
    public bool ExpectsTrip(TimeSpan now) => now < _tripExpectedBy;

    /// <summary>Returns whether a call has waited long enough.</summary>
    public bool IsOver(TimeSpan waitingSince, TimeSpan now) => IsRefusing(now) || now - waitingSince >= WaitForReport;

    public void OnRefused(TimeSpan now) => _refusedAt = now;

    /// <summary>Records that the target is not stuck.</summary>
    public void OnTargetWorks() => _tripExpectedBy = null;

    private bool IsRefusing(TimeSpan now) => now - _refusedAt < RefusalHolds;
}
