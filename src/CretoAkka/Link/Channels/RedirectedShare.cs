using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Payloads;

namespace CretoAkka.Channels;

/// <summary>
/// Counts the messages in one peer's queue that were meant for other peers. They have a share of the queue, so that
/// neither they nor the peer's own messages starve. Used only by the actor of the peer's circuit.
/// </summary>
/// <remarks>
/// Relayed votes get a quarter of <c>max-queue-bytes</c>, and after the grace period also a quarter of
/// <c>max-queue-size</c>. They are dropped before this node's own messages.
/// </remarks>
internal sealed class RedirectedShare(FallbackSettings settings, OutboundQueue<Outgoing> queue)
{
    /// <summary>The share is the limit of the queue, divided by this number.</summary>
    public const int Divisor = 4;

    private Dictionary<Pending<Outgoing>, int>? _messages; // With their first size, which may change.
    private long _bytes;

    /// <summary>Whether the peer can take more, without dropping any of its own messages.</summary>
    public bool HasRoom => queue.Footprint - queue.ReservedFootprint < settings.Sizes.ClosedBytes / Divisor
        && (_messages?.Count ?? 0) < MessagesOf(settings)
        && _bytes < settings.Sizes.QueueBytes / Divisor;

    /// <summary>Returns the number of messages in a share.</summary>
    public static int MessagesOf(FallbackSettings settings) => Math.Max(1, settings.MaxQueueSize / Divisor);

    public void Add(Pending<Outgoing> message)
    {
        (_messages ??= []).Add(message, message.Bytes);
        _bytes += message.Bytes;
    }

    /// <summary>Records that a message has ended, whether it was redirected or not.</summary>
    public void OnEnded(Pending<Outgoing> message)
    {
        if (_messages?.Remove(message, out var bytes) == true)
            _bytes -= bytes;
    }
}
