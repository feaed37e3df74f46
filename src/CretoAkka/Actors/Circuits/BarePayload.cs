using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Payloads;
using CretoAkka.Transports;

namespace CretoAkka.Circuits;

/// <summary>
/// A sender that marks a message to a circuit's actor as a payload without a <see cref="CircuitProtocol.Send"/>
/// around it. This saves one allocation for most messages to actors of this node.
/// </summary>
internal sealed class BarePayload : DirectActorRef
{
    private static readonly ActorPath Nowhere = new RootActorPath(Address.AllSystems) / "creto-payload";
    private static readonly BarePayload WithoutSender = new(Route.None);

    private BarePayload(Route route)
        : base(Nowhere, provider: null) => Route = route;

    /// <summary>The route, which holds the real sender of the message.</summary>
    public Route Route { get; }

    /// <summary>
    /// Sends a payload to a circuit's actor, unless the actor would mistake the payload for a command.
    /// </summary>
    /// <param name="circuit">The actor of the circuit.</param>
    /// <param name="transport">
    /// The transport to the circuit's peer. It caches the sender reference between calls.
    /// </param>
    /// <param name="payload">The message.</param>
    /// <returns>Whether the payload was sent. False if the payload is null or a control message.</returns>
    public static bool TryTell(IActorRef circuit, LocalTransport transport, object? payload)
    {
        if (payload is null || PayloadCodec.IsControlMessage(payload))
            return false;
        var sender = WithoutSender;
        if (Route.OriginOf(ActorCell.GetCurrentSelfOrNoSender()) is { } origin)
        {
            if (transport.LastSender is BarePayload last && ReferenceEquals(last.Route.Origin, origin))
                sender = last;
            else
                transport.LastSender = sender = new(new(origin));
        }
        circuit.Tell(payload, sender);
        return true;
    }

    /// <summary>
    /// Returns the route of a message that was sent with <see cref="TryTell"/>, or null for any other message.
    /// </summary>
    public static Route? RouteOf(object message, IActorRef sender) =>
        sender is BarePayload bare && message is not IPossiblyHarmful ? bare.Route : null;
}
