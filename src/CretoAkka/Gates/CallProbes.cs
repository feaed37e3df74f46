using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>
/// Tracks the calls that probe one half-open circuit. Decides whether another call may start, and keeps the deadlines
/// of the running calls. Used under the gate's lock.
/// </summary>
/// <param name="interval">
/// The minimum time between two last-resort calls. A last-resort call is admitted only because this node has no quorum
/// without the peer.
/// </param>
internal sealed class CallProbes(TimeSpan interval)
{
    private readonly List<TimeSpan> _deadlines = [];
    private TimeSpan? _lastStart;
    private bool _expectsMessage;

    /// <summary>The earliest deadline of a running probe. Null if no probe is running.</summary>
    public TimeSpan? EarliestDeadline => _deadlines.Count > 0 ? _deadlines.Min() : null;

    /// <summary>Whether a call may ask a half-open circuit for a permit.</summary>
    /// <remarks>
    /// If failed health checks opened the circuit, calls may not probe it. Further health checks do the probing,
    /// because a check fails fast while a call would wait for its long timeout. Last-resort calls are the exception,
    /// because this node has no quorum without the peer. Until a probe succeeds, at most one such call starts per
    /// interval.
    /// </remarks>
    public bool Allows(Circuit circuit, bool isChecked, TimeSpan now) => circuit.Cause == TransitionCause.LastResort
        ? circuit.ProbesSucceeded > 0 || !(now - _lastStart < interval)
        : !(isChecked && circuit.OpenedBy == OutcomeSource.Session);

    /// <summary>Adds a probe that starts now.</summary>
    public void Add(TimeSpan now, TimeSpan timeout)
    {
        (_lastStart, _expectsMessage) = (now, true);
        _deadlines.Add(NodeClock.SaturatingAdd(now, timeout)); // Must equal the deadline later passed to Remove.
    }

    /// <summary>Returns true once for the latest probe, while any probe runs.</summary>
    public bool TryClaimMessage()
    {
        var isClaimed = _expectsMessage && _deadlines.Count > 0;
        _expectsMessage = false;
        return isClaimed;
    }

    /// <summary>Removes a probe that has ended.</summary>
    public void Remove(TimeSpan deadline) => _deadlines.Remove(deadline);
}
