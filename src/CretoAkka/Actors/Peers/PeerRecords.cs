using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>Keeps the records of removed peers for a limited time. Not thread-safe.</summary>
/// <param name="retain">How long a record is kept.</param>
/// <param name="maxCount">The maximum number of records. The oldest are removed first.</param>
internal sealed class PeerRecords(TimeSpan retain, int maxCount)
{
    private readonly Dictionary<PeerId, Kept> _records = [];
    private readonly Queue<(PeerId Peer, Kept Kept)> _oldest = [];

    /// <summary>Keeps the record of a peer that is removed.</summary>
    public void Keep(PeerId peer, CircuitRecord record, TimeSpan now)
    {
        var kept = new Kept(record, now + retain);
        _records[peer] = kept;
        _oldest.Enqueue((peer, kept));
        while (_oldest.TryPeek(out var oldest) && (oldest.Kept.Until <= now || _oldest.Count > maxCount))
        {
            _oldest.Dequeue();
            if (ReferenceEquals(_records.GetValueOrDefault(oldest.Peer), oldest.Kept))
                _records.Remove(oldest.Peer);
        }
    }

    /// <summary>Returns the circuits of all peers whose records are kept.</summary>
    public IEnumerable<(PeerId Peer, Circuit Circuit)> At(TimeSpan now) =>
        from pair in _records
        where now < pair.Value.Until
        select (pair.Key, pair.Value.Record.Circuit);

    /// <summary>Returns the record of a peer; null if it has expired.</summary>
    public CircuitRecord? Find(PeerId peer, TimeSpan now) =>
        _records.TryGetValue(peer, out var kept) && now < kept.Until ? kept.Record : null;

    /// <summary>Removes and returns the record of a peer that comes back; null if it has expired.</summary>
    public CircuitRecord? Remove(PeerId peer, TimeSpan now) =>
        _records.Remove(peer, out var kept) && now < kept.Until ? kept.Record : null;

    private sealed class Kept(CircuitRecord record, TimeSpan until)
    {
        public CircuitRecord Record => record;

        public TimeSpan Until => until;
    }
}
