namespace CretoAkka.Gates.CallRules;

/// <summary>Notices that callers give up on all calls to a peer, which hides a hang. Thread-safe.</summary>
/// <remarks>That is worth a warning, but is no failure: the slowest healthy peer of a quorum looks the same.</remarks>
internal sealed class CancelledCalls
{
    private const int MinCalls = 10;

    // A shorter call has probably lost a race against another peer.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(50);

    // One batch that is cancelled as a whole says nothing about the peer.
    private static readonly TimeSpan MinPeriod = TimeSpan.FromSeconds(10);

    private int _inARow;
    private long _firstAt;

    public void OnAnswer()
    {
        if (_inARow != 0) // If every call wrote the field, the threads would contend for its cache line.
            _inARow = 0;
    }

    /// <summary>Records a call that does not count because its caller gave up.</summary>
    /// <returns>Whether that has gone on for long enough to warn.</returns>
    public bool Record(TimeSpan waited, TimeSpan now)
    {
        if (waited < MinWait)
            return false;
        if (Volatile.Read(ref _inARow) == 0)
            Volatile.Write(ref _firstAt, now.Ticks);
        return Interlocked.Increment(ref _inARow) >= MinCalls
            && now.Ticks - Volatile.Read(ref _firstAt) >= MinPeriod.Ticks;
    }
}
