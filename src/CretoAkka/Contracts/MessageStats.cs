using CretoAkka.Core.Queues;
using CretoAkka.Metrics;

namespace CretoAkka;

/// <summary>
/// Statistics of the messages to one peer: how many are waiting, and the outcomes of earlier messages. Immutable.
/// </summary>
/// <remarks>The counters of a busy peer can lag by about 25 ms.</remarks>
/// <param name="Queued">The number of messages that wait to be sent.</param>
/// <param name="QueuedBytes">The size of the messages that wait, in bytes.</param>
/// <param name="Outstanding">The number of messages that were sent and are not acknowledged yet.</param>
/// <param name="IsEstablished">Whether this node has an open session with the peer.</param>
/// <param name="Ignored">
/// The number of messages from the peer that belong to no session of this node, or break the session's rules.
/// </param>
/// <param name="Ledger">
/// The number of messages by outcome. Every accepted message is in exactly one of the ledger's categories.
/// </param>
public sealed record MessageStats(
    int Queued, long QueuedBytes, int Outstanding, bool IsEstablished, long Ignored, PendingLedger Ledger)
{
    /// <summary>
    /// The number of messages that were sent while the circuit was open or half-open. Such sending is rate-limited:
    /// critical messages go first, then normal ones.
    /// </summary>
    public long Trickled { get; init; }

    /// <summary>
    /// The number of messages that named this peer as their sender, but failed authentication and were dropped. Anyone
    /// may have sent them, so they do not count against the peer. On a node with an authenticator, a message fails if
    /// its signature or authentication code is missing or wrong. On a node without an authenticator, a message fails if
    /// it is authenticated.
    /// </summary>
    public long Unauthenticated { get; init; }

    /// <summary>
    /// The number of unexpected session messages, by kind. Includes the messages that <see cref="Ignored"/> and
    /// <see cref="Unauthenticated"/> count.
    /// </summary>
    public Counts<SessionAnomaly> Anomalies { get; init; }

    /// <summary>
    /// Whether senders should slow down, because one message class has filled most of its queue. See
    /// <see cref="Circuits.CircuitProtocol.PeerBusy"/>.
    /// </summary>
    public bool IsBusy { get; init; }

    /// <summary>The statistics of critical messages.</summary>
    public ClassStats Critical { get; init; }

    /// <summary>The statistics of normal messages.</summary>
    public ClassStats Normal { get; init; }

    /// <summary>The statistics of bulk messages.</summary>
    public ClassStats Bulk { get; init; }

    internal const int Classes = 3;

    /// <summary>Adds messages that were delivered without passing through the queue.</summary>
    /// <param name="passed">The number of messages that bypassed the queue, by class: critical, normal, bulk.</param>
    internal MessageStats WithPassed(long[] passed)
    {
        var (critical, normal, bulk) =
            (Delivered(ref passed[0]), Delivered(ref passed[1]), Delivered(ref passed[2]));
        return this with
        {
            Ledger = Ledger + critical + normal + bulk,
            Critical = Critical with { Ledger = Critical.Ledger + critical },
            Normal = Normal with { Ledger = Normal.Ledger + normal },
            Bulk = Bulk with { Ledger = Bulk.Ledger + bulk },
        };
    }

    private static PendingLedger Delivered(ref long passed)
    {
        var count = Volatile.Read(ref passed);
        return new() { Accepted = count, Delivered = count };
    }

    internal static readonly MessageStats Nothing = new(0, 0, 0, false, 0, default);
}
