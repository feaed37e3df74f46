using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates.CallRules;

/// <summary>
/// Tracks the calls that probe one half-open circuit. Decides whether another call may start, and keeps the deadlines
/// of the running calls. The gate uses it under its lock. The methods that others call take that lock themselves.
/// </summary>
/// <remarks>
/// A call that may wait longer than the base timeout does not keep shorter ones from probing. Of those whose timeout is
/// finite, only half-open-max-calls may be unanswered in each base timeout, so many polls can delay the others.
/// </remarks>
/// <param name="halfOpen">The circuit when its first probe came.</param>
/// <param name="interval">The minimum time between two calls that probe before the open period is over.</param>
/// <param name="gateLock">The lock of the gate.</param>
internal sealed class CallProbes(Circuit halfOpen, TimeSpan interval, Lock gateLock)
{
    private readonly List<TimeSpan> _deadlines = [];
    private readonly List<TimeSpan> _longStarts = [];
    private TimeSpan? _lastStart;
    private bool _hasPermit;

    // The number of running probes for which no message has been claimed.
    private int _unclaimed;

    /// <summary>Returns the earliest deadline of a probe that runs in this circuit. Null if none does.</summary>
    public TimeSpan? EarliestDeadline(Circuit circuit)
    {
        lock (gateLock)
            return circuit.Generation == halfOpen.Generation && _deadlines.Count > 0 ? _deadlines.Min() : null;
    }

    /// <summary>Whether a call may ask a half-open circuit for a permit.</summary>
    public bool Allows(Circuit circuit, TimeSpan now) =>
        circuit is not { Cause: TransitionCause.LastResort or TransitionCause.EarlyProbe, ProbesSucceeded: 0 }
        || _lastStart is null
        || now - _lastStart >= interval;

    /// <summary>Adds a probe that starts now.</summary>
    public void Add(TimeSpan now, TimeSpan timeout)
    {
        _lastStart = now;
        _unclaimed = _unclaimed + 1;
        _deadlines.Add(NodeClock.SaturatingAdd(now, timeout)); // Must equal the deadline later passed to Remove.
    }

    /// <summary>
    /// Adds a call that has no permit because its timeout is long, unless too many are running. It counts only for a
    /// while, because it may be a long poll.
    /// </summary>
    public bool TryAddLong((TimeSpan Start, TimeSpan CountsFor) call, int max)
    {
        _longStarts.RemoveAll(start => call.Start - start >= call.CountsFor);
        if (_longStarts.Count >= max)
            return false;
        _longStarts.Add(call.Start);
        return true;
    }

    /// <summary>Removes a call that <see cref="TryAddLong"/> has added.</summary>
    public void RemoveLong(TimeSpan start) => _longStarts.Remove(start);

    /// <summary>Records that a probe is a permit, which may be used in any flow.</summary>
    public void MarkPermit()
    {
        lock (gateLock)
            _hasPermit = true;
    }

    /// <summary>
    /// Returns whether to treat a message as a running probe's own. A probe whose messages carry no mark gets the first
    /// message that may be its own.
    /// </summary>
    /// <param name="isOfProbe">The result of <see cref="ProbeFlow.IsOfProbe"/> for the message.</param>
    public bool TryClaimMessage(bool? isOfProbe)
    {
        lock (gateLock)
        {
            if (_unclaimed == 0 || (isOfProbe is false && !_hasPermit))
                return isOfProbe is true;
            _unclaimed--;
            return true;
        }
    }

    /// <summary>Removes a probe that has ended.</summary>
    public void Remove(TimeSpan deadline)
    {
        _deadlines.Remove(deadline);
        _unclaimed = Math.Min(_unclaimed, _deadlines.Count);
        _hasPermit &= _deadlines.Count > 0;
    }
}
