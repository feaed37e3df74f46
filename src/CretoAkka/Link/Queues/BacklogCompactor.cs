using System.Collections.Concurrent;
using CretoAkka.Payloads;

namespace CretoAkka.Queues;

/// <summary>Lets go of the objects of messages in a backlog, and keeps only their bytes. Thread-safe.</summary>
/// <remarks>
/// The limits count bytes, but an object often takes several times as much memory as its bytes. The few uses of the
/// object, such as the report of a drop, get a copy that is read from the bytes.
/// </remarks>
internal sealed class BacklogCompactor(PayloadCodec codec)
{
    // A serializer may be able to write a type but not to read it. So the first message of each type is read back.
    private readonly ConcurrentDictionary<Type, bool> _isReadable = new();

    /// <summary>Returns a serialized message without its object, unless this node cannot read its type.</summary>
    /// <param name="message">The message.</param>
    /// <param name="hasReceipt">Whether a receipt names the object, which its sender may know by its identity.</param>
    public Outgoing Compact(Outgoing message, bool hasReceipt)
    {
        var type = message.Message.GetType();
        if (!_isReadable.TryGetValue(type, out var isReadable))
            _isReadable[type] = isReadable = message.WithoutObject(codec, false).Restore()?.GetType() == type;
        return isReadable ? message.WithoutObject(codec, hasReceipt) : message;
    }
}
