using Akka.Actor;

namespace CretoAkka.Clustering;

/// <summary>Maps cluster nodes to member names. A plain class that can be tested without an actor.</summary>
/// <param name="self">The name of this node.</param>
/// <param name="selfAddress">The address of this node.</param>
/// <param name="name">Returns the peer name of a cluster node, or null if that node is not a peer.</param>
internal sealed class MemberTable(PeerId self, Address selfAddress, Func<ClusterNode, PeerId?> name)
{
    private readonly Dictionary<PeerId, ClusterNode> _peers = [];
    private readonly Dictionary<Address, PeerId> _names = [];

    /// <summary>
    /// Whether this node itself is up in the cluster. While it is not, the sensor declares no membership.
    /// </summary>
    public bool IsMember { get; private set; }

    /// <summary>All members, this node included.</summary>
    public IEnumerable<PeerId> Members => _peers.Keys.Append(self);

    /// <summary>Returns the member at an address, or null if no member has that address.</summary>
    public PeerId? At(Address address) => _names.TryGetValue(address, out var peer) ? peer : (PeerId?)null;

    /// <summary>Returns the address of a member, or null if no node has that name.</summary>
    public Address? AddressOf(PeerId peer) => _peers.TryGetValue(peer, out var node) ? node.Address : null;

    /// <summary>Returns whether a name belongs to a node at another address.</summary>
    public bool IsElsewhere(PeerId peer, Address address) => _peers.ContainsKey(peer) && At(address) != peer;

    /// <summary>
    /// Adds a node that is up. An earlier node with the same name is replaced, because a node may restart at another
    /// address. An earlier node with the same address is replaced too, because two nodes cannot run at one address.
    /// </summary>
    /// <returns>Whether anything changed.</returns>
    public bool Up(ClusterNode node)
    {
        if (node.Address.Equals(selfAddress))
            return SetIsMember(true);
        if (name(node) is not { } peer || peer == self || At(node.Address) == peer)
            return false;
        if (At(node.Address) is { } replaced)
            _peers.Remove(replaced);
        if (_peers.TryGetValue(peer, out var before))
            _names.Remove(before.Address);
        _peers[peer] = node;
        _names[node.Address] = peer;
        return true;
    }

    /// <summary>
    /// Removes a node that has left. If another node has since taken over its name, the name stays a member.
    /// </summary>
    /// <returns>Whether anything changed.</returns>
    public bool Leave(Address address)
    {
        if (address.Equals(selfAddress))
            return SetIsMember(false);
        return _names.Remove(address, out var peer) && _peers.Remove(peer);
    }

    private bool SetIsMember(bool member)
    {
        var before = IsMember;
        IsMember = member;
        return before != member;
    }
}
