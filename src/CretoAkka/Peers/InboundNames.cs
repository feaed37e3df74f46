using Akka.Actor;
using CretoAkka.Sessions;

namespace CretoAkka.Peers;

/// <summary>Decides which peer a session message comes from. Thread-safe.</summary>
/// <remarks>
/// Usually the peer is identified by the name in the message. However, a node without <c>creto.node</c> uses the name
/// of its actor system, which all nodes of a group may share. Such nodes are told apart by their addresses. When
/// messages are authenticated, only the name is used, because the name is signed and the address is not.
/// </remarks>
internal sealed class InboundNames(PeerTable peers, NodeContext node)
{
    /// <summary>Returns the peer that has sent a message; null if the message has no valid name.</summary>
    /// <param name="message">The message.</param>
    /// <param name="sender">The actor on the other node that sent the message.</param>
    public PeerId? Of(SessionProtocol.IInbound message, IActorRef? sender)
    {
        var name = message.From;
        if (!IsValid(name))
            return null;
        if (node.Authentication.Authenticator is not null
            || sender?.Path.Address is not { Host: not null } address
            || address.System != name)
            return name;
        var isOwnName = name == node.Name;
        if (isOwnName ? node.Settings.Node.Length > 0 : peers.Find(name) is { Peer.TakesMessages: true })
            return name;
        if (peers.Addresses.At(address) is [var known, ..])
            return known;
        return isOwnName && address.HostPort() is var unique && IsValid(unique) ? unique : name;
    }

    private static bool IsValid(string name) => name.Length is > 0 and <= PeerId.MaxLength;
}
