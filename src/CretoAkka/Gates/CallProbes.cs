using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>
/// The calls that probe one half-open circuit: whether another may start, and when the running ones end. Used under the
/// gate's lock.
/// </summary>
/// <param name="interval">The time between two calls that are admitted as a last resort.</param>
internal sealed class CallProbes(TimeSpan interval)
{
    private readonly List<TimeSpan> _deadlines = [];
    private TimeSpan? _lastStart;

    /// <summary>The earliest deadline of a running probe; null: none runs.</summary>
    public TimeSpan? EarliestDeadline => _deadlines.Count > 0 ? _deadlines.Min() : null;

    /// <summary>Whether a call may ask a half-open circuit for a permit.</summary>
    /// <remarks>
    /// If health checks opened the circuit, only checks probe it: a check fails fast, where a call would wait for its
    /// long timeout. A last-resort call is allowed anyway, because without a quorum a refusal does not help the
    /// protocol.
    /// </remarks>
    public bool Allows(Circuit circuit, bool isChecked, TimeSpan now) => circuit.Cause == TransitionCause.LastResort
        ? circuit.ProbesSucceeded > 0 || !(now - _lastStart < interval)
        : !(isChecked && circuit.OpenedBy == OutcomeSource.Session);

    /// <summary>Adds a probe that starts now.</summary>
    public void Add(TimeSpan now, TimeSpan timeout)
    {
        _lastStart = now;
        _deadlines.Add(NodeClock.SaturatingAdd(now, timeout)); // The same deadline as in the call's slot.
    }

    /// <summary>Removes a probe that has ended.</summary>
    public void Remove(TimeSpan deadline) => _deadlines.Remove(deadline);
}
