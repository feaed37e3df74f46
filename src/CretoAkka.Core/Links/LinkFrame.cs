using System.Collections.Immutable;
using System.ComponentModel;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// What an <see cref="OutboundLink{TItem, TPermit}"/> sends at once: messages, and sometimes a marker, for one process
/// of the peer.
/// </summary>
/// <param name="Nonce">The nonce of the session.</param>
/// <param name="To">The incarnation of the process for which the frame is meant.</param>
/// <param name="Lowest">The lowest number that is not acknowledged.</param>
/// <param name="Marker">The number of the marker; 0 if there is none.</param>
/// <param name="IsBulk">Whether the frame contains a bulk message, which is then its only message.</param>
/// <param name="Messages">The messages, in the order in which they are sent.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkFrame<TItem>(
    ulong Nonce, long To, long Lowest, long Marker, bool IsBulk, ImmutableArray<Numbered<TItem>> Messages)
{
    /// <summary>The part of the bulk message that the frame contains; null if it contains whole messages.</summary>
    public MessagePart? Part { get; init; }

    /// <summary>
    /// The number of the first part of the last message that was given up before all its parts had arrived. The
    /// receiver removes what it has of that message. 0 if no message was given up since another one began.
    /// </summary>
    public long Abandoned { get; init; }

    /// <summary>Whether another frame follows at once, so that the receiver may acknowledge both together.</summary>
    public bool IsFollowed { get; init; }

    /// <summary>From wire version 4 on, the position of the frame, in the place of <see cref="Lowest"/>.</summary>
    internal StreamPosition? Position { get; init; }
}

/// <summary>A message with its number in the session.</summary>
/// <param name="Number">The number of the message.</param>
/// <param name="Item">The message.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Numbered<TItem>(long Number, TItem Item);
