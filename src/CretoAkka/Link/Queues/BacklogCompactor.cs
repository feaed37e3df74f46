using System.Collections.Concurrent;
using CretoAkka.Payloads;

namespace CretoAkka.Queues;

/// <summary>Lets go of the objects of messages in a backlog, and keeps only their bytes. Thread-safe.</summary>
/// <remarks>
/// The limits count bytes, but an object often takes several times as much memory as its bytes, and may refer to a
/// large buffer. The few uses of the object, such as the report of a drop, get a copy that is read from the bytes.
/// </remarks>
internal sealed class BacklogCompactor(PayloadCodec codec, QueueBudget budget)
{
    private const int MaxKeptObjects = 16;

    private readonly MessageSource _ofSession = new(message => codec.ReadOwn(message, isPlain: false));
    private readonly MessageSource _ofPlain = new(message => codec.ReadOwn(message, isPlain: true));

    // A serializer may be able to write a type but not to read it. So the first message of each type is read back.
    private readonly ConcurrentDictionary<(Type, bool IsPlain), bool> _isReadable = new();

    /// <summary>Returns whether a queue that holds so many messages should compact the next one.</summary>
    public bool IsNeeded(long messages) => messages >= MaxKeptObjects || budget.HasBacklog;

    /// <summary>Returns a serialized message without its object, unless this node cannot read its type.</summary>
    /// <param name="message">The message.</param>
    /// <param name="hasReceipt">Whether a receipt names the object, which its sender may know by its identity.</param>
    /// <param name="isPlain">Whether the message was serialized for a peer without a session.</param>
    public Outgoing Compact(Outgoing message, bool hasReceipt, bool isPlain)
    {
        var (type, source) = (message.Message.GetType(), isPlain ? _ofPlain : _ofSession);
        var compact = message with { Message = source };
        if (!_isReadable.TryGetValue((type, isPlain), out var isReadable))
            _isReadable[(type, isPlain)] = isReadable = compact.Restore()?.GetType() == type;
        return !isReadable ? message
            : hasReceipt ? message with { Message = source with { Original = new(message.Message) } }
            : compact;
    }
}
