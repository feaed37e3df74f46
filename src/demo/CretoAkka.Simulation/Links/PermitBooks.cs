using System.Diagnostics.CodeAnalysis;
using CretoAkka.Calls;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links.Outbound;
using CretoAkka.Gates;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// Checks the permits of one circuit independently of its gate. All probes and calls pass through this class, which
/// tracks the outstanding permits and the half-open deadline. It ends the run if a permit is used twice or outlives its
/// deadline, if an outcome of an old generation changes the circuit, or if the circuit is stuck half-open.
/// </summary>
/// <param name="gate">The circuit's gate.</param>
/// <param name="probes">Reports the outcomes of pings and markers to the gate.</param>
internal sealed class PermitBooks(CircuitGate gate, ILinkGate<Admission> probes) : ILinkGate<CheckedPermit>
{
    // Few permits are outstanding at once, so a list is faster than a hash table.
    private readonly List<CheckedPermit> _inUse = [];
    private long _generation = gate.Circuit.Generation;
    private TimeSpan? _halfOpenEnds;
    private CheckedPermit? _latest;

    /// <summary>Requests a permit for a call. Returns null if the gate rejects the call.</summary>
    public CheckedPermit? AdmitCall(TimeSpan timeout, TimeSpan now) =>
        gate.Admit(now, timeout, out var admission) is null ? Add(admission, timeout, now) : null;

    /// <summary>Reports the outcome of a call to the gate.</summary>
    public void CompleteCall(CheckedPermit permit, Outcome outcome, FailureCause cause)
    {
        var before = Settle(permit);
        if (outcome == Outcome.Success && permit.Admission.Counter is { } counter)
            gate.CountSuccess(counter, stripe: null);
        else
            gate.Record(new(outcome, cause) { Admission = permit.Admission, Deadline = permit.Deadline });
        CheckIgnored(before);
    }

    /// <summary>Records that the link has used its latest permit for a marker, and not for a ping.</summary>
    /// <param name="mayBeDelayed">Whether the peer may delay its ack, which adds 25 ms to the deadline.</param>
    public void OnMarkerSent(bool mayBeDelayed)
    {
        _latest!.IsMarker = true;
        if (mayBeDelayed)
            _latest.Deadline += TimeSpan.FromMilliseconds(25);
    }

    /// <summary>
    /// The peer has made progress, so the markers now in flight may wait longer. Pings, calls and later markers
    /// keep their deadlines.
    /// </summary>
    /// <param name="maxWait">The longest time from sending such a marker to its outcome.</param>
    public void PostponeMarkers(TimeSpan maxWait)
    {
        foreach (var permit in _inUse)
        {
            if (permit.IsMarker)
                permit.Deadline = Times.Max(permit.Deadline, permit.GrantedAt + maxWait);
        }
    }

    /// <summary>Checks the permits once everything that is due has been done.</summary>
    public void Check(TimeSpan now)
    {
        DropOldGenerations();
        foreach (var permit in _inUse)
        {
            ViolationException.Unless(
                permit.Deadline > now, "I8", $"a permit of {gate.Peer.Id} outlived its deadline at {now}");
        }
        var circuit = gate.Circuit;
        if (circuit.State != CircuitState.HalfOpen)
            return;
        ViolationException.Unless(
            circuit.ProbesInFlight == _inUse.Count, "I8",
            $"the circuit of {gate.Peer.Id} counts {circuit.ProbesInFlight} probes, but {_inUse.Count} are in flight");
        ViolationException.Unless(
            !Times.IsDue(_halfOpenEnds, now) && (_halfOpenEnds is null || circuit.Deadline is not null), "I9",
            $"the circuit of {gate.Peer.Id} stays half-open");
    }

    private CheckedPermit Add(in Admission admission, TimeSpan timeout, TimeSpan now)
    {
        DropOldGenerations();
        var permit = _latest = new CheckedPermit(admission, now, timeout);
        _inUse.Add(permit);
        return permit;
    }

    // A ping or marker starts the deadline of a half-open circuit. A call has only its own deadline.
    private CheckedPermit AddProbe(in Admission admission, TimeSpan timeout, TimeSpan now)
    {
        var permit = Add(admission, timeout, now);
        if (gate.Circuit.State == CircuitState.HalfOpen)
        {
            var policy = gate.Peer.Settings.Circuit;
            var least = timeout * policy.SuccessThreshold;
            _halfOpenEnds ??= now + (least > policy.OpenTimeout ? least : policy.OpenTimeout);
        }
        return permit;
    }

