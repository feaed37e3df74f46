using System.Collections.Immutable;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// The part of an acknowledgement that covers one stream. From wire version 4 on, each message class is a stream with
/// sequence numbers of its own, which the receiver accepts only in order.
/// </summary>
/// <param name="Class">The class of the stream.</param>
/// <param name="Received">No number up to this one must be sent again.</param>
/// <param name="Through">All numbers up to this one were delivered, except <paramref name="Exceptions"/>.</param>
/// <param name="Deferral">Why the receiver does not accept the next number now.</param>
/// <param name="Exceptions">The numbers that were not delivered, in ascending order.</param>
internal readonly record struct StreamReport(
    MessageClass Class, long Received, long Through, Deferral Deferral, ImmutableArray<StatusRange> Exceptions)
{
    /// <summary>The maximum number of ranges in a report. It is part of the wire format.</summary>
    public const int MaxRanges = 256;

    /// <summary>Whether a correct receiver can have written this report.</summary>
    public bool IsWellFormed
    {
        get
        {
            if (Through < 0 || Through > Received || Exceptions.Length > MaxRanges)
                return false;
            var before = 0L;
            foreach (var range in Exceptions)
            {
                if (range.First <= before || range.Last < range.First)
                    return false;
                before = range.Last;
            }
            return before <= Through;
        }
    }
}

/// <summary>Sequence numbers with the same status, from the first to the last.</summary>
internal readonly record struct StatusRange(long First, long Last, DeliveryStatus Status);

/// <summary>What happened to a message that was received. The values are part of the wire format.</summary>
internal enum DeliveryStatus
{
    Delivered = 0,

    /// <summary>The target has the message, and has confirmed a later one but not this one yet.</summary>
    Open = 1,

    /// <summary>There was no actor at the target's path.</summary>
    NoTarget = 2,

    /// <summary>The receiver could not join or deserialize the message.</summary>
    Unreadable = 3,

    /// <summary>The target got the message, and did not confirm it in time.</summary>
    Unconfirmed = 4,

    /// <summary>The message is larger than the receiver accepts.</summary>
    TooLarge = 5,
}

/// <summary>Why a receiver does not accept a message yet. The values are part of the wire format.</summary>
internal enum Deferral
{
    None = 0,

    /// <summary>There is no actor at the target's path yet.</summary>
    NoTarget = 1,

    /// <summary>The receiver has no memory for the message now.</summary>
    NoRoom = 2,
}

/// <summary>Whether the target of a session keeps up. The values are part of the wire format.</summary>
internal enum MailboxState
{
    Normal = 0,

    /// <summary>Its mailbox holds enough of the sender's messages. Only critical ones may follow.</summary>
    Full = 1,

    /// <summary>The same, because it has taken no message for a long time. The sender's circuit opens.</summary>
    Stuck = 2,
}

/// <summary>The position of a frame in the streams of its session.</summary>
/// <param name="Class">The stream of the frame's messages.</param>
/// <param name="After">
/// The number that was sent before the frame's first one. The frame is in order if that number was received. Numbers
/// between the two, and between the messages of the frame, were given up.
/// </param>
/// <param name="Lowest">For each stream, the lowest number that the sender still waits for.</param>
internal sealed record StreamPosition(MessageClass Class, long After, PerClass<long> Lowest)
{
    /// <summary>The bytes of a large message that the frame carries; null if it carries whole messages.</summary>
    public Chunk? Chunk { get; init; }

    /// <summary>
    /// The frame's weight in the loss rate. The receiver adds up the weights that arrive. Segments
    /// that are sent again count as one, or each loss would dilute itself. Bulk segments do not count.
    /// </summary>
    public int Weight { get; init; }
}

/// <summary>A piece of a large message. Each chunk has a sequence number and a frame of its own.</summary>
/// <param name="Offset">The position of the chunk in its message, in bytes.</param>
/// <param name="Length">The size of the chunk.</param>
/// <param name="Total">The size of the message.</param>
internal readonly record struct Chunk(int Offset, int Length, int Total);

/// <summary>One value for each message class.</summary>
internal readonly record struct PerClass<T>(T Critical, T Normal, T Bulk)
{
    public T this[MessageClass of] => of switch
    {
        MessageClass.Critical => Critical,
        MessageClass.Normal => Normal,
        _ => Bulk,
    };
}
