using Akka.Actor;
using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// Decides when the health checks of all peers run: at each interval while a peer is idle or cut off, and one after the
/// other while they help to close its circuit. A peer has at most one running check.
/// </summary>
/// <remarks>A check reports its outcome to the gate as a call does.</remarks>
internal sealed class HealthCheckActor : ReceiveActor, IWithTimers
{
    // The deadlines of the running checks. One that has timed out holds up nothing, even before its end arrives here.
    private readonly Dictionary<CircuitGate, TimeSpan> _running = [];
    private readonly PeerTable _peers;
    private readonly CallRunner _calls;

    /// <summary>Creates the actor.</summary>
    public static Props Props(PeerTable peers, CallRunner calls) =>
        Akka.Actor.Props.Create(() => new HealthCheckActor(peers, calls));

    /// <summary>For <see cref="Props"/> only.</summary>
    public HealthCheckActor(PeerTable peers, CallRunner calls)
    {
        (_peers, _calls) = (peers, calls);
        Receive<Begin>(m => Schedule(m.Gate));
        Receive<Due>(m => Tick(m.Gate));
        Receive<ProbeWanted>(m => Check(m.Gate));
        Receive<Ended>(OnEnded);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private HealthCheck? CheckOf(CircuitGate gate) =>
        ReferenceEquals(_peers.Find(gate.Peer.Id), gate) ? gate.Peer.HealthCheck : null;

    private void Schedule(CircuitGate gate) =>
        Timers.StartSingleTimer(gate, new Due(gate), gate.Peer.Settings.HealthCheck.Interval);

    private void Tick(CircuitGate gate)
    {
        if (CheckOf(gate) is null)
            return;
        var (circuit, interval) = (gate.Circuit, gate.Peer.Settings.HealthCheck.Interval);
        Schedule(gate);
        if (circuit.State != CircuitState.Closed || !(gate.Now - gate.Latency.LastAnswer < interval))
            Check(gate);
        else if (circuit.FailureRuns.Session > 0) // An answered call stands in for the check that is left out.
            gate.Apply(CircuitInput.Succeed(circuit.Generation, OutcomeSource.Session));
    }

    private void Check(CircuitGate gate)
    {
        var (before, now) = (gate.Circuit, gate.Now);
        if (CheckOf(gate) is not { } check || before.Mode == CircuitMode.Off || now < _running.GetValueOrDefault(gate))
            return;
        var deadline = _running[gate] = now + gate.Peer.Settings.HealthCheck.Timeout;
        _ = _calls.Check(gate, check).PipeTo(Self, success: isThere => new Ended(gate, deadline, before, isThere));
    }

    // The next probe follows at once if this check has brought the circuit closer to closing.
    private void OnEnded(Ended ended)
    {
        if (_running.GetValueOrDefault(ended.Gate) == ended.Deadline)
            _running.Remove(ended.Gate);
        if (ended is { IsThere: true, Gate.Circuit: { State: CircuitState.HalfOpen } after }
            && (ended.Before.State != CircuitState.HalfOpen || after.ProbesSucceeded > ended.Before.ProbesSucceeded))
            Check(ended.Gate);
    }

    /// <summary>A peer has a new health check. The first one runs after an interval.</summary>
    internal sealed record Begin(CircuitGate Gate) : IPossiblyHarmful;

    private sealed record Due(CircuitGate Gate) : IPossiblyHarmful;

    private sealed record Ended(CircuitGate Gate, TimeSpan Deadline, Circuit Before, bool IsThere)
        : IPossiblyHarmful, IDeadLetterSuppression;
}