    // For a permit of an old generation, returns the circuit's statistics, so that the caller can check that the
    // outcome is ignored. Otherwise returns null.
    private CircuitStats? Settle(CheckedPermit permit)
    {
        ViolationException.Unless(!permit.IsSettled, "I8", $"a permit of {gate.Peer.Id} was used twice");
        permit.IsSettled = true;
        DropOldGenerations();
        return _inUse.Remove(permit) ? null : gate.Stats();
    }

    private void CheckIgnored(CircuitStats? before)
    {
        if (before is not { } seen)
            return;
        var after = gate.Stats();
        ViolationException.Unless(
            after == seen with { Stale = seen.Stale + 1 }, "I7",
            $"an outcome of an old generation changed the circuit of {gate.Peer.Id} from {seen} to {after}");
    }

    private void DropOldGenerations()
    {
        var generation = gate.Circuit.Generation;
        if (generation == _generation)
            return;
        _generation = generation;
        _inUse.Clear();
        _halfOpenEnds = null;
    }

    // Pings and markers, for the link.

    Circuit ILinkGate<CheckedPermit>.Circuit => gate.Circuit;

    TimeSpan ILinkGate<CheckedPermit>.Timeout => probes.Timeout;

    TimeSpan ILinkGate<CheckedPermit>.OpenTimeout => probes.OpenTimeout;

    bool ILinkGate<CheckedPermit>.TryAdmit(
        TimeSpan now, TimeSpan patience, [MaybeNullWhen(false)] out CheckedPermit permit)
    {
        permit = probes.TryAdmit(now, patience, out var admission) ? AddProbe(admission, patience, now) : null;
        return permit is not null;
    }

    void ILinkGate<CheckedPermit>.Succeed(CheckedPermit permit, TimeSpan? latency, TimeSpan now)
    {
        var before = Settle(permit);
        probes.Succeed(permit.Admission, latency, now);
        CheckIgnored(before);
    }

    void ILinkGate<CheckedPermit>.ReportAlive(CheckedPermit permit, TimeSpan latency, TimeSpan now)
    {
        var before = Settle(permit);
        probes.ReportAlive(permit.Admission, latency, now);
        CheckIgnored(before);
    }

    void ILinkGate<CheckedPermit>.FailByLoss(CheckedPermit permit, TimeSpan? latency, TimeSpan now)
    {
        var before = Settle(permit);
        probes.FailByLoss(permit.Admission, latency, now);
        CheckIgnored(before);
    }

    void ILinkGate<CheckedPermit>.FailByStuckTarget(CheckedPermit permit, TimeSpan? latency, TimeSpan now)
    {
        var before = Settle(permit);
        probes.FailByStuckTarget(permit.Admission, latency, now);
        CheckIgnored(before);
    }

    bool ILinkGate<CheckedPermit>.IsDebugging => false;

    void ILinkGate<CheckedPermit>.ForgetLatencies() => probes.ForgetLatencies();

    void ILinkGate<CheckedPermit>.OnPingUnanswered(TimeSpan now) => probes.OnPingUnanswered(now);

    void ILinkGate<CheckedPermit>.FailBySilence(CheckedPermit permit, TimeSpan waited, TimeSpan now)
    {
        var before = Settle(permit);
        probes.FailBySilence(permit.Admission, waited, now);
        CheckIgnored(before);
    }

    void ILinkGate<CheckedPermit>.Ignore(CheckedPermit permit, TimeSpan now)
    {
        var before = Settle(permit);
        probes.Ignore(permit.Admission, now);
        CheckIgnored(before);
    }

    void ILinkGate<CheckedPermit>.Late(TimeSpan? latency, TimeSpan now) => probes.Late(latency, now);

    void ILinkGate<CheckedPermit>.Answer(long generation, TimeSpan now) => probes.Answer(generation, now);

    void ILinkGate<CheckedPermit>.CountBulk(bool arrived, TimeSpan now) => probes.CountBulk(arrived, now);

    void ILinkGate<CheckedPermit>.MarkersEvery(TimeSpan interval) => probes.MarkersEvery(interval);

    void ILinkGate<CheckedPermit>.Renew(bool isTrusted, TimeSpan now) => probes.Renew(isTrusted, now);
}

/// <summary>A granted permit, as tracked by <see cref="PermitBooks"/>.</summary>
internal sealed class CheckedPermit(Admission admission, TimeSpan grantedAt, TimeSpan timeout)
{
    public Admission Admission => admission;

    public TimeSpan GrantedAt { get; } = grantedAt;

    /// <summary>The time by which the outcome must be reported.</summary>
    public TimeSpan Deadline { get; set; } = grantedAt + timeout;

    /// <summary>Whether the permit was used for a marker.</summary>
    public bool IsMarker { get; set; }

    /// <summary>Whether the outcome has been reported.</summary>
    public bool IsSettled { get; set; }
}
