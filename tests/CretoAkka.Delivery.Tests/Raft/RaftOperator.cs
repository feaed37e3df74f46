using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>The individual steps of a change. Each step waits for its result, as an operator would.</summary>
internal sealed class RaftOperator(RaftGroup group)
{
    public string Leader => group.Leader!.Name;

    public Member[] Members => group.Leader!.Disk.Members;

    public string[] Followers => [.. group.Leader!.Disk.Voters.Where(voter => voter != Leader)];

    /// <summary>Writes the first configuration to the disks of its members.</summary>
    public void Bootstrap(params string[] names)
    {
        foreach (var name in names)
        {
            group.Disks[name] = new();
            group.Disks[name].Add(new(0, [.. names.Select(voter => new Member(voter, group.AddressOf(voter), true))]));
        }
    }

    public Member[] Without(string name) => [.. Members.Where(member => member.Name != name)];

    public Member[] With(string name, bool isVoter) => [.. Without(name), new(name, group.AddressOf(name), isVoter)];

    public void Commit(Member[] members)
    {
        var leader = group.Leader!;
        group.Tell(leader.Name, new Reconfigure(members));
        group.PassUntil(() => group.Committed >= leader.Disk.ConfiguredAt);
        group.PassUntil(() => members.Any(member => member.Name == group.Leader?.Name));
        AwaitWrite();
    }

    public void Transfer(string successor)
    {
        var before = Leader;
        group.Tell(before, new TransferTo(successor));
        group.PassUntil(() => group.Leader is { } leader && leader.Name != before);
        AwaitWrite();
    }

    /// <summary>Waits for the commit of a new entry, one that is not yet in any log.</summary>
    public void AwaitWrite()
    {
        var written = group.Disks.Values.Max(disk => disk.Log.Count);
        group.PassUntil(() => group.Committed > written);
    }

    /// <summary>Waits until a member has all entries committed so far, and the leader knows it.</summary>
    public void AwaitCatchUp(string name)
    {
        var committed = group.Committed;
        group.PassUntil(() => group[name].Committed >= committed && group.Leader?.StoredBy(name) > committed);
    }
}
