using System.Diagnostics;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links.Outbound;
using CretoAkka.Gates;
using CretoAkka.Metrics;

namespace CretoAkka.Sessions;

/// <summary>Reports the results of pings and markers to the circuit. Used by the actor of one circuit only.</summary>
/// <param name="gate">The gate of the circuit.</param>
/// <param name="newIncarnation">Called when the peer turns out to have restarted.</param>
/// <param name="forgetLatencies">Called when the latencies so far are not typical.</param>
internal sealed class LinkGate(CircuitGate gate, Action? newIncarnation = null, Action? forgetLatencies = null)
    : ILinkGate<Admission>
{
    /// <inheritdoc/>
    public Circuit Circuit => gate.Circuit;

    /// <inheritdoc/>
    public TimeSpan Timeout => (gate.Peer.Settings.AdaptiveTimeout is null ? gate.Latency : Acks).Timeout;

    /// <inheritdoc/>
    public TimeSpan OpenTimeout => gate.Peer.Settings.Circuit.OpenTimeout;

    bool ILinkGate<Admission>.IsDebugging => Debugger.IsAttached;

    private LatencyRecorder Acks => gate.Latency.EnsureSession(gate.Peer);

    /// <inheritdoc/>
    public bool TryAdmit(TimeSpan now, TimeSpan timeout, out Admission permit)
    {
        if (!gate.TryAdmitProbe(now, timeout, out permit))
            return false;
        gate.Latency.SessionTimeout = gate.Peer.HasSession ? timeout : null;
        if (gate.Peer.HasSession) // Only an acknowledgement would end the silence.
            gate.Peer.Liveness.OnRequestSent(now);
        return true;
    }

    /// <summary>Reports a success: the answer arrived in time.</summary>
    public void Succeed(Admission permit, TimeSpan? latency, TimeSpan now)
    {
        if (latency is { } measured)
            gate.Latency.Record(measured, LatencyStatus.Success, now);
        OnAck(latency, now);
        gate.Outcomes.CompleteProbe(permit, Outcome.Success, FailureCause.Unspecified);
    }

    /// <summary>
    /// Reports an answer that arrived in time, but proves only that the peer is alive. The answer counts as neither a
    /// success nor a failure.
    /// </summary>
    public void ReportAlive(Admission permit, TimeSpan latency, TimeSpan now)
    {
        Late(latency, now);
        gate.Outcomes.CompleteProbe(permit, Outcome.Neutral, FailureCause.Unspecified);
    }

    /// <summary>
    /// Reports a success, because the timeout passed without a reported failure. The peer has not answered, so the
    /// success is not recorded as a sign of life.
    /// </summary>
    public void Pass(Admission permit) =>
        gate.Outcomes.CompleteProbe(permit, Outcome.Success, FailureCause.Unspecified);

    /// <summary>
    /// Reports a failure: the answer arrived in time, but too many of the earlier messages were lost.
    /// </summary>
    public void FailByLoss(Admission permit, TimeSpan? latency, TimeSpan now) =>
        Fail(permit, FailureCause.Loss, latency, now);

    void ILinkGate<Admission>.FailByStuckTarget(Admission permit, TimeSpan? latency, TimeSpan now) =>
        Fail(permit, FailureCause.Stuck, latency, now);

    void ILinkGate<Admission>.OnPingUnanswered(TimeSpan now)
    {
        gate.Peer.Liveness.OnTimeout();
        gate.LatestProbe.Record(Outcome.Failure, now);
    }

    void ILinkGate<Admission>.ForgetLatencies() => forgetLatencies?.Invoke();

    private void Fail(Admission permit, FailureCause cause, TimeSpan? latency, TimeSpan now)
    {
        if (latency is { } measured)
        {
            gate.Latency.Record(measured, LatencyStatus.Failure, now);
            OnAck(latency, now);
        }
        gate.Outcomes.CompleteProbe(permit, Outcome.Failure, cause);
    }

    /// <summary>
    /// Reports a failure: no answer arrived in time. The time waited goes into the latency metrics, but does not affect
    /// the adaptive timeout.
    /// </summary>
    public void FailBySilence(Admission permit, TimeSpan waited, TimeSpan now)
    {
        gate.Latency.Observe(waited, LatencyStatus.Timeout);
        gate.Peer.Liveness.OnTimeout();
        gate.Outcomes.CompleteProbe(permit, Outcome.Failure, FailureCause.Unacknowledged);
    }

    /// <summary>
    /// Reports an answer that arrived after its probe had timed out. The answer gives a latency sample, but counts as
    /// neither a success nor a failure.
    /// </summary>
    public void Late(TimeSpan? latency, TimeSpan now)
    {
        if (latency is { } measured)
            gate.Latency.Sample(measured, now);
        OnAck(latency, now);
    }

    /// <summary>Reports that the probe shows nothing about the peer.</summary>
    public void Ignore(Admission permit, TimeSpan now)
    {
        gate.Peer.Liveness.Forget();
        gate.Outcomes.CompleteProbe(permit, Outcome.Neutral, FailureCause.Unspecified);
    }

    /// <inheritdoc/>
    public void Answer(long generation, TimeSpan now) => gate.Answer(generation);

    /// <inheritdoc/>
    public void CountBulk(bool arrived, TimeSpan now) => gate.Outcomes.CountBulk(arrived);

    /// <inheritdoc/>
    public void MarkersEvery(TimeSpan interval) => gate.MarkersEvery(interval);

    /// <inheritdoc/>
    public void Renew(bool isTrusted, TimeSpan now)
    {
        forgetLatencies?.Invoke();
        newIncarnation?.Invoke();
        if (isTrusted)
            gate.Renew();
    }

    private void OnAck(TimeSpan? latency, TimeSpan now)
    {
        if (latency is { } measured)
            Acks.Keep(measured);
        gate.Peer.Liveness.OnAck(now);
    }
}
