using Akka.Actor;
using Akka.Cluster;
using static Akka.Cluster.ClusterEvent;

namespace CretoAkka.Clustering;

/// <summary>Finds the nodes that take over a name although they are only weakly up. Used only by the sensor.</summary>
/// <remarks>
/// Akka.Cluster lets no node come up while another is unreachable. Without downing, the successor of a crashed process
/// would therefore wait for its own predecessor for ever.
/// </remarks>
/// <param name="nameOf">Returns the name of a node, or null if it is no peer.</param>
/// <param name="isDeclared">Returns whether a name is a member's, even if no process of that name is left.</param>
internal sealed class Successors(Func<Member, PeerId?> nameOf, Func<PeerId, bool> isDeclared)
{
    private readonly Dictionary<Address, Member> _members = [];
    private readonly HashSet<Address> _unreachable = [];

    public IEnumerable<Member> All => _members.Values.Where(Contains);

    /// <summary>Returns whether a node is weakly up, and is the only reachable process of a name in use.</summary>
    public bool Contains(Member node)
    {
        if (node.Status != MemberStatus.WeaklyUp || _unreachable.Contains(node.Address) || nameOf(node) is not { } name)
            return false;
        var earlier = _members.Values.Where(other => other.Address != node.Address && nameOf(other) == name).ToList();
        return (earlier.Count > 0 || isDeclared(name)) && earlier.TrueForAll(old => _unreachable.Contains(old.Address));
    }

    /// <summary>Applies a snapshot or an event of the cluster.</summary>
    public void Apply(object change)
    {
        switch (change)
        {
            case CurrentClusterState state:
                foreach (var member in state.Members)
                    _members[member.Address] = member;
                _unreachable.UnionWith(state.Unreachable.Select(member => member.Address));
                break;
            case MemberRemoved removed:
                if (_members.GetValueOrDefault(removed.Member.Address)?.UniqueAddress == removed.Member.UniqueAddress)
                    _members.Remove(removed.Member.Address);
                _unreachable.Remove(removed.Member.Address);
                break;
            case IMemberEvent changed:
                _members[changed.Member.Address] = changed.Member;
                break;
            case UnreachableMember gone:
                _unreachable.Add(gone.Member.Address);
                break;
            case ReachableMember back:
                _unreachable.Remove(back.Member.Address);
                break;
        }
    }
}
