using CretoAkka.Payloads;
using CretoAkka.Peers;

namespace CretoAkka.Sessions;

/// <summary>The local messages for a peer's channel. Send them to the actor of its circuit.</summary>
internal static class ChannelProtocol
{
    /// <summary>A message that the actor passes to its channel in every state.</summary>
    internal interface IChannelMessage : ILocalMessage;

    /// <summary>A hint about the peer from another source. It never counts as an outcome.</summary>
    internal sealed record Hinted(PeerId Peer, PeerHint Hint) : IChannelMessage;

    /// <summary>A connection of Akka.Remote to the peer has begun, or the last one has ended.</summary>
    internal sealed record AssociationChanged(bool IsConnected) : IChannelMessage;

    /// <summary>The address of the peer changed.</summary>
    internal sealed record AddressChanged(string Address) : IChannelMessage;

    /// <summary>The application gave the peer a new connection, or another actor.</summary>
    internal sealed class ConnectionChanged : IChannelMessage
    {
        public static readonly ConnectionChanged Instance = new();
    }

    /// <summary>The peer asks this node to relay a message to another peer.</summary>
    internal sealed record RelayRequested(RelayedMessage Message) : IChannelMessage;

    /// <summary>Another peer's message for this peer. Only a closed circuit accepts it.</summary>
    internal sealed record RelayToPeer(RelayedMessage Message) : ILocalMessage;
}
