using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Core.Streams;
using CretoAkka.Payloads;
using CretoAkka.Senders;
using CretoAkka.Wire;

namespace CretoAkka.Sessions;

/// <summary>Everything that the channels of one node share. Thread-safe.</summary>
/// <param name="Name">The name of this node.</param>
/// <param name="Incarnation">Identifies this process. Every process at this address has another number.</param>
/// <param name="Settings">The settings of the node.</param>
/// <param name="Codec">Writes and reads messages.</param>
/// <param name="Traits">The declared traits of message types.</param>
/// <param name="Queues">The limit for all queues together.</param>
/// <param name="Connect">Creates the transport to an address.</param>
/// <param name="NextNonce">Returns a number that no peer can guess.</param>
/// <param name="Authentication">The authentication of this node.</param>
/// <param name="Publish">Publishes an event.</param>
/// <param name="MessageLog">Reports why messages do not arrive.</param>
internal sealed record LinkNode(
    string Name,
    long Incarnation,
    CretoSettings Settings,
    PayloadCodec Codec,
    TraitsTable Traits,
    QueueBudget Queues,
    Func<string, IPeerTransport> Connect,
    Func<ulong> NextNonce,
    NodeAuthentication Authentication,
    Action<object> Publish,
    MessageLog MessageLog)
{
    /// <summary>
    /// Returns a sentence that says why a peer without an address receives no messages, and what to do.
    /// </summary>
    public required Func<PeerId, string> WhyNoAddress { get; init; }

    /// <summary>
    /// Returns how long other members go first when all of them want to ask a peer at the same time.
    /// </summary>
    public Func<PeerId, TimeSpan> TurnAt { get; init; } = static _ => TimeSpan.Zero;

    /// <summary>The highest wire version that this node announces.</summary>
    public int HighestVersion { get; init; } = SessionProtocol.WireVersion;

    /// <summary>Returns how many messages of a peer that is cut off the other peers can take over now.</summary>
    public Func<int> RoomAtOtherPeers { get; init; } = static () => 0;

    /// <summary>Returns how many messages wait for any healthy peer.</summary>
    public Func<int> HeldMessages { get; init; } = static () => 0;

    /// <summary>The memory for large messages of all peers that have not arrived whole yet.</summary>
    public ReassemblyBudget Reassemblies { get; } = new(
        Math.Max(Settings.Fallback.MaxTotalBytes, (long)Codec.MaxMessageBytes + RouteEnvelope.Characters),
        Settings.Default.Circuit.OpenTimeout);

    /// <summary>What this node has received in the sessions of its peers.</summary>
    public InboundStates InboundStates { get; } = new(Settings.Quorum.RetainRecord, Settings.MaxPeers);
}

/// <summary>Counts the queued bytes of all peers of a node. Thread-safe.</summary>
/// <remarks>
/// If there are too many, each queue above an equal share must drop messages. So the backlog of one peer costs no other
/// peer its messages. Then at least one queue is above its share, and drops messages when it is next checked; until
/// then at most twice the limit is queued.
/// </remarks>
internal sealed class QueueBudget(long maxBytes)
{
    private long _bytes;
    private int _queues;

    /// <summary>The number of queued bytes.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Returns whether the limit is exceeded and a queue of this size must drop messages.</summary>
    public bool IsExceededBy(long queue) =>
        Bytes > maxBytes && queue > maxBytes / Math.Max(1, Volatile.Read(ref _queues));

    /// <summary>Returns by how many bytes a queue of this size may grow before it must drop messages.</summary>
    public long RoomFor(long queue) =>
        Math.Max(
            maxBytes - Bytes, (maxBytes / Math.Max(1, Volatile.Read(ref _queues) + (queue == 0 ? 1 : 0))) - queue);

    /// <summary>Counts the bytes of a broadcast once, however many queues hold them.</summary>
    /// <param name="message">A message that begins or ceases to wait in one queue.</param>
    /// <param name="isWaiting">Whether it begins to wait.</param>
    public void Share(Outgoing message, bool isWaiting)
    {
        if (message.Holders is not { } holders)
            return;
        var others = isWaiting
            ? Interlocked.Increment(ref holders.Value) - 1
            : Interlocked.Decrement(ref holders.Value);
        if (others > 0)
            Interlocked.Add(ref _bytes, isWaiting ? -message.Bytes : message.Bytes);
    }

    /// <summary>Applies the change of one queue's size.</summary>
    public void Change(long before, long after)
    {
        Interlocked.Add(ref _bytes, after - before);
        if (before == 0 && after > 0)
            Interlocked.Increment(ref _queues);
        else if (before > 0 && after == 0)
            Interlocked.Decrement(ref _queues);
    }
}
