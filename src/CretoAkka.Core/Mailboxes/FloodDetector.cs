namespace CretoAkka.Core.Mailboxes;

/// <summary>Decides whether a peer floods a mailbox that it has filled. Not thread-safe.</summary>
/// <remarks>
/// A peer floods if it goes on sending much in several periods in a row. One that awaits <c>SendAsync</c> pauses
/// instead. Its heartbeats are too few to count, and the messages that they take along arrive within one period.
/// </remarks>
internal struct FloodDetector
{
    private const int MinPeriods = 3;

    // In one period, a flood adds this many messages, or makes the peer's backlog grow by this many bytes.
    private const int MinMessages = 200;
    private const int MinGrowth = 4096;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private (TimeSpan Ends, long BytesBefore)? _period;
    private long _added;
    private int _busyPeriods;

    public readonly bool IsFlooding => _busyPeriods >= MinPeriods;

    /// <summary>Takes a reading of a mailbox that the peer's own backlog fills.</summary>
    /// <param name="added">The messages that the peer has added since the last reading.</param>
    /// <param name="bytes">The size of that backlog.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Update(int added, long bytes, TimeSpan now)
    {
        _added += added;
        if (now < _period?.Ends)
            return;
        var isBusy = _period is var (_, before) && (_added >= MinMessages || bytes - before >= MinGrowth);
        _busyPeriods = isBusy ? _busyPeriods + 1 : 0;
        (_period, _added) = ((now + Period, bytes), 0);
    }
}
