using Akka.Actor;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Chooses who gets the acknowledgements of one session. Not thread-safe.</summary>
/// <remarks>
/// Authenticated frames may arrive from two senders. The peer may have changed its path, or somebody replays its
/// frames. This node cannot tell which, so both get the acknowledgements until one has fallen silent.
/// </remarks>
internal sealed class AckRecipients
{
    // The real peer loses nothing by this limit, because its next frame makes it a sender again.
    private static readonly TimeSpan MaxSecondSenderSilence = TimeSpan.FromSeconds(3);

    private IActorRef _sender = ActorRefs.Nobody;
    private IActorRef _secondSender = ActorRefs.Nobody;
    private TimeSpan _secondSenderSeenAt;

    /// <summary>The address of the node that sends the frames. Null before the first frame.</summary>
    public Address? Address => _sender.IsNobody() ? null : _sender.Path.Address;

    /// <summary>Makes a sender the only recipient.</summary>
    public void Reset(IActorRef sender) => (_sender, _secondSender) = (sender, ActorRefs.Nobody);

    /// <summary>
    /// Records the sender of an authenticated frame. Even a fresh frame does not remove the earlier sender, because an
    /// attacker's copy may arrive before the original.
    /// </summary>
    public void Add(IActorRef sender, bool isFresh, TimeSpan now)
    {
        if (!sender.Equals(_sender))
        {
            _secondSender = isFresh ? _sender : sender;
            _sender = isFresh ? sender : _sender;
            _secondSenderSeenAt = now;
        }
        else if (now - _secondSenderSeenAt > MaxSecondSenderSilence)
            _secondSender = ActorRefs.Nobody;
    }

    public bool AreReachedBy(IPeerTransport transport) => _secondSender.IsNobody() && transport.LeadsTo(_sender);

    public void Tell(Acknowledged ack, IActorRef from, IPeerTransport? transport)
    {
        if (transport is null || !transport.LeadsTo(_sender) || !transport.TryAcknowledge(ack, from))
            _sender.Tell(ack, from);
        if (!_secondSender.IsNobody())
            _secondSender.Tell(ack, from);
    }
}
