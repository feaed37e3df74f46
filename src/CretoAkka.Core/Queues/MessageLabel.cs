using System.ComponentModel;

namespace CretoAkka.Core.Queues;

/// <summary>
/// Describes a message to an <see cref="OutboundQueue{TItem}"/>. The default is a normal message that no other message
/// replaces and that has no expiry of its own.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MessageLabel
{
    /// <summary>The class, which determines what is sent first.</summary>
    public MessageClass Class { get; init; }

    /// <summary>
    /// The key under which newer versions supersede this message; null if there is none. Within a class, a newer
    /// version replaces a waiting older one with the same key. Keys are compared by ordinal.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>The version of the <see cref="Key"/>. A higher number is newer.</summary>
    public long Version { get; init; }

    /// <summary>
    /// The name of the lane to which the message belongs; null if there is none.
    /// <see cref="OutboundQueue{TItem}.AdvanceWatermark"/> ends messages by lane, in all classes.
    /// </summary>
    public string? Lane { get; init; }

    /// <summary>
    /// The position of the message in its <see cref="Lane"/>. The message ends when the lane's watermark reaches this
    /// number.
    /// </summary>
    public long Instance { get; init; }

    /// <summary>The time from which the message is useless; null if only the queue's own limit applies.</summary>
    public TimeSpan? ExpiresAt { get; init; }

    /// <summary>Whether the sender has waited for room, so that the message is never dropped to make room.</summary>
    internal bool IsReserved { get; init; }
}

/// <summary>The class of a message. A class with a lower value is sent first.</summary>
public enum MessageClass
{
    /// <summary>The protocol cannot continue without this message, for example a view change.</summary>
    Critical = -1,

    /// <summary>The default, for example a vote.</summary>
    Normal = 0,

    /// <summary>Part of a data transfer. Bulk messages are sent when nothing else waits.</summary>
    Bulk = 1,
}

internal static class MessageClasses
{
    extension(MessageClass of)
    {
        /// <summary>The position of the class among all classes, from 0.</summary>
        public int Index => of is >= MessageClass.Critical and <= MessageClass.Bulk
            ? of - MessageClass.Critical
            : throw new ArgumentOutOfRangeException(nameof(of), of, "not a class of messages");
    }
}
