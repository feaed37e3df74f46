using CretoAkka.Core.Queues;
using CretoAkka.Metrics;

namespace CretoAkka.Peers;

/// <summary>
/// Passes the message statistics of one peer from the circuit's actor to any thread. They change with every message and
/// are seldom read, so it is the reader that allocates the <see cref="MessageStats"/>. Thread-safe.
/// </summary>
internal sealed class PublishedMessageStats
{
    private readonly Lock _lock = new();
    private MessageCounts _counts;
    private MessageStats? _read;

    /// <summary>Replaces the counters. Only one thread may write at a time.</summary>
    public void Write(in MessageCounts counts)
    {
        if (counts == _counts)
            return;
        lock (_lock)
        {
            _counts = counts;
            _read = null;
        }
    }

    public MessageStats Read()
    {
        lock (_lock)
            return _read ??= _counts.ToStats();
    }
}

/// <summary>The counters from which a <see cref="MessageStats"/> is derived.</summary>
internal readonly record struct MessageCounts(
    ClassStats Critical,
    ClassStats Normal,
    ClassStats Bulk,
    SessionCounts Session,
    Counts<SessionAnomaly> Anomalies,
    bool IsBusy)
{
    public MessageStats ToStats() => new(
        Critical.Waiting + Normal.Waiting + Bulk.Waiting,
        Critical.WaitingBytes + Normal.WaitingBytes + Bulk.WaitingBytes,
        Session.Outstanding,
        Session.IsEstablished,
        Ignored: Anomalies.Sum - Unauthenticated - Anomalies[SessionAnomaly.UnreadablePayload],
        Critical.Ledger + Normal.Ledger + Bulk.Ledger)
    {
        Unauthenticated = Unauthenticated,
        Anomalies = Anomalies,
        Trickled = Session.SentWhileOpen,
        IsBusy = IsBusy,
        Critical = Critical,
        Normal = Normal,
        Bulk = Bulk,
    };

    private long Unauthenticated => Anomalies[SessionAnomaly.Unauthenticated];
}

/// <summary>The counters of the session with one peer.</summary>
/// <param name="IsEstablished">Whether the peer has accepted the session.</param>
/// <param name="Outstanding">The number of messages that were sent but not acknowledged.</param>
/// <param name="SentWhileOpen">The number of messages that were sent while the circuit was not closed.</param>
internal readonly record struct SessionCounts(bool IsEstablished, int Outstanding, long SentWhileOpen);
