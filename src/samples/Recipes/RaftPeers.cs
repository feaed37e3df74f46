using CretoAkka;

namespace Recipes;

/// <summary>Keeps the circuits in step with the configuration in the log. README.md explains it.</summary>
internal sealed class RaftPeers(PeerCircuits circuits)
{
    private readonly Dictionary<PeerId, string> _added = [];
    private PeerId[] _configured = [];
    private PeerId? _leader;

    // The addresses are those of voters and learners. This node need not be among them.
    public void OnConfiguration(IReadOnlyDictionary<PeerId, string> addresses, IReadOnlyList<PeerId> voters)
    {
        foreach (var (name, address) in addresses.Where(member => member.Key != circuits.Self))
        {
            if (_added.TryAdd(name, address))
                circuits.AddPeer(name, address);
            else
                OnAddress(name, address);
        }
        if (voters.Count > 0) // The log of a new learner is empty.
            circuits.SetMembership((circuits.GetQuorum().Membership?.Epoch ?? 0) + 1, voters);
        _configured = [.. addresses.Keys];
        RemoveFormerMembers();
    }

    public void OnLeader(PeerId leader, long term)
    {
        circuits.SetPrimary(leader, term);
        _leader = leader;
        RemoveFormerMembers();
    }

    public void OnAddress(PeerId member, string address)
    {
        if (!_added.TryGetValue(member, out var before) || address == before)
            return;
        circuits.UpdatePeer(member, address);
        _added[member] = address;
    }

    // A leader that removes itself still needs replies to commit that change.
    private void RemoveFormerMembers()
    {
        foreach (var name in _added.Keys.Except(_configured).Where(name => name != _leader).ToList())
        {
            circuits.RemovePeer(name);
            _added.Remove(name);
        }
    }
}
