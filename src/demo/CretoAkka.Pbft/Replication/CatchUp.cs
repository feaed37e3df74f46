namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Whom to ask for what others have executed and we have not. One FETCH at a time. A peer that has brought all we asked
/// for is asked again; one that has not by the next tick has to wait until the others had their turn, so one that lies
/// about its progress, or answers in drops, costs a tick.
/// </summary>
/// <param name="replicas">How many there are.</param>
/// <param name="batch">Places to ask for at once.</param>
/// <param name="answerBytes">The size of a full answer.</param>
internal sealed class CatchUp(int replicas, int batch, int answerBytes)
{
    private readonly long[] _claims = new long[replicas];
    private long _executedAtTick;
    private bool _due = true;
    private int _turn;
    private (long First, long Last)? _range;

    // The bytes that came for the range, and the size of the largest place lately.
    private int _answered;
    private int _largest;

    /// <summary>Whether we asked for this place. Whoever brings it is welcome: the certificate proves itself.</summary>
    public bool Awaits(long sequence) => _range is var (first, last) && sequence >= first && sequence <= last;

    /// <summary>Counts a place that was asked for.</summary>
    public void Brought(int bytes) =>
        (_answered, _largest) = (_answered + bytes, Math.Max(bytes, _largest - (_largest / 8)));

    // An answer of large places is full before it has the whole range. Then nothing more comes without asking again.
    private bool IsAnswerFull => _answered > 0 && _answered + _largest > answerBytes;

    /// <summary>A replica says how far it has executed.</summary>
    public void Heard(int replica, long executed) => _claims[replica] = executed;

    /// <summary>
    /// What more than <paramref name="liars"/> replicas say they have executed: so one that does not lie.
    /// </summary>
    public long Believed(int liars) => _claims.OrderDescending().ElementAt(liars);

    /// <summary>A status interval has passed.</summary>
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
    /// The next FETCH, if it is time for one: somebody is ahead, and we stood still at the last tick, or have executed
    /// all we asked for, or got only a part of it. A replica that moves by itself does not ask for what is in the mail.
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
