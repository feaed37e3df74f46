using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Circuits;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;

namespace CretoAkka.Sessions;

/// <summary>
/// Reads the messages of one peer and gives them to their target, or passes relayed ones on. Used by the actor of the
/// peer's circuit only.
/// </summary>
internal sealed class TargetDispatcher(CircuitGate gate, LinkNode node, TargetFinder targets, AnomalyLog anomalies)
{
    // Stands for a message that was read and needs no delivery.
    private static readonly object Done = new();

    private readonly RelayLog _carried = new();
    private ProvenSender? _provenSender;

    /// <inheritdoc cref="TargetFinder.Find"/>
    public IActorRef? Find(string path) => targets.Find(path);

    /// <summary>Reads a message, and gives it to its target.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="target">The target.</param>
    /// <param name="delivery">The number that the target confirms; null: it gets the bare message.</param>
    public Dispatched Dispatch(in Payload payload, IActorRef target, long? delivery)
    {
        if (Read(payload, out var sender) is not { } message)
            return Dispatched.Unreadable;
        if (message == Done)
            return Dispatched.Elsewhere;
        var told = delivery is { } number ? new CircuitProtocol.Delivery(gate.Peer.Id, message, number) : message;
        target.Tell(told, sender);
        return Dispatched.ToTarget;
    }

    /// <summary>Counts and logs a message that this node cannot read. The reason is a clause.</summary>
    public void ReportUnreadable(string manifest, string reason)
    {
        anomalies.Note(SessionAnomaly.UnreadablePayload);
        node.MessageLog.NotRead(gate.Peer.Id, manifest, reason);
    }

    /// <summary>Logs deliveries that the target did not confirm in time.</summary>
    public void ReportUnconfirmed(int count) => node.MessageLog.Unconfirmed(gate.Peer.Id, count);

    // Returns a message for the target; null if this node cannot read it or the peer may not send it. A forwarded
    // message proves nothing against the peer that forwarded it, so its sender is not a proven one.
    private object? Read(in Payload payload, out IActorRef sender)
    {
        var message = node.Codec.Read(payload, out var refusal);
        sender = message is RelayedMessage ? gate.Peer.Actor : ProvenSender;
        var read = message is RelayedMessage relayed ? Unwrap(relayed, out refusal) : message;
        if (read is null)
            ReportUnreadable(payload.Manifest, refusal ?? "this node may not relay it");
        return read;
    }

    // A peer may only ask to forward its own messages. A message that was forwarded once is not forwarded again.
    private object? Unwrap(RelayedMessage relayed, out string? refusal)
    {
        refusal = null;
        if (!IsName(relayed.Author) || !IsName(relayed.Addressee))
            return null;
        if (relayed.Addressee != node.Name)
        {
            if (relayed.Author != gate.Peer.Id.Value)
                return null;
            gate.Peer.Actor.Tell(new PassOn(relayed), ActorRefs.NoSender);
            return Done;
        }
        if (!_carried.IsNew(relayed))
            return Done;
        return node.Codec.Read(relayed.Payload, out refusal) is { } message and not RelayedMessage ? message : null;
    }

    // The sender that a target sees for the peer's own messages. It leads to the current actor of the circuit.
    private IActorRef ProvenSender
    {
        get
        {
            var circuit = gate.Peer.Actor;
            if (node.Authentication.By is null)
                return circuit;
            if (_provenSender?.LeadsTo(circuit) != true)
                _provenSender = new ProvenSender(gate.Peer.Id, circuit);
            return _provenSender;
        }
    }

    private static bool IsName(string name) => name.Length is > 0 and <= PeerId.MaxLength;

    /// <summary>The peer asks this node to forward a message to another peer.</summary>
    internal sealed record PassOn(RelayedMessage Message) : IPossiblyHarmful;
}

/// <summary>Where a message of a peer went.</summary>
internal enum Dispatched
{
    /// <summary>The target has it.</summary>
    ToTarget,

    /// <summary>It needs no delivery here: it is relayed to another peer, or is a copy of a relayed message.</summary>
    Elsewhere,

    /// <summary>This node cannot read it, or the peer may not send it.</summary>
    Unreadable,
}

/// <summary>
/// The sender that a target sees for messages of an authenticated session. Messages to it go to the circuit of the
/// peer. So do answers from other nodes, because it has the path of the circuit. Resolving that path never returns this
/// class, so nobody else can pass for a proven sender.
/// </summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class ProvenSender : DirectActorRef
{
    private readonly IActorRef _circuit;

    public ProvenSender(PeerId peer, IActorRef circuit)
        : base(circuit) => (Peer, _circuit) = (peer, circuit);

    public PeerId Peer { get; }

    public bool LeadsTo(IActorRef actor) => ReferenceEquals(_circuit, actor);

    protected override void TellInternal(object message, IActorRef sender) => _circuit.Tell(message, sender);
}
