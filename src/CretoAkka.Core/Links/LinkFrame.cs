using System.Collections.Immutable;
using System.ComponentModel;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// The unit that an <see cref="OutboundLink{TItem, TPermit}"/> sends to one process of the peer: a batch of messages
/// and an optional marker.
/// </summary>
/// <param name="Nonce">The nonce of the session.</param>
/// <param name="To">Identifies the peer's process (its incarnation) for which the frame is meant.</param>
/// <param name="Lowest">The lowest unacknowledged sequence number.</param>
/// <param name="Marker">
/// The number of the frame's marker (a request for an acknowledgement), or 0 if the frame has no marker.
/// </param>
/// <param name="IsBulk">Whether the frame contains a bulk message, which is then its only message.</param>
/// <param name="Messages">The messages, in the order in which they are sent.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkFrame<TItem>(
    ulong Nonce, long To, long Lowest, long Marker, bool IsBulk, ImmutableArray<Numbered<TItem>> Messages)
{
    /// <summary>
    /// The part of a bulk message that the frame contains. Null if the frame contains whole messages.
    /// </summary>
    public MessagePart? Part { get; init; }

    /// <summary>
    /// Identifies a partly sent message that the sender gave up, by the sequence number of its first part. The receiver
    /// discards the parts that it has of that message. 0 if there is no such message; the value returns to 0 when the
    /// next large message begins.
    /// </summary>
    public long Abandoned { get; init; }

    /// <summary>Whether another frame follows at once, so that the receiver may acknowledge both together.</summary>
    public bool IsFollowed { get; init; }

    /// <summary>
    /// The frame's position in its stream. From wire version 4 on, this replaces <see cref="Lowest"/>.
    /// </summary>
    internal StreamPosition? Position { get; init; }
}

/// <summary>A message with its sequence number in the session.</summary>
/// <param name="Number">The sequence number.</param>
/// <param name="Item">The message.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Numbered<TItem>(long Number, TItem Item);
