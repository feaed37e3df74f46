using Akka.Actor;
using CretoAkka.Peers;
using CretoAkka.Transports;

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
    private Address? _address = AddressOf(peer.Address);
    private (string Name, bool IsAnother)? _logged;

    /// <summary>Whether the latest answer came from another node.</summary>
    public bool IsRefusing => _logged is { IsAnother: true };

    /// <summary>Returns whether a name at a peer's address shows that another node is there. Thread-safe.</summary>
    /// <remarks>
    /// The name of the actor system is part of the address, and many nodes may share it. So it proves nothing that
    /// another peer has this name.
    /// </remarks>
    public static bool IsAnotherNode(Peer peer, Address address, string name, NodeContext node) =>
        name != peer.Id.Value
        && (peer.MustGiveOwnName
            || (name != address.System && PeerId.IsValid(name)
                && AddressOf(node.Peers.Find(name)?.Peer.Address) is { } other && other != address));

    /// <summary>Returns whether an answer comes from another node.</summary>
    /// <remarks>
    /// A client has no address of its own, and its port may pass to any process. Only the process that sends the
    /// client's frames counts as the client.
    /// </remarks>
    public bool IsAnotherNode(string name, long incarnation) => _address is not null
        ? IsAnotherNode(peer, _address, name, node)
        : peer is { TakesMessages: false, InboundProcess: not 0 and var known } && known != incarnation;

    /// <summary>Forgets the earlier answers, because the application has given the peer an address again.</summary>
    /// <returns>Whether the peer is now at another node.</returns>
    public bool MoveTo(string path)
    {
        var before = _address;
        _address = AddressOf(path);
        RequireOwnName(false);
        return _address != before;
    }

    /// <summary>Returns whether an answer comes from the peer. Warns once of a different name.</summary>
    public bool Accepts(string name, long incarnation)
    {
        if (_address is null)
            return !IsAnotherNode(name, incarnation);
        if (name == peer.Id.Value)
        {
            RequireOwnName(true);
            _logged = null;
            return true;
        }
        var isAnother = IsAnotherNode(name, incarnation);
        // Nodes that share this node's name are told apart by their addresses, as intended.
        if (_logged != (name, isAnother) && (isAnother || name != node.Name))
            node.MessageLog.Sessions.OtherName(peer.Id, _address, name, isAnother);
        RequireOwnName(isAnother);
        _logged = (name, isAnother);
        return !isAnother;
    }

    private void RequireOwnName(bool isRequired) => peer.MustGiveOwnName = isRequired;

    private static Address? AddressOf(string? path) => path is null ? null : RemoteTransport.Parse(path).Address;
}
