using System.Collections.Immutable;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// The unit that an <see cref="OutboundLink{TItem, TPermit}"/> sends to one process of the peer: a batch of messages
/// and an optional marker.
/// </summary>
/// <param name="Nonce">The nonce of the session.</param>
/// <param name="To">Identifies the peer's process (its incarnation) for which the frame is meant.</param>
/// <param name="Marker">
/// The number of the frame's marker (a request for an acknowledgement), or 0 if the frame has no marker.
/// </param>
/// <param name="Position">The frame's stream, and its place in that stream.</param>
/// <param name="Messages">The messages, in the order in which they are sent.</param>
internal sealed record LinkFrame<TItem>(
    ulong Nonce, long To, long Marker, StreamPosition Position, ImmutableArray<Numbered<TItem>> Messages)
{
    /// <summary>Whether another frame follows at once, so that the receiver may acknowledge both together.</summary>
    public bool IsFollowed { get; init; }

    public bool IsBulk => Position.Class == MessageClass.Bulk;
}

/// <summary>A message with its sequence number in the session.</summary>
/// <param name="Number">The sequence number.</param>
/// <param name="Item">The message.</param>
internal readonly record struct Numbered<TItem>(long Number, TItem Item);
