using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>
/// The recent outcomes of one closed circuit, in one sliding window for each rate that can open the circuit: failed
/// calls, slow calls and failed session markers. A window is null while its rule is off. Used under the gate's lock.
/// </summary>
internal sealed class FailureWindows(PeerSettings settings, FailureRateRule? sessionRule)
{
    // Created on first use: most peers have no session.
    private OutcomeWindow? _session;
    private long _markerInterval;

    /// <summary>The window of call outcomes, for the failure rate of calls. Null while that rule is off.</summary>
    public OutcomeWindow? Calls { get; private set; } = Create(settings.CallFailureRate);

    /// <summary>
    /// The window of successful calls, for the slow-call rule. A slow call counts as a failure in this window. Null
    /// while the rule is off.
    /// </summary>
    public OutcomeWindow? Slow { get; private set; } = Create(settings.SlowCalls?.Rate);

    /// <summary>
    /// The window of marker outcomes, for the failure rate of the session. A marker is a session message that the peer
    /// must acknowledge in time.
    /// </summary>
    public OutcomeWindow? Session
    {
        get
        {
            _session ??= Create(sessionRule);
            _session?.Spacing = new TimeSpan(Volatile.Read(ref _markerInterval));
            return _session;
        }
    }

    /// <summary>
    /// Sets the interval between markers. If markers are rare, <see cref="Session"/> is lengthened so that it can still
    /// hold the minimum number of outcomes that its rule requires. Needs no lock.
    /// </summary>
    public void MarkersEvery(TimeSpan interval) => Volatile.Write(ref _markerInterval, interval.Ticks);

    /// <summary>Adds successes of calls that were counted without the lock.</summary>
    public void Flush(long successes, TimeSpan now)
    {
        Calls?.Succeed(successes, now);
        Slow?.Succeed(successes, now);
    }

    /// <summary>Adds a success. <see cref="TripsBySlowCall"/> has added a slow one to <see cref="Slow"/>.</summary>
    public void Succeed(in OutcomeReport success, TimeSpan now)
    {
        (success.Source == OutcomeSource.Session ? Session : Calls)?.Succeed(1, now);
        if (success is { Source: OutcomeSource.Calls, IsSlow: false })
            Slow?.Succeed(1, now);
    }

    /// <summary>Returns the window in which a failure counts. Overdue calls count only when they end.</summary>
    public OutcomeWindow? OfFailure(in OutcomeReport failure) => failure switch
    {
        { OverdueCalls: > 0 } => null,
        { IsSlow: true } => Slow,
        { Source: OutcomeSource.Session } => Session,
        _ => Calls,
    };

    /// <summary>
    /// Checks whether one more slow call opens the circuit. A call that does not open the circuit is added to
    /// <see cref="Slow"/> here. A call that does is added later, when the gate records it as a failure.
    /// </summary>
    /// <returns>Whether the slow call opens the circuit.</returns>
    public bool TripsBySlowCall(CircuitMode mode, TimeSpan now)
    {
        if (Slow is null || mode == CircuitMode.Off)
            return false;
        if (mode != CircuitMode.ForcedClosed && Slow.WouldTrip(now))
            return true;
        Slow.Fail(now);
        return false;
    }

    /// <summary>Prepares the windows for a new generation of the circuit.</summary>
    /// <param name="keepOutcomes">
    /// Whether the windows keep their outcomes. True if only the peer's process or the epoch changed.
    /// </param>
    public void StartGeneration(bool keepOutcomes)
    {
        if (keepOutcomes)
            return;
        Calls?.Clear();
        Slow?.Clear();
        _session?.Clear();
    }

    /// <summary>Empties the windows whose rule has changed.</summary>
    public void ApplySettings(PeerSettings before, PeerSettings after)
    {
        if (after.CallFailureRate != before.CallFailureRate)
            Calls = Create(after.CallFailureRate);
        if (after.SlowCalls != before.SlowCalls)
            Slow = Create(after.SlowCalls?.Rate);
    }

    private static OutcomeWindow? Create(FailureRateRule? rule) => rule is null ? null : new(rule);
}
