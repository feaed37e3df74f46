using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Gets a permit from the circuit for each marker, and reports the marker's outcome to the circuit. A marker is a
/// numbered probe in a frame, which the peer must acknowledge in time. Not thread-safe.
/// </summary>
internal sealed class MarkerPermits<TPermit>(LinkCircuit<TPermit> circuit)
{
    private readonly Dictionary<long, TPermit> _permits = [];
    private TimeSpan _notBefore;

    // The oldest unanswered probe of this half-open period that a local pause has voided.
    private long? _excused;

    // Whether the next marker must be sent at once, because there is a new connection.
    private bool _isUrgent;

    // When other members report that the peer has failed, an extra marker checks the peer. _reportedCheck is when that
    // marker is due, or null if no report is pending. _nextReportedCheck is the earliest time for the next extra
    // marker, which limits them to one per probe interval.
    private TimeSpan? _reportedCheck;
    private TimeSpan _nextReportedCheck;

    /// <summary>Whether the circuit refused the permit for the last marker that was due.</summary>
    public bool LacksPermit { get; private set; }

    private ILinkGate<TPermit> Gate => circuit.Gate;

    /// <summary>Returns the time at which the next marker must be sent.</summary>
    /// <param name="scheduled">The time at which the session's schedule asks for the next marker.</param>
    public TimeSpan DueAt(TimeSpan scheduled) => circuit.State == CircuitState.HalfOpen || _isUrgent
        ? _notBefore
        : Times.Min(_reportedCheck ?? TimeSpan.MaxValue, Times.Max(_notBefore, scheduled));

    /// <summary>
    /// Gets a permit for a marker. Returns false if no marker is due or the circuit refuses the permit.
    /// </summary>
    public bool TryAdmit(TimeSpan scheduled, TimeSpan now, [MaybeNullWhen(false)] out TPermit permit)
    {
        permit = default;
        if (now < DueAt(scheduled))
            return false;
        if (_reportedCheck <= now)
            _nextReportedCheck = now + circuit.Policy.ProbeInterval;
        _isUrgent = false;
        _reportedCheck = null;
        Gate.MarkersEvery(circuit.MarkerInterval);
        LacksPermit = !Gate.TryAdmit(now, circuit.Timeout, out permit);
        _notBefore = LacksPermit || circuit.State == CircuitState.HalfOpen
            ? now + circuit.MarkerInterval
            : TimeSpan.Zero;
        return !LacksPermit;
    }

    /// <summary>Adds a marker's permit, and gives back that of the marker which the log has forgotten.</summary>
    public void Add(long marker, TPermit permit, TimeSpan now)
    {
        _permits[marker] = permit;
        if (_permits.Remove(marker - PendingMarkers.MaxWaiting, out var forgotten))
            Gate.Ignore(forgotten, now);
    }

    /// <summary>
    /// Drops the permits of the markers in flight, because the circuit has changed its state. Acknowledgements of those
    /// markers then give only latency samples.
    /// </summary>
    public void StartGeneration()
    {
        _permits.Clear();
        _excused = null;
        _notBefore = TimeSpan.Zero;
        _reportedCheck = null;
    }

    /// <summary>
    /// Removes the minimum delay before the next marker, so that only the session's schedule applies.
    /// </summary>
    public void AllowAtOnce() => _notBefore = TimeSpan.Zero;

    /// <summary>
    /// Removes the minimum delay before the next marker. If <paramref name="isUrgent"/> is true, the marker is due at
    /// once, regardless of the session's schedule.
    /// </summary>
    public void Reset(bool isUrgent)
    {
        _notBefore = TimeSpan.Zero;
        _isUrgent = isUrgent;
    }

    /// <summary>
    /// Schedules an extra marker because other members report that the peer has failed. Does nothing if a marker is
    /// already in flight.
    /// </summary>
    public void OnReportedFailure(TimeSpan now)
    {
        if (_permits.Count == 0)
            _reportedCheck ??= Times.Max(now, _nextReportedCheck);
    }

    /// <summary>Reports the outcome of an acknowledged marker to the circuit.</summary>
    /// <returns>Whether the marker counted as a success.</returns>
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

    /// <summary>Reports the markers up to the given one as successes, before they are acknowledged.</summary>
    /// <returns>Whether any of them had no outcome yet.</returns>
    public bool SucceedThrough(long marker, TimeSpan now)
    {
        var before = _permits.Count;
        foreach (var (number, permit) in _permits)
        {
            if (number <= marker && _permits.Remove(number))
                Gate.Succeed(permit, latency: null, now);
        }
        return _permits.Count < before;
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

    /// <summary>
    /// Reports one failure to the circuit. If the circuit refuses a new permit for it, the permit of a marker in flight
    /// is used.
    /// </summary>
    public void FailByLoss(TimeSpan now)
    {
        if (TryGetAnyPermit(now, out var permit))
            Gate.FailByLoss(permit, null, now);
    }

    /// <summary>
    /// Gives the permits of all markers in flight back to the circuit, as neither success nor failure.
    /// </summary>
    public void Void(TimeSpan now)
    {
        foreach (var (_, permit) in _permits)
            Gate.Ignore(permit, now);
        _permits.Clear();
        _excused = null;
    }

    /// <summary>Voids the markers in flight because this process was paused.</summary>
    public void Excuse(TimeSpan now)
    {
        var oldest = _excused ?? _permits.Keys.Min(static number => (long?)number);
        Void(now);
        _excused = circuit.State == CircuitState.HalfOpen ? oldest : null;
    }

    /// <summary>Reports a success if an acknowledgement covers a probe that a pause has voided.</summary>
    /// <returns>Whether a success was reported.</returns>
    public bool SucceedExcused(long answered, TimeSpan now)
    {
        if (_excused is not { } excused || answered < excused)
            return false;
        _excused = null;
        if (!TryGetAnyPermit(now, out var permit))
            return false;
        Gate.Succeed(permit, latency: null, now);
        return true;
    }

    private bool TryGetAnyPermit(TimeSpan now, [MaybeNullWhen(false)] out TPermit permit) =>
        Gate.TryAdmit(now, circuit.Timeout, out permit)
        || (_permits.Count > 0 && _permits.Remove(_permits.Keys.First(), out permit));
}
