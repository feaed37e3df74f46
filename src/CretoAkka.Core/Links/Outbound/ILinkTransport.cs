using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// The transport of an <see cref="OutboundLink{TItem, TPermit}"/>. It sends pings and frames to the peer, and is
/// told why the peer refuses or defers a message.
/// </summary>
/// <typeparam name="TItem">The type of the messages.</typeparam>
internal interface ILinkTransport<TItem>
{
    /// <summary>
    /// Whether the transport can send now. While this is false, messages wait, and pings and markers
    /// are lost, so the circuit opens. Call <see cref="OutboundLink{TItem, TPermit}.Reconnected"/> when the value
    /// becomes true again.
    /// </summary>
    bool IsUp { get; }

    /// <summary>
    /// The delay that this node adds before a ping, so that the members of a group do not all ping a recovering peer at
    /// the same moment. See <see cref="Quorums.Membership.TurnOf"/>.
    /// </summary>
    TimeSpan ProbeDelay { get; }

    /// <summary>Returns the nonce for a new session. No peer must be able to guess the nonce.</summary>
    ulong NextNonce();

    /// <summary>Sends a ping. The first ping of a session also opens the session.</summary>
    /// <param name="nonce">The nonce of the session.</param>
    /// <param name="ping">The number of the ping, which identifies it in the peer's answer.</param>
    /// <param name="resolve">Whether to look up the peer's current address before sending.</param>
    void SayHello(ulong nonce, long ping, bool resolve);

    /// <summary>Sends a frame.</summary>
    /// <param name="frame">The frame.</param>
    void Tell(LinkFrame<TItem> frame);

    /// <summary>
    /// Called when a session has ended. The transport can discard that session's state, such as its keys.
    /// </summary>
    void OnSessionEnded();

    /// <summary>
    /// Called with the reason why the peer cannot deliver a message. The message then ends as
    /// <see cref="PendingOutcome.Exhausted"/>.
    /// </summary>
    void Undelivered(Pending<TItem> message, DeliveryStatus status);

    /// <summary>
    /// Called when the peer starts to defer messages: it cannot accept them yet, so they wait on this node.
    /// </summary>
    void Deferred(Deferral why);
}
