using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.ViewChanges;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// The slots between the watermarks: above the last stable checkpoint h, and up to h + L. Messages outside this range
/// are not kept, so memory is bounded.
/// </summary>
internal sealed class SlotLog(ReplicaGroup group, int width)
{
    private readonly Dictionary<long, Slot> _slots = [];
    private readonly Dictionary<long, CommittedSlot> _past = [];
    private long _view;
    private NewViewPlan _plan = NewViewPlan.First;

    /// <summary>h: the last stable checkpoint.</summary>
    public long Stable { get; private set; }

    /// <summary>The last executed sequence number. Never below h.</summary>
    public long Executed { get; private set; }

    public long Last => Stable + width;

    public int OpenCount => _slots.Count;

    public IEnumerable<Slot> InOrder => _slots.Values.OrderBy(slot => slot.Sequence);

    public Slot? Find(long sequence) => _slots.GetValueOrDefault(sequence);

    /// <summary>Gets or creates the slot for a sequence number between the watermarks.</summary>
    public Slot Open(long sequence)
    {
        if (_slots.TryGetValue(sequence, out var slot))
            return slot;
        slot = _slots[sequence] = new(sequence, group);
        slot.EnterView(_view, _plan.For(sequence));
        return slot;
    }

    /// <summary>The certificate of an executed slot above h.</summary>
    public CommittedSlot? Logged(long sequence) => sequence <= Executed ? Find(sequence)?.Certificate : null;

    /// <summary>
    /// The certificate of a slot up to h, kept for replicas that are less than a window behind; null if there is none.
    /// </summary>
    public CommittedSlot? Past(long sequence) => _past.GetValueOrDefault(sequence);

    /// <summary>Returns the next slot and marks it as executed; null if it is not committed.</summary>
    public CommittedSlot? TakeNext()
    {
        if (Find(Executed + 1)?.Certificate is not { } certificate)
            return null;
        Executed++;
        return certificate;
    }

    /// <summary>Moves all slots to a new view, with the batches that its NEW-VIEW assigns.</summary>
    public void EnterView(long view, NewViewPlan plan)
    {
        (_view, _plan) = (view, plan);
        foreach (var slot in _slots.Values)
            slot.EnterView(view, plan.For(slot.Sequence));
    }

    /// <summary>
    /// Advances to a stable checkpoint whose state we hold. Discards the slots up to it, but keeps one window of
    /// certificates.
    /// </summary>
    public void Stabilize(long sequence)
    {
        Stable = sequence;
        Executed = Math.Max(Executed, sequence);
        foreach (var old in _slots.Keys.Where(key => key <= sequence).ToList())
            if (_slots.Remove(old, out var slot) && slot.Certificate is { } certificate)
                _past[old] = certificate;
        foreach (var old in _past.Keys.Where(key => key <= sequence - width).ToList())
            _past.Remove(old);
    }

    /// <summary>Resets execution to an installed state. Later slots are executed again.</summary>
    public void Rewind(long sequence) => Executed = sequence;

    /// <summary>Encodes the progress of the unexecuted slots for a STATUS.</summary>
    public Bytes Progress()
    {
        var open = (int)(Last - Executed);
        Span<byte> progress = stackalloc byte[open];
        var length = 0;
        for (var i = 0; i < open; i++)
        {
            progress[i] = (byte)(Find(Executed + 1 + i)?.Progress ?? SlotProgress.None);
            if (progress[i] != (byte)SlotProgress.None)
                length = i + 1;
        }

        return Bytes.Of(progress[..length]);
    }
}
