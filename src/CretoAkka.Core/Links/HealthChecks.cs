using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>Takes a permit for each marker, and reports the marker's outcome to the circuit. Not thread-safe.</summary>
internal sealed class HealthChecks<TPermit>(LinkCircuit<TPermit> circuit)
{
    private readonly Dictionary<long, TPermit> _permits = [];
    private TimeSpan _notBefore;

    // Whether the next marker must leave at once, because there is a new connection.
    private bool _isUrgent;

    // When to check the peer because other members report it; null: they do not. The second time limits how often
    // reports cause a check. An earlier report takes effect at that time.
    private TimeSpan? _reportedCheck;
    private TimeSpan _nextReportedCheck;

    /// <summary>Whether the circuit had no permit for the last marker.</summary>
    public bool LacksPermit { get; private set; }

    private ICircuitDoor<TPermit> Gate => circuit.Gate;

    /// <summary>Returns when the next marker must leave.</summary>
    /// <param name="scheduled">When it is due by the schedule of the session.</param>
    public TimeSpan DueAt(TimeSpan scheduled) => circuit.State == CircuitState.HalfOpen || _isUrgent
        ? _notBefore
        : Times.Min(_reportedCheck ?? TimeSpan.MaxValue, Times.Max(_notBefore, scheduled));

    /// <summary>Takes the permit for a marker, if one is due and the circuit admits it.</summary>
    public bool TryAdmit(TimeSpan scheduled, TimeSpan now, [MaybeNullWhen(false)] out TPermit permit)
    {
        permit = default;
        if (now < DueAt(scheduled))
            return false;
        if (_reportedCheck <= now)
            _nextReportedCheck = now + circuit.Policy.ProbeInterval;
        (_isUrgent, _reportedCheck) = (false, null);
        Gate.MarkersEvery(circuit.MarkerInterval);
        LacksPermit = !Gate.TryAdmit(now, circuit.Timeout, out permit);
        _notBefore = LacksPermit || circuit.State == CircuitState.HalfOpen
            ? now + circuit.MarkerInterval
            : TimeSpan.Zero;
        return !LacksPermit;
    }

    public void Add(long marker, TPermit permit) => _permits[marker] = permit;

    /// <summary>Drops the permits of the previous generation. A late ack still gives a latency sample.</summary>
    public void StartGeneration()
    {
        _permits.Clear();
        (_notBefore, _reportedCheck) = (TimeSpan.Zero, null);
    }

    /// <summary>Lets the next marker leave as soon as it is scheduled.</summary>
    public void AllowAtOnce() => _notBefore = TimeSpan.Zero;

    /// <summary>Does the same, or lets it leave at once.</summary>
    public void Reset(bool isUrgent) => (_notBefore, _isUrgent) = (TimeSpan.Zero, isUrgent);

    /// <summary>
    /// Brings the next marker forward because other members report the peer, unless one is in flight.
    /// </summary>
    public void OnReportedFailure(TimeSpan now)
    {
        if (_permits.Count == 0)
            _reportedCheck ??= Times.Max(now, _nextReportedCheck);
    }

    /// <summary>Reports an acknowledged marker.</summary>
    /// <returns>Whether it counted as a success.</returns>
    public bool Settle(in SettledMarker marker, bool isTargetStuck, TimeSpan now)
    {
        if (!_permits.Remove(marker.Number, out var permit))
        {
            Gate.Late(marker.Latency, now);
            return false;
        }
        if (isTargetStuck)
            Gate.FailByStuckTarget(permit, marker.Latency, now);
        else if (marker.Outcome == MarkerOutcome.Success)
            Gate.Succeed(permit, marker.Latency, now);
        else
            Gate.FailByLoss(permit, marker.Latency, now);
        return marker.Outcome == MarkerOutcome.Success && !isTargetStuck;
    }

    /// <summary>Reports markers whose deadline has passed as failures.</summary>
    public void Fail(IReadOnlyList<ExpiredMarker> expired, TimeSpan now)
    {
        for (var i = 0; i < expired.Count; i++)
        {
            if (_permits.Remove(expired[i].Number, out var permit))
                Gate.FailBySilence(permit, expired[i].Deadline - expired[i].SentAt, now);
        }
    }

    /// <summary>Reports one failure. If no permit is left, this uses the permit of a marker in flight.</summary>
    public void FailByLoss(TimeSpan now)
    {
        if (Gate.TryAdmit(now, circuit.Timeout, out var permit))
            Gate.FailByLoss(permit, null, now);
        else if (_permits.Count > 0)
        {
            var (number, marked) = _permits.First();
            _permits.Remove(number);
            Gate.FailByLoss(marked, null, now);
        }
    }

    /// <summary>Returns the permits of all markers without an outcome.</summary>
    public void Void(TimeSpan now)
    {
        foreach (var (_, permit) in _permits)
            Gate.Ignore(permit, now);
        _permits.Clear();
    }
}
