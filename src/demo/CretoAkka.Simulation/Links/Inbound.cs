using System.Collections.Immutable;
using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Links.Outbound;
using CretoAkka.Core.Sessions;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// Answers the hellos of one peer, and passes its frames to the production <see cref="InboundLink{TPart, TMessage}"/>.
/// As in the library, a hello may be stale, so the active session continues until a frame of the new one arrives.
/// </summary>
internal sealed class Inbound(ILinkHost host, int peer, SessionPolicy policy)
{
    private const int MaxPast = 16;

    private readonly Queue<ulong> _past = new(MaxPast);
    private Session? _active;
    private ulong? _proposed;

    /// <summary>When the next acknowledgement is due, or null if there is nothing to acknowledge.</summary>
    public TimeSpan? NextDue => _active?.Link.AckDueAt;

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
        if (_active?.Link.AckDueAt <= now)
            host.Transmit(peer, new LinkMessage.Acknowledged(_active.Link.CreateAck(now)));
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
        var arrived = new InboundFrame<ParcelPart>(frame.Position, frame.Marker, frame.IsFollowed, PartsOf(frame));
        ViolationException.Unless(
            arrived.IsWellFormed && frame.Messages.Length <= policy.FrameMessages, "failure-detection",
            $"a frame has {frame.Messages.Length} messages, more than a receiver accepts");
        return _active!.Link.Receive(arrived, _active.Target, new(Actor: null, IsAwaited: false, policy.MaxTimeout, now));
    }

    private static ImmutableArray<ParcelPart> PartsOf(LinkFrame<Parcel> frame) => ImmutableArray.CreateRange(
        frame.Messages,
        static (one, chunk) => chunk is { Length: var length }
            ? new ParcelPart(one.Number, one.Item, length) { Data = new byte[length] }
            : new(one.Number, one.Item, one.Item.Bytes),
        frame.Position.Chunk);

    private void Activate(ulong nonce)
    {
        if (_active is not null)
        {
            if (_past.Count == MaxPast)
                _past.Dequeue();
            _past.Enqueue(_active.Nonce);
        }
        var node = new ReceivingNode(
            host.Incarnation, new(long.MaxValue, policy.MaxTimeout), StuckTimeout: TimeSpan.Zero, Confirmations: null);
        _active = new(nonce, new(node, policy, nonce), new(host, peer, nonce));
        _proposed = null;
    }

    private sealed record Session(ulong Nonce, InboundLink<ParcelPart, Parcel> Link, ParcelTarget Target);
}
