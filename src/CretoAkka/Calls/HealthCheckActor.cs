using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// Schedules the health check of one peer, and stops when that check has ended. Checks run at intervals while the peer
/// is idle or its circuit is not closed. In a half-open circuit, the next check follows at once if the previous check
/// counted as a successful probe. At most one check runs at a time.
/// </summary>
/// <remarks>
/// A check reports its outcome to the gate in the same way as a call. It may block, so no two peers share this actor.
/// </remarks>
internal sealed class HealthCheckActor : ReceiveActor, IWithTimers
{
    private readonly CircuitGate _gate;
    private readonly PeerTable _peers;
    private readonly CallRunner _calls;

    // After its deadline, a check no longer blocks the next check, even if its result has not arrived yet.
    private TimeSpan _deadline;

    /// <summary>Creates the actor.</summary>
    public static Props Props(CircuitGate gate, PeerTable peers, CallRunner calls) =>
        Akka.Actor.Props.Create(() => new HealthCheckActor(gate, peers, calls));

    /// <summary>Public only so that Akka can call it. Use <see cref="Props"/> to create the actor.</summary>
    public HealthCheckActor(CircuitGate gate, PeerTable peers, CallRunner calls)
    {
        (_gate, _peers, _calls) = (gate, peers, calls);
        Receive<Begin>(_ => Schedule());
        Receive<Due>(_ => Tick());
        Receive<CheckWanted>(_ => Probe());
        Receive<Ended>(OnEnded);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    // Health checks use the timing of pings, because they replace pings and cross the same network.
    private SessionSettings Pings => _peers.Settings.Session;

    private HealthCheck? OwnCheck =>
        ReferenceEquals(_peers.Find(_gate.Peer.Id), _gate) && _gate.Peer.HealthCheck is { } check
        && check.Actor.Equals(Self) ? check : null;

    private void Schedule() => Timers.StartSingleTimer(
        nameof(Due), new Due(), _gate.Circuit.State == CircuitState.Closed ? Pings.KeepAlive : _gate.ProbeInterval);

    private void Tick()
    {
        if (OwnCheck is not { } check)
        {
            Context.Stop(Self);
            return;
        }
        _gate.AdvanceTime(); // A force may end at this moment, before the circuit's own timer has fired.
        var circuit = _gate.Circuit;
        Schedule();
        var isAnswering = circuit.AdmitsFreely && _gate.Now - _gate.Latency.LastAnswer < Pings.KeepAlive;
        if (isAnswering && circuit.FailureRuns.Session > 0) // An answered call counts as a passed check.
            _gate.Apply(CircuitInput.Succeed(circuit.Generation, OutcomeSource.Session));
        if (!isAnswering || check.IsSilenced) // A silenced check must run, so that it can count again.
            Check(mayOpen: !isAnswering);
    }

    private void Probe()
    {
        if (_gate.Circuit.State == CircuitState.HalfOpen)
            Check(mayOpen: false);
    }

    private void Check(bool mayOpen)
    {
        var (before, now) = (_gate.Circuit, _gate.Now);
        if (OwnCheck is not { } check || now < _deadline
            || before.Mode is CircuitMode.Off or CircuitMode.ForcedOpen or CircuitMode.Quarantined)
            return;
        var deadline = _deadline = now + Pings.MinTimeout;
        _ = _calls.Check(_gate, check, new(before.Generation, Counter: null, HasPermit: mayOpen && before.AdmitsFreely))
            .PipeTo(Self, success: isAlive => new Ended(deadline, before, isAlive));
    }

    // The next probe follows at once if this check has brought the circuit closer to closing.
    private void OnEnded(Ended ended)
    {
        if (_deadline == ended.Deadline)
            _deadline = TimeSpan.Zero;
        if (ended.IsAlive && _gate.Circuit is { State: CircuitState.HalfOpen } after
            && (ended.Before.State != CircuitState.HalfOpen || after.ProbesSucceeded > ended.Before.ProbesSucceeded))
            Probe();
    }

    /// <summary>The peer has got this actor's check, which first runs after one interval.</summary>
    internal sealed record Begin : ILocalMessage;

    private sealed record Due : ILocalMessage;

    private sealed record Ended(TimeSpan Deadline, Circuit Before, bool IsAlive)
        : ILocalMessage, IDeadLetterSuppression;
}
