using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Akka.Actor;
using Akka.Routing;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Senders;

/// <summary>
/// Stands in for an actor of a peer: its target actor, or the sender of one of its messages. Messages of the
/// application that are told to it are sent through the circuit. All others go to the actor of the circuit.
/// </summary>
/// <remarks>
/// No path resolves to this class. The reference for the target has the path of the circuit's actor, which sends
/// nothing that it gets by path. So another node cannot have its messages sent under the keys of this one.
/// </remarks>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class PeerRef : StandInRef
{
    private readonly Peer _peer;
    private readonly ulong _token;

    private PeerRef(Peer peer, ActorPath path, ulong token)
        : base(path, peer.Actor) => (_peer, _token) = (peer, token);

    /// <summary>The name of the peer.</summary>
    public PeerId Peer => _peer.Id;

    /// <summary>Whether this is the sender of a message that came in a session with keys.</summary>
    public bool IsProven { get; private init; }

    private bool IsAsk { get; init; }

    /// <inheritdoc/>
    protected override IActorRef Actor => _peer.Actor;

    /// <summary>Returns the reference for the target actor of a peer.</summary>
    public static IActorRef Of(Peer peer) =>
        peer.Reference ?? peer.KeepReference(new PeerRef(peer, peer.Actor.Path, token: 0));

    /// <summary>Returns the sender of a message of a peer.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="token">The token under which the peer knows the sender; 0: it is the target actor.</param>
    /// <param name="isAsk">Whether the sender is an <c>Ask</c>. Its path says so, as that of Akka's does.</param>
    /// <param name="isProven">Whether the message came in a session with keys.</param>
    public static PeerRef SenderOf(Peer peer, ulong token, bool isAsk, bool isProven)
    {
        var (circuit, name) = (Of(peer).Path, token.ToString("x16", CultureInfo.InvariantCulture));
        var path = token == 0 ? circuit : isAsk ? circuit.Root / "temp" / $"{circuit.Name}-{name}" : circuit / name;
        return new(peer, path, token) { IsProven = isProven, IsAsk = isAsk && token != 0 };
    }

    /// <summary>Returns whether a message is for the actor of a circuit, and is never sent to its peer.</summary>
    public static bool IsForCircuit(object? message) => message is null
        || PayloadCodec.IsControlMessage(message)
        || message is IReply or ActorIdentity or ListenerMessage
            or FSMBase.SubscribeTransitionCallBack or FSMBase.UnsubscribeTransitionCallBack;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (IsForCircuit(message))
        {
            Actor.Tell(message, sender);
            return;
        }
        _peer.Credit?.Revoke();
        Actor.Tell(new Send(Peer, message) { Route = Route.Of(sender, _token, IsAsk) }, ActorRefs.NoSender);
    }
}

/// <summary>
/// The sender of a message that another peer has relayed. It equals no <see cref="PeerRef"/>, because otherwise the
/// author could vote as the relay. Commands go to the circuit of the relay.
/// </summary>
/// <param name="carrier">The peer that has relayed the message.</param>
/// <param name="refuse">Reports a reply, which has no way to the author.</param>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class RelayedSender(Peer carrier, Action<object> refuse)
    : StandInRef(PeerRef.Of(carrier).Path / "relayed", carrier.Actor)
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
/// The sender that a peer sees if it is an actor of this node. Its replies go to the original sender, and its commands
/// to its circuit.
/// </summary>
/// <param name="peer">The peer.</param>
/// <param name="target">The actor of the peer.</param>
/// <param name="origin">The original sender, which this reference equals.</param>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class LocalSender(Peer peer, IActorRef target, IActorRef origin) : StandInRef(origin.Path, peer.Actor)
{
    /// <inheritdoc/>
    protected override IActorRef Actor => origin;

    /// <summary>Returns whether this reference can be used for another message.</summary>
    public bool IsFor(IActorRef otherTarget, IActorRef otherOrigin) =>
        ReferenceEquals(target, otherTarget) && ReferenceEquals(origin, otherOrigin);

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is ICommand)
            peer.Actor.Tell(message, sender);
        else
            origin.Tell(message, target.Equals(sender) ? PeerRef.Of(peer) : sender);
    }
}
