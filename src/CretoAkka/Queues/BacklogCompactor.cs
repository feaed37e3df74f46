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
    public Outgoing Compact(Outgoing message)
    {
        var (type, compact) = (message.Message.GetType(), message.WithoutObject(codec));
        if (!_isReadable.TryGetValue(type, out var isReadable))
            _isReadable[type] = isReadable = compact.Message.GetType() == type;
        return isReadable ? compact : message;
    }
}
