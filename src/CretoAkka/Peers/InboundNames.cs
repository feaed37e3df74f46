using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Sessions;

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
    /// <summary>Returns the peer that has sent a message; null if the message has no valid name.</summary>
    /// <param name="message">The message.</param>
    /// <param name="sender">The actor on the other node that sent the message.</param>
    public PeerId? Of(SessionProtocol.IInbound message, IActorRef? sender)
    {
        var name = message.From;
        if (!PeerId.IsValid(name))
            return null;
        if (node.Authentication.Authenticator is not null || sender?.Path.Address is not { Host: not null } address)
            return name;
        var isOwnName = name == node.Name;
        if (isOwnName && (node.Settings.Node.Length > 0 || name != address.System))
            return name;
        if (AddedAt(address, name) is { } added)
            return added;
        var peer = isOwnName ? ByAddress(address, name) : ClientAt(address, message);
        if (message is SessionProtocol.Hello && peers.Find(peer)?.Peer is { TakesMessages: false } client)
            client.Origin = address;
        return peer;
    }

    // The first unnamed node keeps its name, and each later one is named by its address. Only a hello says that its
    // sender is unnamed. The frames follow it, because the peer with the name of their address exists by then.
    private PeerId ClientAt(Address address, SessionProtocol.IInbound message)
    {
        var name = message.From;
        var holder = peers.Find(name);
        if (holder?.Peer.Origin == address)
            return name;
        if (name == address.System && ByAddress(address, name) is var own
            && (peers.Find(own) is not null
                || (message is SessionProtocol.Hello { IsUnnamed: true } && IsOfAnotherNode(holder, address))))
            return own;
        return name;
    }

    // An added peer that does not answer at its address may have moved, and then keeps its name.
    private static bool IsOfAnotherNode(CircuitGate? holder, Address address) => holder switch
    {
        null => false,
        { Peer.TakesMessages: false } => !holder.Peer.TryClaimOrigin(address),
        _ => holder is { Circuit.State: CircuitState.Closed, Peer.Counters.MessageStats.IsEstablished: true },
    };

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
