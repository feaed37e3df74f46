using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links.Outbound;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Pbft.Messages;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// Sends the messages for one peer. Runs the production <see cref="OutboundLink{TItem, TPermit}"/>, queue and drain
/// rate limiter in virtual time, and checks the outcome of every message.
/// </summary>
internal sealed class Link : ILinkTransport<Parcel>
{
    private readonly ILinkHost _host;
    private readonly int _peer;
    private readonly OutboundQueue<Parcel> _queue;
    private readonly DrainPace _pace;
    private readonly OutboundLink<Parcel, CheckedPermit> _link;
    private readonly string _name;
    private readonly LinkSettings _settings;
    private readonly SessionPolicy _policy;
    private long _number;

    // The sum of the marker and the sequence numbers that the peer has acknowledged in a session. It only grows.
    private (ulong Nonce, long Sum) _acknowledged;

    public Link(ILinkHost host, int peer, string name, LinkSettings settings, CheckedGate gate)
    {
        (_host, _peer, _name, _settings, _policy) = (host, peer, name, settings, settings.Agreed);
        Gate = gate;
        Books = new(name, settings.Queue);
        _queue = new(settings.Queue, Books.Ended);
        _pace = new(settings.DrainRate);
        _link = new(gate.Permits, this, _queue, _pace, new(_policy, settings.Queue, settings.ProbeInterval));
    }

    /// <summary>The peer's circuit.</summary>
    public CheckedGate Gate { get; }

    /// <summary>Checks the outcome of every message.</summary>
    public MessageBooks Books { get; }

    /// <summary>How often the circuit closed because probes succeeded.</summary>
    public long Recoveries { get; private set; }

    /// <summary>Queues a message; <see cref="Advance"/> sends it.</summary>
    /// <returns>False if the message is too large. A real node rejects the same messages.</returns>
    public bool TrySend(SignedMessage message, in MessageLabel label, TimeSpan now)
    {
        var parcel = new Parcel(message, ++_number);
        var result = _queue.Enqueue(parcel, parcel.Bytes, label, now);
        if (result.Message is not null)
            Books.Accepted(result.Message);
        return result.Message is not null;
    }

    /// <summary>Drops a lane's messages up to the given instance, which the protocol no longer needs.</summary>
    public void AdvanceWatermark(string lane, long instance) => _queue.AdvanceWatermark(lane, instance);

    /// <summary>Ends every pending message, and checks that none is missing.</summary>
    public void End(PendingOutcome outcome)
    {
        _queue.EndAll(outcome);
        Books.CheckAllEnded();
    }

    /// <summary>
    /// Records that the peer sent traffic and is therefore alive. Its acknowledgements may be queued behind new data.
    /// </summary>
    public void OnPeerActivity(bool hasNewData, TimeSpan now)
    {
        _link.OnPeerActivity(now);
        if (!hasNewData)
            return;
        _link.OnPeerData(now);
        Gate.Permits.PostponeMarkers(_policy.MaxWaitBehindData);
    }

    /// <summary>Called when enough other members report that the peer has recovered or is failing.</summary>
    public void HearOthers(bool isBack, TimeSpan now)
    {
        if (isBack)
            _link.OnReportedReturn(now);
        else
            _link.OnReportedFailure(now);
    }

    /// <summary>Applies changes of the circuit, and sends what is due.</summary>
    /// <returns>Whether the circuit closed after successful probes.</returns>
    public bool Advance(TimeSpan now)
    {
        _link.Elapse(now);
        Gate.Elapse(now);
        var recovered = HandleTransitions(now);
        _link.Advance(now);
        recovered |= HandleTransitions(now);
        return recovered;
    }

    /// <summary>Checks the queue, the windows and the permits once everything that is due has been done.</summary>
    public void Check(TimeSpan now)
    {
        Books.Check(_queue);
        for (var of = MessageClass.Critical; of <= MessageClass.Bulk; of++)
        {
            var inFlight = _queue.Stats(of).InFlight;
            ViolationException.Unless(
                inFlight <= _policy.WindowMessages, "I4",
                $"{inFlight} messages of the class {of} from {_name} are unacknowledged");
        }
        Gate.Permits.Check(now);
    }

    /// <summary>When <see cref="Advance"/> must be called next, or null if nothing is scheduled.</summary>
    public TimeSpan? NextDue(TimeSpan now) => _link.NextDue(now, Gate.Circuit.Deadline);

    /// <summary>Handles an answer of the peer. Ignores answers that do not carry the nonce of this session.</summary>
    public void Take(LinkMessage answer, TimeSpan now)
    {
        _link.VoidAfterPause(now);
        switch (answer)
        {
            case LinkMessage.Welcome m when m.Nonce == _link.Nonce:
                _link.OnWelcome(m.Ping, m.Incarnation, fits: true, now);
                break;
            case LinkMessage.Acknowledged m when _link.IsEstablished:
                if (_link.OnAck(m.Acknowledgement, isProven: false, now) == AckVerdict.Accepted)
                    RecordProgress(m.Acknowledgement);
                break;
            case LinkMessage.UnknownSession m when m.Nonce == _link.Nonce && _link.IsEstablished:
                _link.OnUnknownSession(m.Incarnation, now);
                break;
        }
    }

