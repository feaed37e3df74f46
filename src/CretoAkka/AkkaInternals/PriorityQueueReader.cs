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
    private readonly Type _entry;
    private readonly PropertyInfo? _envelopeOfEntry; // Null if the entries are the envelopes themselves.

    private PriorityQueueReader(
        object queueLock, Stack<Envelope> unstashed, ICollection heap, Type entry, PropertyInfo? envelopeOfEntry) =>
        (_queueLock, _unstashed, _heap, _entry, _envelopeOfEntry) =
        (queueLock, unstashed, heap, entry, envelopeOfEntry);

    /// <summary>Returns null for any other queue, and if Akka has changed the private members of these two.</summary>
    public static PriorityQueueReader? Of(IMessageQueue queue)
    {
        if (queue is not (UnboundedPriorityMessageQueue or UnboundedStablePriorityMessageQueue)
            || Field(queue, "_lock") is not { } queueLock
            || Field(queue, "_prependBuffer") is not Stack<Envelope> unstashed
            || Field(Field(queue, "_prioQueue"), "_data") is not ICollection heap
            || heap.GetType().GenericTypeArguments is not [var entry])
            return null;
        var envelope = entry.GetProperty(nameof(Envelope), Any);
        return entry == typeof(Envelope) || envelope?.PropertyType == typeof(Envelope)
            ? new(queueLock, unstashed, heap, entry, envelope)
            : null;
    }

    /// <summary>Returns the waiting messages in any order. The mailbox is locked only while they are copied.</summary>
    public IEnumerable<object> Messages()
    {
        Envelope[] unstashed;
        Array entries;
        lock (_queueLock)
        {
            unstashed = [.. _unstashed];
            entries = Array.CreateInstance(_entry, _heap.Count);
            _heap.CopyTo(entries, 0);
        }
        return entries.Cast<object>()
            .Select(entry => (Envelope)(_envelopeOfEntry?.GetValue(entry) ?? entry))
            .Concat(unstashed)
            .Select(envelope => envelope.Message);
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
