using CretoAkka.Channels;
using CretoAkka.Core.Circuits;
using CretoAkka.Wire;

namespace CretoAkka.Sessions;

/// <summary>
/// Takes messages out of one peer's queue and sends them: an <see cref="OutboundSession"/>, or a
/// <see cref="PlainSender"/> for a peer without a session.
/// </summary>
internal interface IChannelSender
{
    /// <summary>The transport to the peer.</summary>
    IPeerTransport Transport { get; }

    /// <summary>Handles a change of the circuit's state, without sending any message.</summary>
    void Enter(CircuitState state, TimeSpan now);

    /// <summary>Handles the deadlines that have passed, and sends what the circuit's state allows.</summary>
    void Advance(TimeSpan now);

    /// <summary>
    /// Sends queued messages in the middle of a burst of sends. The actor may not have handled the peer's latest
    /// answers yet, because they wait in its mailbox behind the burst.
    /// </summary>
    void SendWaiting(TimeSpan now);

    /// <summary>Returns when <see cref="Advance"/> must be called next, or null if nothing is scheduled.</summary>
    TimeSpan? NextDue(TimeSpan now);
}
