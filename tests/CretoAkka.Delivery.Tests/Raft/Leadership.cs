using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Replicates the log during one term in which this member leads, and hands over to a successor.</summary>
internal sealed class Leadership(string self, string address, RaftDisk disk, IRaftTransport transport)
{
    private const int MaxBatch = 100;

    private readonly Dictionary<string, int> _next = [], _stored = [];

    public int Committed { get; private set; }

    /// <summary>The member that takes over once it has the whole log. Until then, the leader takes no writes.</summary>
    public string? Successor { get; set; }

    public int StoredBy(string member) => member == self ? disk.Log.Count : _stored.GetValueOrDefault(member);

    /// <summary>Adds a write and sends all new entries. During a transfer, adds nothing.</summary>
    public void Write()
    {
        if (Successor is null)
            disk.Add(new(disk.Term));
        foreach (var member in disk.Members.Where(member => member.Name != self))
            Replicate(member);
    }

    public void OnReply(AppendReply reply)
    {
        if (Array.Find(disk.Members, member => member.Name == reply.From) is not { } follower)
            return;
        if (!reply.IsAccepted)
        {
            (_next[reply.From], _stored[reply.From]) = (reply.Next, 0); // The next write repeats the entries.
            return;
        }
        _stored[reply.From] = reply.Next;
        Commit();
        if (follower.IsVoter && Committed >= disk.ConfiguredAt && !disk.Voters.Contains(self))
            Successor ??= reply.From; // A removed leader leads until its removal is committed.
        if (_next[reply.From] < disk.Log.Count)
            Replicate(follower);
        else if (reply.From == Successor && reply.Next == disk.Log.Count)
            transport.Send(follower, new TimeoutNow(self, disk.Term));
    }

    private void Commit()
    {
        var onMajority = disk.Voters.Select(StoredBy).OrderDescending().ElementAt(disk.Voters.Length / 2);
        if (disk.TermBefore(onMajority) == disk.Term)
            Committed = Math.Max(Committed, onMajority);
    }

    private void Replicate(Member to)
    {
        var start = _next.GetValueOrDefault(to.Name, disk.Log.Count - 1);
        Entry[] entries = [.. disk.Log.Skip(start).Take(MaxBatch)];
        _next[to.Name] = start + entries.Length;
        transport.Send(to, new Append(self, address, disk.Term, start, disk.TermBefore(start), entries, Committed));
    }
}
