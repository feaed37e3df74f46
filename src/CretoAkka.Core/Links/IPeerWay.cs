using System.ComponentModel;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// The transport of an <see cref="OutboundLink{TItem, TPermit}"/>: it sends to the peer, and receives notice when
/// messages end. Implement it to use a link with your own network code.
/// </summary>
/// <typeparam name="TItem">The type of the messages.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IPeerWay<TItem>
{
    /// <summary>
    /// Whether the peer can join the parts of a large bulk message. False by default. If false, such a message leaves
    /// in one frame, and later messages wait until all of it is sent.
    /// </summary>
    bool JoinsParts => false;

    /// <summary>
    /// Whether messages can leave now. True by default. While false, messages wait, and pings and markers go nowhere,
    /// so the circuit opens. Call <see cref="OutboundLink{TItem, TPermit}.Reconnected"/> when it becomes true.
    /// </summary>
    bool IsUp => true;

    /// <summary>
    /// How long this node lets others go first when all of them want to ask the peer at the same time, for example
    /// because it is back. Zero by default. See <see cref="Quorums.Membership.TurnOf"/>.
    /// </summary>
    TimeSpan Turn => TimeSpan.Zero;

    /// <summary>Returns a number for a new session. No peer must be able to guess it.</summary>
    ulong NextNonce();

    /// <summary>Sends a ping. The first one of a session also opens the session.</summary>
    /// <param name="nonce">The nonce of the session.</param>
    /// <param name="ping">The number of the ping.</param>
    /// <param name="resolve">Whether to look up the peer's current address before.</param>
    void SayHello(ulong nonce, long ping, bool resolve);

    /// <summary>Sends a frame.</summary>
    /// <param name="frame">The frame.</param>
    void Tell(LinkFrame<TItem> frame);

    /// <summary>
    /// Called when a session has ended. What belongs only to that session, such as its keys, can be removed.
    /// </summary>
    void Left();

    /// <summary>Called when a message was taken out of the queue in its normal order.</summary>
    /// <param name="message">The message.</param>
    void Taken(Pending<TItem> message);

    /// <summary>Called when a message has ended.</summary>
    /// <param name="message">The message.</param>
    /// <param name="outcome">How it ended.</param>
    void Ended(Pending<TItem> message, PendingOutcome outcome);

    /// <summary>
    /// Called when the peer received a message but could not deliver it. The message then ends as
    /// <see cref="PendingOutcome.Exhausted"/>.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="isUnreadable">
    /// Whether the peer reports that it could not read the message. Otherwise the message has no target there, or the
    /// peer gave no reason.
    /// </param>
    void NotTaken(Pending<TItem> message, bool isUnreadable)
    {
    }

    /// <summary>Called with the messages that ended because of the queue's limits. The list may be empty.</summary>
    /// <param name="messages">The messages.</param>
    void Ended(IReadOnlyList<Ended<TItem>> messages);

    /// <summary>Called with the reason, before a message that the peer cannot deliver ends as exhausted.</summary>
    internal void Undelivered(Pending<TItem> message, DeliveryStatus status) =>
        NotTaken(message, isUnreadable: status != DeliveryStatus.NoTarget);

    /// <summary>Called when the peer begins to leave messages with this node.</summary>
    internal void Deferred(Deferral why)
    {
    }
}
