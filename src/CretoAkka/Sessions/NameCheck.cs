using Akka.Actor;
using CretoAkka.Gates;

namespace CretoAkka.Sessions;

/// <summary>
/// Checks the name under which the node at a peer's address answers. Only sessions without keys need this. Used only by
/// the actor of the peer's circuit.
/// </summary>
/// <remarks>
/// A different name has two causes. Either the application has added the peer under a name of its own choice, which is
/// harmless, or another node has taken over the address and must not get the peer's messages.
/// </remarks>
internal sealed class NameCheck(Peer peer, NodeContext node)
{
    private (string Name, bool IsAnother)? _logged;

    /// <summary>Returns whether a name at a peer's address shows that another node is there. Thread-safe.</summary>
    /// <remarks>
    /// The name of the actor system is part of the address, and many nodes may share it. So it proves nothing that
    /// another peer has this name.
    /// </remarks>
    public static bool IsAnotherNode(Peer peer, Address address, string name, NodeContext node) =>
        name != peer.Id.Value
        && (peer.HasGivenOwnName
            || (name != address.System
                && node.AddressOf(name) is { } other
                && RemoteTransport.Parse(other).Address != address));

    /// <summary>Returns whether an answer with this name comes from the peer. Warns once of a different name.</summary>
    public bool Accepts(string name)
    {
        if (peer.Address is not { } path)
            return true;
        if (name == peer.Id.Value)
        {
            (peer.HasGivenOwnName, _logged) = (true, null);
            return true;
        }
        var address = RemoteTransport.Parse(path).Address;
        var isAnother = IsAnotherNode(peer, address, name, node);
        // Nodes that share this node's name are told apart by their addresses, as intended.
        if (_logged != (name, isAnother) && (isAnother || name != node.Name))
            node.MessageLog.OtherName(peer.Id, address, name, isAnother);
        _logged = (name, isAnother);
        return !isAnother;
    }
}
