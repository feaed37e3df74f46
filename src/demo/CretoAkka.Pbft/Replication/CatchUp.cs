namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Chooses the peer from which to fetch missing committed slots, one FETCH at a time. A peer that delivers the whole
/// range is asked again. If it has not done so by the next tick, the other peers get their turns first. A peer that
/// lies about its progress or answers slowly therefore costs one tick.
/// </summary>
/// <param name="replicas">The number of replicas.</param>
/// <param name="batch">The maximum number of slots per FETCH.</param>
/// <param name="answerBytes">The size of a full answer.</param>
internal sealed class CatchUp(int replicas, int batch, int answerBytes)
{
    private readonly long[] _claims = new long[replicas];
    private long _executedAtTick;
    private bool _due = true;
    private int _turn;
    private (long First, long Last)? _range;

    // The bytes received for the current range, and a decaying maximum of the slot size.
    private int _answered;
    private int _largest;

    /// <summary>Whether we requested this slot. Any peer may deliver it, because it carries a certificate.</summary>
    public bool Awaits(long sequence) => _range is var (first, last) && sequence >= first && sequence <= last;

    /// <summary>Records the size of a fetched slot.</summary>
    public void Brought(int bytes)
    {
        _answered += bytes;
        _largest = Math.Max(bytes, _largest - (_largest / 8));
    }

    // With large slots, an answer reaches its size limit before the range ends. The rest needs another FETCH.
    private bool IsAnswerFull => _answered > 0 && _answered + _largest > answerBytes;

    /// <summary>Records the last sequence number that a replica claims to have executed.</summary>
    public void Heard(int replica, long executed) => _claims[replica] = executed;

    /// <summary>
    /// The highest sequence number that more than <paramref name="liars"/> replicas claim to have executed. At least
    /// one of them is correct.
    /// </summary>
    public long Believed(int liars) => _claims.OrderDescending().ElementAt(liars);

    /// <summary>Called once per STATUS interval.</summary>
    public void Tick(long executed)
    {
        var stalled = executed == _executedAtTick;
        _executedAtTick = executed;
        if (_range is not null)
            _turn = (_turn + 1) % replicas;
        _due = stalled || _range is not null;
        _range = null;
    }

    /// <summary>
    /// The next FETCH, or null if none is due. A FETCH is due when a peer is ahead and we were stalled at the last
    /// tick, have executed the requested range, or received only part of it. A replica that makes progress on its own
    /// does not fetch slots whose messages are still in flight.
    /// </summary>
    public (int Replica, long First, long Last)? Next(long executed, long lastOpen)
    {
        var done = _range is var (_, last) && (executed >= last || IsAnswerFull);
        if (executed >= lastOpen || (!done && (_range is not null || !_due)))
            return null;

        (_range, _answered) = (null, 0);
        for (var i = 0; i < replicas; i++)
        {
            var replica = (_turn + i) % replicas;
            if (_claims[replica] <= executed)
                continue;
            _turn = replica;
            _range = (executed + 1, Math.Min(Math.Min(_claims[replica], lastOpen), executed + batch));
            return (replica, _range.Value.First, _range.Value.Last);
        }

        return null;
    }
}
