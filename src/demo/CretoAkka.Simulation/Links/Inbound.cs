using CretoAkka.Core.Links.Outbound;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// The receiving side of one peer's sessions. As in the library, a hello may be stale, so it only proposes a session.
/// The active session continues until the first frame of the proposed session arrives.
/// </summary>
internal sealed class Inbound(ILinkHost host, int peer, SessionPolicy policy)
{
    private const int MaxPast = 16;

    private readonly Queue<ulong> _past = new(MaxPast);
    private SessionInbox? _active;
    private ulong? _proposed;

    /// <summary>When the next acknowledgement is due, or null if there is nothing to acknowledge.</summary>
    public TimeSpan? NextDue => _active?.AckDueAt;

    /// <summary>Handles a hello or a frame of the peer. Call <see cref="Advance"/> afterwards.</summary>
    /// <returns>Whether it contained a new message or chunk.</returns>
    public bool Handle(LinkMessage message, TimeSpan now)
    {
        switch (message)
        {
            case LinkMessage.Hello m when !_past.Contains(m.Nonce):
                Welcome(m);
                break;
            case LinkMessage.Frame { Content: var frame } when frame.To == host.Incarnation && Knows(frame.Nonce):
                return Deliver(frame, now);
            case LinkMessage.Frame { Content: var frame } when !IsActive(frame.Nonce):
                host.Transmit(peer, new LinkMessage.UnknownSession(frame.Nonce, host.Incarnation));
                break;
        }
        return false;
    }

    /// <summary>Sends an acknowledgement if one is due.</summary>
    public void Advance(TimeSpan now)
    {
        if (_active?.AckDueAt <= now)
            host.Transmit(peer, new LinkMessage.Acknowledged(_active.CreateAck(now)));
    }

    private bool IsActive(ulong nonce) => nonce == _active?.Nonce;

    private bool Knows(ulong nonce) => IsActive(nonce) || nonce == _proposed;

    private void Welcome(LinkMessage.Hello hello)
    {
        if (!IsActive(hello.Nonce))
            _proposed = hello.Nonce;
        host.Transmit(peer, new LinkMessage.Welcome(hello.Nonce, host.Incarnation, hello.Ping));
    }

    private bool Deliver(LinkFrame<Parcel> frame, TimeSpan now)
    {
        if (!IsActive(frame.Nonce))
            Activate(frame.Nonce);
        return _active!.Deliver(frame, now);
    }

    private void Activate(ulong nonce)
    {
        if (_active is not null)
        {
            if (_past.Count == MaxPast)
                _past.Dequeue();
            _past.Enqueue(_active.Nonce);
        }
        _active = new(host, peer, policy, nonce);
        _proposed = null;
    }
}
