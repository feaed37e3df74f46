using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Senders;

namespace CretoAkka.Sessions;

/// <summary>
/// Reads the messages of one peer and gives them to their target, or passes relayed ones on. Used by the actor of the
/// peer's circuit only.
/// </summary>
internal sealed class TargetDispatcher(
    CircuitGate gate, NodeContext node, TargetFinder targets, Func<SenderTable?> senders, AnomalyLog anomalies)
{
    // Stands for a message that was read and needs no delivery.
    private static readonly object Done = new();

    private readonly RelayLog _relayLog = new();
    private readonly InboundSenders _inbound = new(gate.Peer, isProven: node.Authentication.Authenticator is not null);
    private RelayedSender? _relayed;

    /// <inheritdoc cref="TargetFinder.Find"/>
    public IActorRef? Find(string path) => targets.Find(path);

    /// <summary>Reads a message, and gives it to its target, or to the sender that it answers.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="target">The target; it may be null for a reply.</param>
    /// <param name="delivery">The number that the target confirms; null: it gets the bare message.</param>
    public Dispatched Dispatch(in Payload payload, IActorRef? target, long? delivery)
    {
        var (opened, sender, to) = _inbound.Open(payload);
        if (Read(opened, ref sender) is not { } message)
            return Dispatched.Unreadable;
        if (message == Done)
            return Dispatched.Elsewhere;
        if (to != 0)
            return Reply(message, sender, to);
        var told = delivery is { } number ? new CircuitProtocol.Delivery(gate.Peer.Id, message, number) : message;
        target!.Tell(told, sender);
        return Dispatched.ToTarget;
    }

    /// <summary>Counts and logs a message that this node cannot read. The reason is a clause.</summary>
    public void ReportUnreadable(string manifest, string reason)
    {
        anomalies.Increment(SessionAnomaly.UnreadablePayload);
        node.MessageLog.NotRead(gate.Peer.Id, manifest, reason);
    }

    /// <summary>Logs deliveries that the target did not confirm in time.</summary>
    public void ReportUnconfirmed(int count) => node.MessageLog.Unconfirmed(gate.Peer.Id, count);

    // Returns null if this node cannot read the message, or the peer may not send it. A relayed message proves nothing
    // against its relay, so its sender names no peer.
    private object? Read(in Payload payload, ref IActorRef sender)
    {
        var message = node.Codec.Read(payload, out var refusal);
        if (message is RelayedMessage)
            sender = _relayed ??= new(gate.Peer, RefuseReply);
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
            gate.Peer.Actor.Tell(new ChannelProtocol.RelayRequested(relayed), ActorRefs.NoSender);
            return Done;
        }
        if (!_relayLog.IsNew(relayed))
            return Done;
        return node.Codec.Read(relayed.Payload, out refusal) is { } message and not RelayedMessage ? message : null;
    }

    private void RefuseReply(object reply) => node.MessageLog.Refuse(
        gate.Peer.Id, reply, "It answers a message that this peer has only relayed. Send it to the author.",
        gate.Peer.Actor);

    // As a dead letter in Akka, this is usual after an Ask has timed out.
    private Dispatched Reply(object message, IActorRef sender, ulong token)
    {
        if (senders()?.ResolveRecipient(token) is { } recipient)
            recipient.Tell(message, sender);
        else
            node.MessageLog.Drop(
                message, $"It is a reply of {gate.Peer.Id} to an actor or an Ask that has ended.", gate.Peer.Actor);
        return Dispatched.Elsewhere;
    }

    private static bool IsName(string name) => name.Length is > 0 and <= PeerId.MaxLength;
}

/// <summary>Where a message of a peer went.</summary>
internal enum Dispatched
{
    /// <summary>The target has it.</summary>
    ToTarget,

    /// <summary>It is not for the target: it is a reply, is relayed to another peer, or is a relayed copy.</summary>
    Elsewhere,

    /// <summary>This node cannot read it, or the peer may not send it.</summary>
    Unreadable,
}
