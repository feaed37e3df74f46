using static ActorRaft.RaftProtocol;

namespace ActorRaft;

/// <summary>One member's log, in memory.</summary>
internal sealed class RaftLog
{
    // A batch must fit a frame of Akka.Remote, which has 128,000 bytes.
    private const int MaxBatchEntries = 100;
    private const int MaxBatchCharacters = 32_000;

    private readonly List<Entry> _entries = [];

    public int LastIndex => _entries.Count;

    public long LastTerm => TermAt(LastIndex);

    /// <summary>A majority has the entries up to this index, and no leader will replace them.</summary>
    public int CommitIndex { get; private set; }

    public LogContents Contents => new([.. _entries], CommitIndex);

    public long TermAt(int index) => index == 0 ? 0 : _entries[index - 1].Term;

    public void Add(Entry entry) => _entries.Add(entry);

    public void Commit(int index) => CommitIndex = Math.Max(CommitIndex, index);

    public bool IsNewerThan(int lastIndex, long lastTerm) => (LastTerm, LastIndex).CompareTo((lastTerm, lastIndex)) > 0;

    /// <summary>Returns the entries that follow an index, as many as fit a batch, and at least one.</summary>
    public Entry[] BatchAfter(int index)
    {
        var characters = 0;
        return [.. _entries.Skip(index).Take(MaxBatchEntries).TakeWhile(Fits)];

        bool Fits(Entry entry, int position) =>
            (characters += entry.Value?.Length ?? 0) <= MaxBatchCharacters || position == 0;
    }

    /// <summary>Stores a leader's entries. Returns false if the entry before them is missing or differs.</summary>
    public bool TryAppend(Append append)
    {
        var index = append.After;
        if (index > LastIndex || TermAt(index) != append.AfterTerm)
            return false;
        foreach (var entry in append.Entries)
        {
            // Only a conflict removes entries, so that a repeated message cannot shorten the log.
            if (index < LastIndex && _entries[index].Term != entry.Term)
                _entries.RemoveRange(index, LastIndex - index);
            if (index == LastIndex)
                Add(entry);
            index++;
        }
        Commit(Math.Min(append.CommitIndex, index));
        return true;
    }
}
