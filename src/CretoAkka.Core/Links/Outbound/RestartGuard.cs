namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Prevents a peer from avoiding failures by restarting, by forgetting its session or by contradicting itself. Not
/// thread-safe.
/// </summary>
internal sealed class RestartGuard<TPermit>(LinkCircuit<TPermit> circuit, MarkerPermits<TPermit> markers)
{
    private TimeSpan? _restartedAt;
    private TimeSpan? _forgotAt;

    /// <summary>Identifies the peer's latest process. Null if the peer has never answered.</summary>
    public long? Incarnation { get; private set; }

    /// <summary>
    /// Whether the peer has recently contradicted itself, forgotten its session or restarted repeatedly. Until such a
    /// peer acknowledges a marker again, its answers to pings do not count as successes. Each of these faults begins a
    /// new session with a ping. If the answer to that ping were a success, it would reset the count of consecutive
    /// failures after every fault.
    /// </summary>
    public bool IsDistrusted { get; private set; }

    public void OnSuccess() => IsDistrusted = false;

    public void OnContradiction(TimeSpan now)
    {
        markers.FailByLoss(now);
        IsDistrusted = true;
    }

    /// <summary>
    /// Counts a failure if the same process of the peer forgets a second session within the open timeout, and has
    /// acknowledged no marker in between.
    /// </summary>
    public void OnSessionForgotten(long incarnation, TimeSpan now)
    {
        if (incarnation != Incarnation)
            return;
        if (IsDistrusted && IsRecent(_forgotAt, now))
            markers.FailByLoss(now);
        _forgotAt = now;
        IsDistrusted = true;
    }

    /// <summary>
    /// Records which process of the peer has answered. A second restart within the open timeout counts as a failure,
    /// and does not cancel the probes in flight. Otherwise a peer could cancel every probe by claiming a new
    /// incarnation each time.
    /// </summary>
    /// <returns>Whether the peer has restarted.</returns>
    public bool DetectRestart(long incarnation, TimeSpan now)
    {
        var before = Incarnation;
        Incarnation = incarnation;
        if (before is null || before == incarnation)
            return false;
        IsDistrusted = IsRecent(_restartedAt, now);
        _restartedAt = now;
        circuit.Gate.Renew(isTrusted: !IsDistrusted, now);
        if (IsDistrusted)
            markers.FailByLoss(now);
        return true;
    }

    private bool IsRecent(TimeSpan? time, TimeSpan now) => now - time < circuit.OpenTimeout;
}
