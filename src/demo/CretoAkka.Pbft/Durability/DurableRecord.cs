using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Durability;

/// <summary>The kind of a durable record. The values are stored on disk: never reuse one.</summary>
public enum RecordKind : byte
{
    /// <summary>The accepted proposal for a sequence number.</summary>
    Accepted = 1,

    /// <summary>The prepared certificate for a sequence number, with its batch.</summary>
    Prepared = 2,

    /// <summary>The view that the replica is in or is changing to.</summary>
    View = 3,

    /// <summary>The last stable checkpoint and its state.</summary>
    Checkpoint = 4,

    /// <summary>Whether the replica is recovering from the loss of its log.</summary>
    Recovery = 5,
}

/// <summary>
/// Replica state that must survive a crash. The key is the kind and the sequence number; a later record replaces an
/// earlier one with the same key. <see cref="RecordKind.Accepted"/> and <see cref="RecordKind.Prepared"/> records up to
/// the sequence number of the last <see cref="RecordKind.Checkpoint"/> are obsolete, and deleting them is optional.
/// Immutable.
/// </summary>
/// <param name="Kind">The kind of record.</param>
/// <param name="Sequence">
/// The sequence number of the slot or checkpoint. 0 for the other kinds, so there is only one record of each. A
/// checkpoint replaces any earlier checkpoint.
/// </param>
/// <param name="Content">Opaque bytes of any length, to be stored unchanged.</param>
public sealed record DurableRecord(RecordKind Kind, long Sequence, Bytes Content)
{
    /// <summary>Whether a record that was written before this one may be deleted once this one is on disk.</summary>
    public bool Replaces(DurableRecord earlier) => Kind switch
    {
        RecordKind.Checkpoint => earlier.Kind == RecordKind.Checkpoint
            || (earlier.Kind is RecordKind.Accepted or RecordKind.Prepared && earlier.Sequence <= Sequence),
        _ => earlier.Kind == Kind && earlier.Sequence == Sequence,
    };
}

/// <summary>
/// Reduces the records that a replica has written to those still needed. For hosts that keep a log, and for tests
/// without a disk. Not thread-safe.
/// </summary>
public sealed class DurableState
{
    private readonly Dictionary<(RecordKind Kind, long Sequence), DurableRecord> _records = [];

    /// <summary>The records, in no particular order.</summary>
    public IReadOnlyCollection<DurableRecord> Records => _records.Values;

    /// <summary>Adds a record. Records must be added in the order in which they were written.</summary>
    public void Write(DurableRecord record)
    {
        if (record.Kind == RecordKind.Checkpoint)
            foreach (var (key, earlier) in _records)
                if (record.Replaces(earlier))
                    _records.Remove(key);
        _records[(record.Kind, record.Sequence)] = record;
    }
}