    // Checks independently of the link whether an acknowledgement shows progress. Marker deadlines are extended here
    // only if it does.
    private void RecordProgress(in Acknowledgement acknowledgement)
    {
        var sum = acknowledgement.Marker;
        foreach (var stream in acknowledgement.Streams)
            sum += stream.Through;
        if (sum <= (acknowledgement.Nonce == _acknowledged.Nonce ? _acknowledged.Sum : 0))
            return;
        _acknowledged = (acknowledgement.Nonce, sum);
        Gate.Permits.PostponeMarkers(_policy.MaxTimeout);
    }

    private bool HandleTransitions(TimeSpan now)
    {
        var recovered = false;
        while (Gate.Transitions.TryDequeue(out var transition))
        {
            var isClosed = transition.To == CircuitState.Closed;
            var isRecovery = isClosed && transition.Cause != TransitionCause.Evicted;
            if (isClosed)
                _pace.Begin(_queue.Count, now);
            if (isRecovery)
                Recoveries++;
            recovered |= isRecovery;
            _link.Entered(transition.To, now);
        }
        return recovered;
    }

    bool ILinkTransport<Parcel>.IsUp => true;

    TimeSpan ILinkTransport<Parcel>.ProbeDelay => _host.TurnAt(_peer);

    ulong ILinkTransport<Parcel>.NextNonce() => _host.NextNonce();

    void ILinkTransport<Parcel>.SayHello(ulong nonce, long ping, bool resolve) =>
        _host.Transmit(_peer, new LinkMessage.Hello(nonce, _host.Incarnation, ping));

    void ILinkTransport<Parcel>.Tell(LinkFrame<Parcel> frame)
    {
        if (frame.Marker != 0)
            Gate.Permits.OnMarkerSent(mayBeDelayed: frame.Position!.Ack == AckRequest.Delayed);
        foreach (var (_, parcel) in frame.Messages)
            Books.Sent(parcel, frame.Position.Class, isInTurn: Gate.Circuit.State == CircuitState.Closed);
        _host.Transmit(_peer, new LinkMessage.Frame(frame));
    }

    void ILinkTransport<Parcel>.OnSessionEnded()
    {
    }

    // A simulated peer always has a target, and can read every message.
    void ILinkTransport<Parcel>.Undelivered(Pending<Parcel> message, DeliveryStatus status)
    {
    }

    void ILinkTransport<Parcel>.Deferred(Deferral why)
    {
    }
}

/// <summary>The services that a link needs from its node.</summary>
internal interface ILinkHost
{
    /// <summary>The time on this node's clock.</summary>
    TimeSpan Now { get; }

    /// <summary>Identifies this run of the node's process.</summary>
    long Incarnation { get; }

    /// <summary>This node's delay before probing a peer, so that members do not all probe at once.</summary>
    TimeSpan TurnAt(int peer) => TimeSpan.Zero;

    /// <summary>Draws a random number for a new session.</summary>
    ulong NextNonce();

    /// <summary>Sends a message of the session to a peer.</summary>
    void Transmit(int peer, LinkMessage message);

    /// <summary>Delivers a message from a peer to its target.</summary>
    void Deliver(int peer, Parcel parcel);
}

/// <summary>The messages of a session between two nodes.</summary>
internal closed record LinkMessage
{
    /// <summary>Opens a session, or pings its receiver.</summary>
    public sealed record Hello(ulong Nonce, long Incarnation, long Ping) : LinkMessage;

    /// <summary>Answers a hello.</summary>
    public sealed record Welcome(ulong Nonce, long Incarnation, long Ping) : LinkMessage;

    /// <summary>Carries messages or one chunk for one process, and a marker if one is due.</summary>
    public sealed record Frame(LinkFrame<Parcel> Content) : LinkMessage;

    /// <summary>Says which messages the receiver has.</summary>
    public sealed record Acknowledged(Acknowledgement Acknowledgement) : LinkMessage;

    /// <summary>Answers a frame of a session that the receiver does not know.</summary>
    public sealed record UnknownSession(ulong Nonce, long Incarnation) : LinkMessage;
}

/// <summary>
/// One message for one peer, with the counts that <see cref="MessageBooks"/> checks against those of the queue.
/// </summary>
internal sealed class Parcel(SignedMessage message, long number)
{
    /// <summary>The signed message. Peers share the object, so it is encoded once.</summary>
    public SignedMessage Message => message;

    /// <summary>The size in bytes. The serializer of a node adds one character, the manifest.</summary>
    public int Bytes => message.Encoded.Length + 1;

    /// <summary>The number of the message on this link, from 1.</summary>
    public long Number => number;

    /// <summary>
    /// Whether the message may leave out of turn: it has replaced an older version in the queue, or was sent before.
    /// </summary>
    public bool MayOvertake { get; set; }

    /// <summary>The number of times that the target received the message.</summary>
    public int Deliveries { get; set; }

    /// <summary>The nonce of the last session that delivered the message. Another session may redeliver it.</summary>
    public ulong DeliveredIn { get; set; }

    /// <summary>The outcome, or null while the message is pending.</summary>
    public PendingOutcome? Outcome { get; set; }
}
