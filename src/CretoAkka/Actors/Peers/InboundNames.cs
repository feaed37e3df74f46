using Akka.Actor;
using CretoAkka.Sessions;
using CretoAkka.Transports;

namespace CretoAkka.Peers;

/// <summary>Decides which peer a session message comes from. Thread-safe.</summary>
/// <remarks>
/// One node must be one peer, and two nodes must be two, because each peer has one session in each direction. Usually
/// the name in the message is enough. But the application may have added a node under another name, clients may share a
/// name, and so may nodes without <c>creto.node</c>. Then the address decides. When messages are authenticated, only
/// the name is used, because the name is signed and the address is not.
/// </remarks>
internal sealed class InboundNames(PeerTable peers, NodeContext node)
{
    /// <summary>
    /// Returns the peer that has sent a message. Returns null if the message has no valid name, or if this node is
    /// still starting; the sender repeats its hello.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="sender">The actor on the other node that sent the message.</param>
    public PeerId? Of(SessionProtocol.IInbound message, IActorRef? sender)
    {
        if (!node.HasStarted || !PeerId.IsValid(message.From))
            return null;
        var address = sender?.Path.Address;
        var peer = node.Authentication.Authenticator is null && address is { Host: not null }
            ? At(address, message)
            : message.From;
        if (peers.Find(peer)?.Peer is not { } known)
            return peer;
        if (message is SessionProtocol.Hello hello)
            known.OnHello(new(hello.From, address, hello.IsUnnamed, hello.KeepAlive, hello.Cluster));
        else
            known.OnSessionContinued(message.From, address);
        return peer;
    }

    private PeerId At(Address address, SessionProtocol.IInbound message)
    {
        var name = message.From;
        var isOwnName = name == node.Name;
        if (isOwnName && (node.Settings.Node.Length > 0 || name != address.System))
            return name;
        if (AddedAt(address, name) is { } added)
            return added;
        var holder = isOwnName ? null : peers.Find(name)?.Peer;
        if (holder?.Origin?.Address == address || (holder is { TakesMessages: true } && name != address.System))
            return name;
        var own = ByAddress(address, name);
        if (name != address.System)
            return peers.Find(own)?.Peer.Origin?.Name == name || IsOfOtherClient(holder, message) ? own : name;
        if (isOwnName || peers.Find(own) is not null)
            return own;
        return holder is not null && (IsTaken(holder, address, message) || IsOfOtherClient(holder, message))
            ? own
            : name;
    }

    // The pods of one client often share their settings, and under one name they would get each other's replies. A new
    // session takes the name only from a client whose connection has ended, as after a restart at another address.
    private bool IsOfOtherClient(Peer? holder, SessionProtocol.IInbound message) =>
        holder is { TakesMessages: false, Role.IsHeld: false, Origin.Address.Host: not null }
        && !peers.IsMember(holder.Id)
        && (message is not SessionProtocol.Hello || holder.Origin is not { IsDisconnected: true });

    // Returns whether a name belongs to another node than the sender, and the sender may well have the same. The first
    // unnamed node keeps its name. Only a hello says that its sender is unnamed, so a frame follows the latest hello.
    private bool IsTaken(Peer holder, Address address, SessionProtocol.IInbound message)
    {
        if (message is not SessionProtocol.Hello hello)
            return holder.Origin is { IsUnnamed: true };
        if (!hello.IsUnnamed || holder is { Origin: null, TakesMessages: false } || peers.IsAwaited(holder))
            return false;
        var known = holder.Address is { } path ? RemoteTransport.Parse(path).Address : null;
        if (known == address)
            return false; // Another thread is adding the peer, and the address book does not list it yet.
        if (known is not null)
            node.MessageLog.Sessions.DuplicateNodeName(holder.Id, address, known);
        return true;
    }

    private static PeerId ByAddress(Address address, string name) =>
        address.HostPort() is var own && PeerId.IsValid(own) ? own : name;

    private PeerId? AddedAt(Address address, string name)
    {
        var added = peers.Book.At(address);
        if (added.Contains(name))
            return name;
        return added is [var first, ..] && peers.Find(first) is { } gate
            && !NameCheck.IsAnotherNode(gate.Peer, address, name, node)
                ? first
                : (PeerId?)null;
    }
}
