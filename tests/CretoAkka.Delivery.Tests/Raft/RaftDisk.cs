using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>The state of a member that survives a restart.</summary>
internal sealed class RaftDisk
{
    public long Term { get; set; }

    public string? VotedFor { get; set; }

    public List<Entry> Log { get; } = [];

    /// <summary>The newest configuration in the log, committed or not. Empty on a node that waits to join.</summary>
    public Member[] Members { get; private set; } = [];

    public string[] Voters => [.. Members.Where(member => member.IsVoter).Select(member => member.Name)];

    /// <summary>The length of the log up to and including the newest configuration.</summary>
    public int ConfiguredAt { get; private set; }

    public long LastTerm => TermBefore(Log.Count);

    public long TermBefore(int position) => position == 0 ? 0 : Log[position - 1].Term;

    public void Add(Entry entry)
    {
        Log.Add(entry);
        if (entry.Members is { } members)
            (Members, ConfiguredAt) = (members, Log.Count);
    }

    /// <summary>Stores a leader's entries, unless they do not follow on from this log.</summary>
    /// <param name="next">The position from which the leader should go on.</param>
    public bool TryStore(Append append, out int next)
    {
        next = Math.Min(append.Start, Log.Count);
        if (next < append.Start)
            return false;
        if (TermBefore(next) != append.TermBefore)
        {
            next = Log.FindIndex(entry => entry.Term == TermBefore(append.Start));
            return false;
        }
        foreach (var entry in append.Entries)
        {
            if (next < Log.Count && Log[next].Term != entry.Term)
                Truncate(next);
            if (next++ == Log.Count)
                Add(entry);
        }
        return true;
    }

    private void Truncate(int length)
    {
        Log.RemoveRange(length, Log.Count - length);
        ConfiguredAt = Log.FindLastIndex(entry => entry.Members is not null) + 1;
        Members = Log[ConfiguredAt - 1].Members!;
    }
}
