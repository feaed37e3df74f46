namespace CretoAkka.Core.Links;

/// <summary>
/// Keeps a peer from escaping its failures by restarting, forgetting its session or contradicting itself. Not
/// thread-safe.
/// </summary>
internal sealed class RestartGuard<TPermit>(LinkCircuit<TPermit> circuit, HealthChecks<TPermit> checks)
{
    private TimeSpan? _restartedAt;
    private TimeSpan? _forgotAt;

    /// <summary>Identifies the peer's latest process; null if it has never answered.</summary>
    public long? Incarnation { get; private set; }

    /// <summary>
    /// Whether an answered ping is no success, until the peer acknowledges a marker again. Otherwise each new session
    /// would compensate for the last failure.
    /// </summary>
    public bool IsDistrusted { get; private set; }

    public void OnSuccess() => IsDistrusted = false;

    public void OnContradiction(TimeSpan now)
    {
        checks.FailByLoss(now);
        IsDistrusted = true;
    }

    /// <summary>
    /// Counts a failure if the same process forgets a second session within the open timeout, and has acknowledged no
    /// marker in between.
    /// </summary>
    public void OnSessionForgotten(long incarnation, TimeSpan now)
    {
        if (incarnation != Incarnation)
            return;
        if (IsDistrusted && IsRecent(_forgotAt, now))
            checks.FailByLoss(now);
        (_forgotAt, IsDistrusted) = (now, true);
    }

    /// <summary>
    /// Records which process has answered. A second restart within the open timeout is a failure, and the probes in
    /// flight still count. Otherwise a peer could escape all of them by naming another process each time.
    /// </summary>
    /// <returns>Whether the peer has restarted.</returns>
    public bool DetectRestart(long incarnation, TimeSpan now)
    {
        var before = Incarnation;
        Incarnation = incarnation;
        if (before is null || before == incarnation)
            return false;
        (IsDistrusted, _restartedAt) = (IsRecent(_restartedAt, now), now);
        circuit.Gate.Renew(isTrusted: !IsDistrusted, now);
        if (IsDistrusted)
            checks.FailByLoss(now);
        return true;
    }

    private bool IsRecent(TimeSpan? time, TimeSpan now) => now - time < circuit.OpenTimeout;
}
