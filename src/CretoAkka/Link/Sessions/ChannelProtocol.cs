using CretoAkka.Payloads;
using CretoAkka.Peers;

namespace CretoAkka.Sessions;

/// <summary>The local messages for a peer's channel. Send them to the actor of the peer's circuit.</summary>
internal static class ChannelProtocol
{
    /// <summary>A message that the circuit's actor passes to its channel in every state.</summary>
    internal interface IChannelMessage : ILocalMessage;

    /// <summary>
    /// A hint about the peer's health from outside the session. A hint never counts as a success or a failure.
    /// </summary>
    internal sealed record Hinted(PeerId Peer, PeerHint Hint) : IChannelMessage;

    /// <summary>Akka.Remote has opened a connection to the peer, or has lost its last connection to the peer.</summary>
    internal sealed record AssociationChanged(bool IsConnected) : IChannelMessage;

    /// <summary>The address of the peer has changed, or the application has confirmed it.</summary>
    /// <param name="Address">The new address.</param>
    /// <param name="HasSession">
    /// Whether the peer has a session. A session moves at once, because it could otherwise end another circuit's
    /// session with the old node. Without a session, earlier messages still go to the old address.
    /// </param>
    internal sealed record AddressChanged(string Address, bool HasSession) : IChannelMessage;

    /// <summary>
    /// The application has replaced the peer's connection, or the local actor that represents the peer.
    /// </summary>
    internal sealed record ConnectionChanged : IChannelMessage;

    /// <summary>The client has got a successor, which takes all later replies and waits for the earlier ones.</summary>
    internal sealed record SuccessorWaits : IChannelMessage;

    /// <summary>The client that the peer succeeds has no replies left, so the peer may open its session.</summary>
    internal sealed record ClientDone : IChannelMessage;

    /// <summary>A message of a detour whose next hop is the peer: as the carrier, or as the addressee.</summary>
    internal sealed record PassOn(SessionProtocol.Detoured Message) : IChannelMessage;

    /// <summary>A message in the peer's name that has come through a carrier, and its counted size.</summary>
    internal sealed record CameByDetour(PeerId Carrier, SessionProtocol.ISessionMessage Message, int Bytes)
        : IChannelMessage;

    /// <summary>The peer asks this node to relay a message to another peer.</summary>
    internal sealed record RelayRequested(RelayedMessage Message) : IChannelMessage;

    /// <summary>A message that this node relays to the peer on behalf of another peer.</summary>
    internal sealed record RelayToPeer(RelayedMessage Message) : ILocalMessage;
}
