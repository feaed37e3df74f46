using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;

namespace CretoAkka.StandIns;

/// <summary>
/// Returns the held messages of a peer whose circuit has closed, ahead of those for other peers. A message that is read
/// again may take far more memory than its bytes, so each batch waits until the peer's queue has taken the last one.
/// Used only by the router.
/// </summary>
internal sealed class ReturningMessages(CircuitGate gate, HeldMessages held, Alternatives peers) : ILocalMessage
{
    private readonly Queue<Pending<HeldMessage>> _rest = new(held.For(gate));
    private long _expected;

    public CircuitGate Gate => gate;

    /// <summary>Whether no message is left, or the peer is no longer healthy.</summary>
    public bool IsOver => !HasNext() || !peers.IsStandIn(gate);

    /// <summary>Removes the next batch from the held messages. It is empty if the peer is not ready for one.</summary>
    public IReadOnlyList<HeldMessage> RemoveBatch(TimeSpan now)
    {
        var ledger = gate.Peer.Counters.MessageStats.Ledger;
        var taken = ledger.Accepted + ledger.Refused;
        if (taken < _expected || !peers.MayAnswer(gate))
            return [];
        List<HeldMessage> batch = [];
        for (var bytes = 0L; batch.Count < peers.Room && bytes < peers.RoomInBytes && HasNext();)
        {
            bytes += _rest.Peek().Bytes;
            if (held.TryRemove(_rest.Dequeue(), now, out var message))
                batch.Add(message);
        }
        _expected = taken + batch.Count;
        return batch;
    }

    // A message may have expired or been passed on in the meantime.
    private bool HasNext()
    {
        while (_rest.TryPeek(out var next) && next.State != PendingState.Queued)
            _rest.Dequeue();
        return _rest.Count > 0;
    }
}
