using Akka.Actor;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using CretoAkka.Transports;

namespace CretoAkka.Peers;

/// <summary>Decides which peer a session message comes from. Thread-safe.</summary>
/// <remarks>
/// One node must be one peer, and two nodes must be two, because each peer has one session in each direction. Usually
/// the name in the message is enough. But the application may have added a node under another name, and nodes without
/// <c>creto.node</c> may share the name of their actor system. Then the address decides. When messages are
/// authenticated, only the name is used, because the name is signed and the address is not.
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
            known.OnHello(new(address, hello.IsUnnamed, hello.KeepAlive, hello.Cluster));
        else
            known.OnSessionContinued(address);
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
        if (name != address.System || holder?.Origin?.Address == address)
            return name;
        var own = ByAddress(address, name);
        if (isOwnName || peers.Find(own) is not null)
            return own;
        return holder is not null && IsTaken(holder, address, message) ? own : name;
    }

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
            node.MessageLog.DuplicateNodeName(holder.Id, address, known);
        return true;
    }

    private static PeerId ByAddress(Address address, string name) =>
        address.HostPort() is var own && PeerId.IsValid(own) ? own : name;

    private PeerId? AddedAt(Address address, string name)
    {
        var added = peers.Addresses.At(address);
        if (added.Contains(name))
            return name;
        return added is [var first, ..] && peers.Find(first) is { } gate
            && !NameCheck.IsAnotherNode(gate.Peer, address, name, node)
                ? first
                : (PeerId?)null;
    }
}
