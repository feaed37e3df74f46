using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Latency;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Peers;

/// <summary>Starts, replaces and stops the actor of each circuit. Thread-safe.</summary>
/// <param name="gates">The gates of the peers. Each enumeration sees the peers of that moment.</param>
internal sealed class CircuitActors(IEnumerable<CircuitGate> gates)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<IActorRef, (CircuitGate Gate, Handover Handover)> _byActor = [];
    private long _started;

    /// <summary>What all circuits share. It must be set before the first peer is added.</summary>
    public CircuitContext Context { get; set; } = null!;

    /// <summary>Starts the actor of a new peer.</summary>
    public void OnAdded(CircuitGate gate)
    {
        lock (_lock)
            Start(gate, new());
        Context.Latency.Tell(new LatencyActor.Track(gate));
    }

    /// <summary>Lets the actor of a removed peer end its messages and stop.</summary>
    public void OnRemoved(Peer peer)
    {
        lock (_lock)
            _byActor.Remove(peer.Actor);
        Context.Latency.Tell(new LatencyActor.Forget(peer.Id));
        Context.Node.MessageLog.Forget(peer.Id);
        peer.Actor.Tell(new CircuitActor.Leave());
    }

    /// <summary>Returns the gate of an actor, or null if the peer was removed or the actor was replaced.</summary>
    public CircuitGate? FindBy(IActorRef actor)
    {
        lock (_lock)
            return _byActor.GetValueOrDefault(actor).Gate;
    }

    /// <summary>Starts a new actor for a circuit whose actor has stopped. It takes over the old one's state.</summary>
    public void Replace(CircuitGate gate)
    {
        lock (_lock)
        {
            if (_byActor.Remove(gate.Peer.Actor, out var stopped))
                Start(gate, stopped.Handover);
        }
    }

    /// <summary>
    /// Gives the messages that are still queued their final outcome at shutdown. Call this method only after all
    /// circuit actors have stopped.
    /// </summary>
    public void EndMessages()
    {
        Handover?[] handovers;
        lock (_lock)
            handovers = [.. gates.Select(gate => _byActor.GetValueOrDefault(gate.Peer.Actor).Handover)];
        foreach (var handover in handovers)
            handover?.Channel?.Queue.EndAll(PendingOutcome.ShutDown);
    }

    /// <summary>Passes a watermark to every circuit.</summary>
    public void AdvanceWatermark(AdvanceWatermark mark)
    {
        lock (_lock)
        {
            foreach (var gate in gates)
                gate.Peer.Actor.Tell(mark);
            Context.Router.Tell(mark);
        }
    }

    /// <summary>Passes the notice of a gate to the actor that handles it. Called under the gate's lock.</summary>
    public void Notify(CircuitGate gate, IGateNotice notice)
    {
        if (notice is CircuitTransition transition && gate.Peer.HealthCheck is { } check)
            notice = check.OnTransition(gate, transition);
        (notice is QuarantineWanted ? Context.Supervisor : gate.Peer.Actor).Tell(notice, ActorRefs.NoSender);
    }

    private void Start(CircuitGate gate, Handover handover)
    {
        var state = handover.LastState;
        gate.Attach(PeerSupervisor.SpawnCircuit(gate, handover, Context, ++_started), state);
        _byActor[gate.Peer.Actor] = (gate, handover);
    }
}
