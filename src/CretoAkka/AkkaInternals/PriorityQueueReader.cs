using System.Collections;
using System.Reflection;
using Akka.Actor;
using Akka.Dispatch.MessageQueues;

namespace CretoAkka.AkkaInternals;

/// <summary>Lists the messages that wait in one of Akka's two priority mailboxes. Thread-safe.</summary>
internal sealed class PriorityQueueReader
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly object _queueLock;
    private readonly Stack<Envelope> _unstashed;
    private readonly ICollection _heap;
    private readonly Action<Envelope[]> _copyHeap;

    private PriorityQueueReader(
        object queueLock, Stack<Envelope> unstashed, ICollection heap, Action<Envelope[]> copy) =>
        (_queueLock, _unstashed, _heap, _copyHeap) = (queueLock, unstashed, heap, copy);

    private delegate Envelope EnvelopeOf<TEntry>(ref TEntry entry);

    /// <summary>The number of waiting messages, which may be slightly out of date.</summary>
    public int Count => _heap.Count + _unstashed.Count;

    /// <summary>Returns null for any other queue, and if Akka has changed the private members of these two.</summary>
    public static PriorityQueueReader? Of(IMessageQueue queue) =>
        queue is UnboundedPriorityMessageQueue or UnboundedStablePriorityMessageQueue
        && Field(queue, "_lock") is { } queueLock
        && Field(queue, "_prependBuffer") is Stack<Envelope> unstashed
        && Field(Field(queue, "_prioQueue"), "_data") is ICollection heap
        && CopierOf(heap) is { } copy
            ? new(queueLock, unstashed, heap, copy)
            : null;

    /// <summary>Returns the waiting messages in any order. The mailbox is locked while they are copied.</summary>
    public Envelope[] Envelopes()
    {
        lock (_queueLock)
        {
            var envelopes = new Envelope[Count];
            _copyHeap(envelopes);
            _unstashed.CopyTo(envelopes, _heap.Count);
            return envelopes;
        }
    }

    // The stable mailbox wraps each envelope in a private struct.
    private static Action<Envelope[]>? CopierOf(ICollection heap)
    {
        if (heap is List<Envelope> plain)
            return plain.CopyTo;
        if (heap.GetType().GenericTypeArguments is not [{ IsValueType: true } entry]
            || heap.GetType() != typeof(List<>).MakeGenericType(entry)
            || entry.GetProperty(nameof(Envelope), Any)?.GetMethod is not { } getter
            || getter.ReturnType != typeof(Envelope))
            return null;
        Func<List<int>, MethodInfo, Action<Envelope[]>> generic = CopierOfEntries;
        return (Action<Envelope[]>?)generic.Method.GetGenericMethodDefinition().MakeGenericMethod(entry)
            .Invoke(null, [heap, getter]);
    }

    private static Action<Envelope[]> CopierOfEntries<TEntry>(List<TEntry> heap, MethodInfo getter)
    {
        var envelopeOf = getter.CreateDelegate<EnvelopeOf<TEntry>>();
        return envelopes =>
        {
            for (var i = 0; i < heap.Count; i++)
            {
                var entry = heap[i];
                envelopes[i] = envelopeOf(ref entry);
            }
        };
    }

    private static object? Field(object? owner, string name)
    {
        for (var type = owner?.GetType(); type is not null; type = type.BaseType)
        {
            if (type.GetField(name, Any) is { } field)
                return field.GetValue(owner);
        }
        return null;
    }
}
