using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// Schedules the health checks of all peers. Checks run at intervals while a peer is idle or its circuit is not closed.
/// In a half-open circuit, the next check follows at once if the previous check counted as a successful probe. A peer
/// has at most one running check.
/// </summary>
/// <remarks>A check reports its outcome to the gate in the same way as a call.</remarks>
internal sealed class HealthCheckActor : ReceiveActor, IWithTimers
{
    // The deadline of each running check. After its deadline, a check no longer blocks the next check, even if its
    // result has not arrived yet.
    private readonly Dictionary<CircuitGate, TimeSpan> _running = [];
    private readonly PeerTable _peers;
    private readonly CallRunner _calls;

    /// <summary>Creates the actor.</summary>
    public static Props Props(PeerTable peers, CallRunner calls) =>
        Akka.Actor.Props.Create(() => new HealthCheckActor(peers, calls));

    /// <summary>Public only so that Akka can call it. Use <see cref="Props"/> to create the actor.</summary>
    public HealthCheckActor(PeerTable peers, CallRunner calls)
    {
        (_peers, _calls) = (peers, calls);
        Receive<Begin>(m => Schedule(m.Gate));
        Receive<Due>(m => Tick(m.Gate));
        Receive<CheckWanted>(m => Probe(m.Gate));
        Receive<Ended>(OnEnded);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    // Health checks use the timing of pings, because they replace pings and cross the same network.
    private SessionSettings Pings => _peers.Settings.Session;

    private HealthCheck? CheckOf(CircuitGate gate) =>
        ReferenceEquals(_peers.Find(gate.Peer.Id), gate) ? gate.Peer.HealthCheck : null;

    private void Schedule(CircuitGate gate) => Timers.StartSingleTimer(
        gate, new Due(gate), gate.Circuit.State == CircuitState.Closed ? Pings.KeepAlive : gate.ProbeInterval);

    private void Tick(CircuitGate gate)
    {
        if (CheckOf(gate) is not { } check)
            return;
        var circuit = gate.Circuit;
        Schedule(gate);
        var isAnswering = circuit.AdmitsFreely && gate.Now - gate.Latency.LastAnswer < Pings.KeepAlive;
        if (isAnswering && circuit.FailureRuns.Session > 0) // An answered call counts as a passed check.
            gate.Apply(CircuitInput.Succeed(circuit.Generation, OutcomeSource.Session));
        if (!isAnswering || check.IsSilenced) // A silenced check must run, so that it can count again.
            Check(gate, mayOpen: !isAnswering);
    }

    private void Probe(CircuitGate gate)
    {
        if (gate.Circuit.State == CircuitState.HalfOpen)
            Check(gate, mayOpen: false);
    }

    private void Check(CircuitGate gate, bool mayOpen)
    {
        var (before, now) = (gate.Circuit, gate.Now);
        if (CheckOf(gate) is not { } check || now < _running.GetValueOrDefault(gate)
            || before.Mode is CircuitMode.Off or CircuitMode.ForcedOpen or CircuitMode.Quarantined)
            return;
        var deadline = _running[gate] = now + Pings.MinTimeout;
        _ = _calls.Check(gate, check, new(before.Generation, Counter: null, HasPermit: mayOpen && before.AdmitsFreely))
            .PipeTo(Self, success: isAlive => new Ended(gate, deadline, before, isAlive));
    }

    // The next probe follows at once if this check has brought the circuit closer to closing.
    private void OnEnded(Ended ended)
    {
        if (_running.GetValueOrDefault(ended.Gate) == ended.Deadline)
            _running.Remove(ended.Gate);
        if (ended is { IsAlive: true, Gate.Circuit: { State: CircuitState.HalfOpen } after }
            && (ended.Before.State != CircuitState.HalfOpen || after.ProbesSucceeded > ended.Before.ProbesSucceeded))
            Probe(ended.Gate);
    }

    /// <summary>A peer has a new health check, which first runs after one interval.</summary>
    internal sealed record Begin(CircuitGate Gate) : ILocalMessage;

    private sealed record Due(CircuitGate Gate) : ILocalMessage;

    private sealed record Ended(CircuitGate Gate, TimeSpan Deadline, Circuit Before, bool IsAlive)
        : ILocalMessage, IDeadLetterSuppression;
}
