using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Akka.Actor;
using Akka.Routing;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Senders;

/// <summary>
/// A local proxy for an actor on a peer: either the peer's target actor, or the sender of a message from the peer.
/// Application messages told to this reference are sent to the peer through the circuit. All other messages go to the
/// circuit's actor.
/// </summary>
/// <remarks>
/// Only code in this process can send to the peer through this reference, because no actor path resolves to it. The
/// proxy for the target actor has the path of the circuit's actor, so a message to that path reaches the circuit's
/// actor, which does not forward it to the peer. Another node therefore cannot use the path to have its messages sent
/// with this node's keys.
/// </remarks>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class PeerRef : AskAwareRef
{
    private readonly CircuitGate _gate;
    private readonly PayloadCodec _codec;
    private readonly ulong _token;

    private PeerRef(CircuitGate gate, PayloadCodec codec, ActorPath path, ulong token)
        : base(path, gate.Peer.Actor) => (_gate, _codec, _token) = (gate, codec, token);

    /// <summary>The name of the peer.</summary>
    public PeerId Peer => _gate.Peer.Id;

    /// <summary>Whether this reference is the sender of a message that arrived in an authenticated session.</summary>
    public bool IsProven { get; private init; }

    private bool IsAsk { get; init; }

    /// <inheritdoc/>
    protected override IActorRef Actor => _gate.Peer.Actor;

    /// <summary>Returns the reference for the target actor of a peer.</summary>
    public static IActorRef Of(CircuitGate gate, PayloadCodec codec) =>
        gate.Peer.Reference ?? gate.Peer.KeepReference(new PeerRef(gate, codec, gate.Peer.Actor.Path, token: 0));

    /// <summary>Returns the reference that appears as the sender of a message received from a peer.</summary>
    /// <param name="gate">The gate of the peer that the message came from.</param>
    /// <param name="codec">Serializes the messages of this node.</param>
    /// <param name="token">
    /// The token that identifies the sender on the peer's node. 0 means the peer's target actor.
    /// </param>
    /// <param name="isAsk">
    /// Whether the sender is an <c>Ask</c>. If so, the reference gets a path under <c>/temp</c>, like Akka's own
    /// <c>Ask</c> references.
    /// </param>
    /// <param name="isProven">Whether the message arrived in an authenticated session.</param>
    public static PeerRef SenderOf(CircuitGate gate, PayloadCodec codec, ulong token, bool isAsk, bool isProven)
    {
        var (circuit, name) = (Of(gate, codec).Path, token.ToString("x16", CultureInfo.InvariantCulture));
        var path = token == 0 ? circuit : isAsk ? circuit.Root / "temp" / $"{circuit.Name}-{name}" : circuit / name;
        return new(gate, codec, path, token) { IsProven = isProven, IsAsk = isAsk && token != 0 };
    }

    /// <summary>
    /// Returns whether a message is meant for the circuit's actor and must never be sent to the peer.
    /// </summary>
    public static bool IsForCircuit(object? message) => message is null
        || PayloadCodec.IsControlMessage(message)
        || message is IReply or ActorIdentity or ListenerMessage
            or FSMBase.SubscribeTransitionCallBack or FSMBase.UnsubscribeTransitionCallBack;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        var isAsked = WasJustAsked() && Route.IsAsk(sender);
        if (IsForCircuit(message))
        {
            Actor.Tell(message, sender);
            return;
        }
        var send = new Send(Peer, message) { Route = Route.Of(sender, _token, IsAsk) };
        _gate.Peer.Credit?.Revoke();
        Actor.Tell(isAsked ? AsAsk(send, sender) : send, ActorRefs.NoSender);
    }

    // Akka's routers ask too, and cannot handle a refusal: scatter-gather prefers it to a healthy peer's answer, and
    // tail-chopping ends the process. Looking for a router is slow, so it is done only if a refusal is in sight. To see
    // one, the message is serialized here instead of in the circuit's actor.
    private Send AsAsk(Send send, IActorRef ask)
    {
        if (MayBeOfRouter(ask))
        {
            send = send with { SerializeOnce = _gate.Peer.IsPinged ? new(_codec, send.Payload) : null };
            var mayBeRefused = _gate.Circuit.State == CircuitState.Open
                || !_gate.Peer.TakesMessages
                || send.SerializeOnce?.TryWrite(isPlain: false, out _, out _) == false;
            if (!mayBeRefused || IsRouterOnStack())
                return send;
        }
        return send with { Route = send.Route! with { IsDirectAsk = true } };
    }
}

/// <summary>
/// The sender of a message that one peer wrote and another peer relayed. This reference is not equal to any
/// <see cref="PeerRef"/>, so the application cannot mistake the author's message for a message of the relaying peer,
/// for example when it counts votes. Commands go to the circuit of the relaying peer.
/// </summary>
/// <param name="carrier">The peer that has relayed the message.</param>
/// <param name="refuse">
/// Called with each reply that is told to this reference. Such a reply cannot be delivered, because there is no route
/// back to the author.
/// </param>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class RelayedSender(Peer carrier, Action<object> refuse)
    : StandInRef(carrier.Actor.Path / "relayed", carrier.Actor)
{
    /// <inheritdoc/>
    protected override IActorRef Actor => carrier.Actor;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (PeerRef.IsForCircuit(message))
            Actor.Tell(message, sender);
        else
            refuse(message);
    }
}

/// <summary>
/// The sender reference that a peer sees when the peer is an actor of this node. Replies told to this reference go to
/// the original sender, and commands go to the peer's circuit.
/// </summary>
/// <param name="peer">The peer whose circuit gets the commands.</param>
/// <param name="reference">The reference that stands in for the peer.</param>
/// <param name="target">The local actor that represents the peer and receives the message.</param>
/// <param name="origin">
/// The original sender of the message. This reference takes its path, so the two compare as equal.
/// </param>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class LocalSender(Peer peer, IActorRef reference, IActorRef target, IActorRef origin)
    : StandInRef(origin.Path, peer.Actor)
{
    /// <inheritdoc/>
    protected override IActorRef Actor => origin;

    /// <summary>
    /// Returns whether this reference can be reused for a message with the given target and original sender.
    /// </summary>
    public bool IsFor(IActorRef otherTarget, IActorRef otherOrigin) =>
        ReferenceEquals(target, otherTarget) && ReferenceEquals(origin, otherOrigin);

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is ICommand)
            peer.Actor.Tell(message, sender);
        else
            origin.Tell(message, target.Equals(sender) ? reference : sender);
    }
}
