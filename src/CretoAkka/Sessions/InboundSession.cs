using System.Globalization;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Authentication;
using CretoAkka.Circuits;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>The receiving side of one peer's session. Used by the actor of its circuit only.</summary>
internal sealed class InboundSession(
    CircuitGate gate,
    LinkNode node,
    SessionPolicy policy,
    TargetFinder targets,
    AnomalyLog anomalies)
{
    private const int MostPast = 16;

    private ProvenSender? _provenSender;

    private SessionReceiver? _receiver;
    private ulong _nonce;
    private IActorRef _sender = ActorRefs.Nobody;
    private Unprocessed? _unprocessed;

    // Whether a frame of this session has named this process. All its other frames do too, unless they are damaged.
    private bool _isConfirmed;

    // Until when the acknowledgement waits for a frame that the peer has announced; null: it does not wait.
    private TimeSpan? _heldUntil;

    // Created when the first part or fragment arrives, because most sessions have none.
    private PartJoiner? _parts;
    private Fragments? _fragments;

    // The numbers of earlier sessions. A delayed hello of one of them must not end the current session.
    private readonly Queue<ulong> _past = new(MostPast);

    /// <summary>When <see cref="Advance"/> has something to do next; null: not before a message comes.</summary>
    public TimeSpan? NextDue => _report is null || AckDueAt <= _nextReport ? AckDueAt : _nextReport;

    private TimeSpan? AckDueAt => _heldUntil ?? _receiver?.AckDueAt;

    /// <summary>Handles a message of the peer.</summary>
    /// <returns>Whether the message shows that the peer is alive, as far as this node can verify it.</returns>
    public bool Take(IInbound message, IActorRef sender, TimeSpan now)
    {
        if (_handshake is not null)
            return TakeAuthentic(message, sender, now);
        TakeBare(message, sender, now);
        return true;
    }

    private void TakeBare(IInbound message, IActorRef sender, TimeSpan now)
    {
        switch (message)
        {
            case Hello { Proof: not null } or SealedFrame or SealedPrimaryReport:
                Drop(AuthenticationFailure.NoAuthenticator);
                break;
            case Hello m when IsAcceptable(m):
                Welcome(m, sender);
                break;
            case Hello or Unknown:
                anomalies.Note(KindOf(message));
                break;
            case Frame m when m.Payloads.Length > policy.FrameMessages:
                anomalies.Note(SessionAnomaly.OversizedFrame);
                break;
            case Frame m when _receiver is not null && m.Nonce == _nonce && m.To == node.Incarnation:
                _sender = sender;
                _isConfirmed = true;
                Deliver(m, now);
                break;
            case Frame m when _isConfirmed && m.Nonce == _nonce:
                // Not answered: the peer would begin a new session, and send messages again that have arrived.
                anomalies.Note(SessionAnomaly.WrongNonce);
                node.MessageLog.NotRead(gate.Peer.Id, "frame", "it is cut off or damaged");
                break;
            case Frame m:
                sender.Tell(new Stranger(node.Name, m.Nonce, node.Incarnation), gate.Peer.Actor);
                break;
        }
    }

    /// <summary>Sends an acknowledgement and passes a report on, if they are due.</summary>
    public void Advance(TimeSpan now)
    {
        PassReportOn(now);
        if (!(AckDueAt <= now))
            return;
        _heldUntil = null;
        var key = _handshake?.Keys?.Acknowledgements;
        var acknowledged = new Acknowledged(node.Name, _receiver!.TakeAck()) { Key = key };
        _sender.Tell(acknowledged, gate.Peer.Actor);
        if (!_copied.IsNobody())
            _copied.Tell(acknowledged, gate.Peer.Actor);
    }

    private bool IsAcceptable(Hello m) =>
        CommonVersion(m.LowestVersion, m.HighestVersion) is not null && !_past.Contains(m.Nonce);

    // Such a hello has an unsupported version, or belongs to an earlier session.
    private SessionAnomaly KindOf(IInbound message) => message is Hello m && _past.Contains(m.Nonce)
        ? SessionAnomaly.WrongNonce
        : SessionAnomaly.UnknownMessage;

    private void Welcome(Hello hello, IActorRef sender)
    {
        if (_receiver is null || hello.Nonce != _nonce)
            Begin(hello.Nonce, sender);
        var version = CommonVersion(hello.LowestVersion, hello.HighestVersion)!.Value;
        Answer(new Welcome(node.Name, hello.Nonce, node.Incarnation, hello.Ping, version), sender);
    }

    private void Answer(Welcome welcome, IActorRef to) =>
        to.Tell(welcome with { MaxBytes = node.Codec.MaxBytes }, gate.Peer.Actor);

    private void Begin(ulong nonce, IActorRef sender)
    {
        CheckAddress(sender.Path.Address);
        if (_receiver is not null)
            Leave(_nonce);
        (_nonce, _isConfirmed) = (nonce, false);
        _receiver = new SessionReceiver(policy, nonce, node.Incarnation);
        (_parts, _fragments, _heldUntil) = (null, null, null);
        _unprocessed = node.Settings.Session.AcknowledgeProcessed
            ? new Unprocessed(_unprocessed?.Next ?? 1, policy.Span)
            : null;
    }

    // Akka accepts messages for a node only at the address that the node gives itself. So if that differs from the
    // settings, another node has the name of the peer, or the peer does not get what is sent to it.
    private void CheckAddress(Address from)
    {
        if (from.Host is null || gate.Peer.Address is null)
            return;
        var known = RemoteTransport.Parse(gate.Peer.Address).Address;
        var isSame = string.Equals(from.HostPort(), known.HostPort(), StringComparison.OrdinalIgnoreCase);
        if (known.Host is not null && !isSame)
            node.MessageLog.Namesake(gate.Peer.Id, from, known);
    }

    private void Leave(ulong nonce)
    {
        if (_past.Count == MostPast)
            _past.Dequeue();
        _past.Enqueue(nonce);
    }

    private void Deliver(Frame frame, TimeSpan now)
    {
        var mayWait = frame is { IsFollowed: true, Marker: 0 } && _unprocessed is null;
        _heldUntil = mayWait ? AckDueAt ?? now + policy.AckWithin : null;
        _receiver!.Advance(frame.Lowest);
        _parts?.Abandon(frame.Abandoned);
        var target = targets.Find(frame.Target);
        foreach (var payload in frame.Payloads)
        {
            if (frame.Part is { } part)
                DeliverPart(payload, part, target, now);
            else if (frame.Fragment is { } fragment)
                DeliverFragment(payload, fragment, target, now);
            else
                Deliver(payload, target, frame.IsBulk, now);
        }
        if (frame.Marker != 0)
            Mark(frame.Marker, now);
        if (frame.IsBulk)
            _receiver.DueBy(now); // Its sender sends no other before that.
        Advance(now);
    }

    private void Deliver(in Payload payload, IActorRef? target, bool isBulk, TimeSpan now)
    {
        if (_unprocessed is not null && target is not null && !isBulk)
        {
            HandOver(payload, target, now);
            return;
        }
        if (_receiver!.Accept(payload.Number, payload.Bytes, now) == Reception.New)
            HandOn(payload, target);
    }

    private void HandOn(in Payload payload, IActorRef? target)
    {
        if (target is null)
            _receiver!.Undeliverable(payload.Number);
        else if (Read(payload, out var sender) is not { } message)
            _receiver!.Unreadable(payload.Number);
        else if (message != Done)
            target.Tell(_unprocessed is null ? message : Envelope(message), sender);
    }

    // Handles a part of a bulk message. If there is no target, the sender learns it from the first part.
    private void DeliverPart(in Payload payload, MessagePart part, IActorRef? target, TimeSpan now)
    {
        if (_receiver!.Accept(payload.Number, payload.Bytes, now) != Reception.New)
            return;
        _parts ??= new PartJoiner(node.Codec.MaxBytes);
        if (target is null)
        {
            _parts.Abandon(part.First);
            _receiver.Undeliverable(payload.Number);
        }
        else if (!_parts.TryAdd(payload.Number, part, payload.Data.Span, out var whole))
            RefuseToJoin(payload);
        else if (whole is not null)
            HandOn(payload with { Data = whole, IsUnshared = true }, target);
    }

    private void DeliverFragment(in Payload payload, Fragment fragment, IActorRef? target, TimeSpan now)
    {
        if (!IsNew(payload))
            return; // A copy of an earlier fragment must not displace the message that is being joined.
        if (!Fragments.IsValid(payload, fragment, node.Codec.MaxBytes))
        {
            _receiver!.Accept(payload.Number, payload.Bytes, now);
            RefuseToJoin(payload);
        }
        else if ((_fragments ??= new()).Join(payload, fragment) is { } whole)
            Deliver(whole, target, isBulk: false, now);
    }

    private bool IsNew(in Payload payload) =>
        _receiver!.IsNew(payload.Number) && _unprocessed?.IsOpen(payload.Number) != true;

    private void RefuseToJoin(in Payload payload)
    {
        _receiver!.Unreadable(payload.Number);
        anomalies.Note(SessionAnomaly.UnreadablePayload);
        node.MessageLog.NotRead(gate.Peer.Id, payload.Manifest, string.Create(CultureInfo.InvariantCulture,
            $"its parts do not fit together, or are longer than {node.Codec.MaxBytes} bytes in total"));
    }

    private void Mark(long marker, TimeSpan now)
    {
        _unprocessed?.Mark(marker);
        var ready = _unprocessed?.TakeMarker() ?? marker;
        if (ready != 0)
            _receiver!.Mark(ready, now);
    }

    // If the peer must authenticate, messages without a valid proof are dropped and change nothing.

    // Each denial costs a signature, and anybody can cause one. So there is a minimum time between two.
    private static readonly TimeSpan BetweenDenials = TimeSpan.FromMilliseconds(250);

    private readonly InboundHandshake? _handshake =
        node.Authentication.By is { } by ? new InboundHandshake(by, gate.Peer.Id, node) : null;

    // Another sender of the same messages. One of the two is the peer, the other repeats its messages.
    private IActorRef _copied = ActorRefs.Nobody;
    private TimeSpan _nextDenial;
    private long _highestMarker;
    private bool _contradicted;

    private bool TakeAuthentic(IInbound message, IActorRef sender, TimeSpan now)
    {
        switch (message)
        {
            case Hello m when !IsAcceptable(m):
            case Unknown:
                anomalies.Note(KindOf(message));
                return false;
            case Hello { Proof: not null } m:
                if (_handshake!.Answer(m) is not { } welcome)
                    return Drop(AuthenticationFailure.Forged);
                Answer(welcome, sender);
                return true;
            case SealedFrame m when _handshake!.Knows(m.Nonce):
                return _handshake.IsSealed(m) ? Unseal(m, sender, now) : Drop(AuthenticationFailure.Forged);
            case SealedFrame m:
                Deny(m, sender, now);
                return false;
            case SealedPrimaryReport m:
                return Report(m, now);
            default:
                return Drop(AuthenticationFailure.NoProof);
        }
    }

    // All reports go to one actor, so a peer that sends too many must not keep it busy. A few pass at once, then one in
    // each interval. Each replaces the earlier one, so only the latest is kept until then.
    private static readonly TimeSpan BetweenReports = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestCredit = BetweenReports * 4;

    private MemberReports.Reported? _report;
    private TimeSpan _nextReport;

    private void PassReportOn(TimeSpan now)
    {
        if (_report is null || now < _nextReport)
            return;
        gate.Peer.Actor.Tell(_report, ActorRefs.NoSender);
        var earliest = now - LongestCredit;
        (_report, _nextReport) = (null, (earliest > _nextReport ? earliest : _nextReport) + BetweenReports);
    }

    // One of an earlier session is late, which is no fault of the peer.
    private bool Report(SealedPrimaryReport message, TimeSpan now)
    {
        if (_handshake!.Open(message) is not { } report)
        {
            anomalies.Note(SessionAnomaly.WrongNonce);
            return false;
        }
        _report = new(gate.Peer.Id, report.Primary, report.View, report.IsWithdrawn, report.Failing);
        PassReportOn(now);
        return true;
    }

    private bool Drop(AuthenticationFailure failure)
    {
        anomalies.Note(SessionAnomaly.Unauthenticated);
        node.Authentication.Drop(gate.Peer.Id, failure);
        return false;
    }

    // The code is valid, so the peer wrote the frame. But it may be old, or sent by somebody else.
    private bool Unseal(SealedFrame message, IActorRef sender, TimeSpan now)
    {
        if (_receiver is null || message.Nonce != _nonce)
        {
            Begin(message.Nonce, sender);
            (_sender, _copied, _highestMarker, _contradicted) = (sender, ActorRefs.Nobody, 0, false);
        }
        if (Sealing.Frame(message) is not { } frame || frame.To != node.Incarnation)
        {
            Contradict();
            return true;
        }
        if (frame.Payloads.Length > policy.FrameMessages)
        {
            anomalies.Note(SessionAnomaly.OversizedFrame);
            return true;
        }
        var isNews = IsNews(frame);
        AnswerTo(sender, isNews);
        _highestMarker = Math.Max(_highestMarker, frame.Marker);
        Deliver(frame, now);
        return isNews;
    }

    // A repeated frame must not redirect the answers, even if the copy arrives before the original.
    private void AnswerTo(IActorRef sender, bool isNews)
    {
        if (sender.Equals(_sender))
            return;
        if (isNews)
            (_sender, _copied) = (sender, _sender);
        else
            _copied = sender;
    }

    private bool IsNews(Frame frame)
    {
        if (frame.Marker > _highestMarker)
            return true;
        if (frame.Fragment is not null)
            return false; // Its number stays new until the last fragment, however often it is repeated.
        foreach (var payload in frame.Payloads)
        {
            if (IsNew(payload))
                return true;
        }
        return false;
    }

    private void Contradict()
    {
        anomalies.Note(SessionAnomaly.Contradiction);
        if (_contradicted)
            return;
        _contradicted = true;
        node.Authentication.Charge(
            gate.Peer.Id, "It signed a frame that is invalid, or that belongs to another process.");
    }

    private void Deny(SealedFrame message, IActorRef sender, TimeSpan now)
    {
        anomalies.Note(SessionAnomaly.WrongNonce);
        if (now < _nextDenial || _past.Contains(message.Nonce))
            return;
        _nextDenial = now + BetweenDenials;
        sender.Tell(_handshake!.Deny(message.Nonce), gate.Peer.Actor);
    }

    // Used if an acknowledgement waits for the confirmation of the target.

    /// <summary>Handles the confirmation that the target has processed a delivery.</summary>
    public void Confirm(long delivery, TimeSpan now)
    {
        if (_unprocessed?.Remove(delivery) is not var (number, bytes))
            return;
        _receiver!.Accept(number, bytes, now);
        if (_unprocessed.TakeMarker() is > 0 and var marker)
            _receiver.Mark(marker, now);
    }

    // Bulk messages are acknowledged as soon as the target has them. If markers waited for their processing, they would
    // open the circuit for votes too. The target sees no difference, and its confirmation has no effect.
    private CircuitProtocol.Delivery Envelope(object message) => new(gate.Peer.Id, message, _unprocessed!.Skip());

    // A message is accepted only when the target has confirmed it. A message that is still open or already processed is
    // not delivered again.
    private void HandOver(in Payload payload, IActorRef target, TimeSpan now)
    {
        if (!_receiver!.IsNew(payload.Number) || _unprocessed!.Add(payload.Number, payload.Bytes) is not { } delivery)
            return;
        var message = Read(payload, out var sender);
        if (message is not null && message != Done)
        {
            target.Tell(new CircuitProtocol.Delivery(gate.Peer.Id, message, delivery), sender);
            return;
        }
        Confirm(delivery, now);
        if (message is null)
            _receiver.Unreadable(payload.Number);
    }

    // Forwarding: messages that the peer sends through this node, and messages that it has forwarded here.

    // Stands for a message that was read and needs no delivery.
    private static readonly object Done = new();

    private readonly RelayLog _carried = new();

    // Returns a message for the target; null if this node cannot read it or the peer may not send it. A forwarded
    // message proves nothing against the peer that forwarded it, so its sender is not a proven one.
    private object? Read(in Payload payload, out IActorRef sender)
    {
        var message = node.Codec.Read(payload, out var refusal);
        sender = message is RelayedMessage ? gate.Peer.Actor : ProvenSender;
        var read = message is RelayedMessage relayed ? Unwrap(relayed, out refusal) : message;
        if (read is null)
        {
            anomalies.Note(SessionAnomaly.UnreadablePayload);
            node.MessageLog.NotRead(gate.Peer.Id, payload.Manifest, refusal ?? "this node may not relay it");
        }
        return read;
    }

    // A peer may only ask to forward its own messages. A message that was forwarded once is not forwarded again.
    private object? Unwrap(RelayedMessage relayed, out string? refusal)
    {
        refusal = null;
        if (!IsName(relayed.Author) || !IsName(relayed.Addressee))
            return null;
        if (relayed.Addressee != node.Name)
        {
            if (relayed.Author != gate.Peer.Id.Value)
                return null;
            gate.Peer.Actor.Tell(new PassOn(relayed), ActorRefs.NoSender);
            return Done;
        }
        if (!_carried.IsNew(relayed))
            return Done;
        return node.Codec.Read(relayed.Payload, out refusal) is { } message and not RelayedMessage ? message : null;
    }

    // The sender that a target sees for the peer's own messages. It leads to the current actor of the circuit.
    private IActorRef ProvenSender
    {
        get
        {
            var circuit = gate.Peer.Actor;
            if (node.Authentication.By is null)
                return circuit;
            if (_provenSender?.LeadsTo(circuit) != true)
                _provenSender = new ProvenSender(gate.Peer.Id, circuit);
            return _provenSender;
        }
    }

    private static bool IsName(string name) => name.Length is > 0 and <= PeerId.MaxLength;

    /// <summary>The peer asks this node to forward a message to another peer.</summary>
    internal sealed record PassOn(RelayedMessage Message) : IPossiblyHarmful;
}

/// <summary>
/// The sender that a target sees for messages of an authenticated session. Messages to it go to the circuit of the
/// peer. So do answers from other nodes, because it has the path of the circuit. Resolving that path never returns this
/// class, so nobody else can pass for a proven sender.
/// </summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class ProvenSender : DirectActorRef
{
    private readonly IActorRef _circuit;

    public ProvenSender(PeerId peer, IActorRef circuit)
        : base(circuit) => (Peer, _circuit) = (peer, circuit);

    public PeerId Peer { get; }

    public bool LeadsTo(IActorRef actor) => ReferenceEquals(_circuit, actor);

    protected override void TellInternal(object message, IActorRef sender) => _circuit.Tell(message, sender);
}

/// <summary>
/// Messages that the target has received but not confirmed, and the markers that wait for them. A marker covers
/// everything sent before it, so it is answered when no earlier message is open.
/// </summary>
/// <remarks>
/// Deliveries have numbers of their own. Otherwise a late confirmation from an earlier session could confirm a message
/// of this one. The number of messages and markers is bounded, whatever window the sender claims.
/// </remarks>
/// <param name="first">The number of the first delivery.</param>
/// <param name="most">The maximum number of open messages.</param>
internal sealed class Unprocessed(long first, int most)
{
    // Markers come from the network, so their number needs a bound. A later marker also covers the earlier ones.
    private const int MostMarkers = 64;

    private readonly Dictionary<long, (long Number, int Bytes)> _deliveries = [];
    private readonly SortedSet<long> _open = [];
    private readonly Queue<(long Marker, long Through)> _markers = [];
    private long _highest;

    /// <summary>The number of the next delivery.</summary>
    public long Next { get; private set; } = first;

    /// <summary>
    /// Adds a message that is delivered to the target; null if it is already open, or if too many are.
    /// </summary>
    /// <returns>The number that the target must confirm.</returns>
    public long? Add(long number, int bytes)
    {
        if (_open.Count >= most || !_open.Add(number))
            return null;
        _highest = Math.Max(_highest, number);
        _deliveries[Next] = (number, bytes);
        return Next++;
    }

    /// <summary>Returns the number of a delivery that needs no confirmation.</summary>
    public long Skip() => Next++;

    /// <summary>Returns whether a message is delivered but not confirmed.</summary>
    public bool IsOpen(long number) => _open.Contains(number);

    /// <summary>Removes a confirmed delivery; null if it is not open.</summary>
    /// <returns>The number and size of the message.</returns>
    public (long Number, int Bytes)? Remove(long delivery)
    {
        if (!_deliveries.Remove(delivery, out var message))
            return null;
        _open.Remove(message.Number);
        return message;
    }

    /// <summary>Adds a marker that covers all messages delivered so far.</summary>
    public void Mark(long marker)
    {
        if (_markers.Count == MostMarkers)
            _markers.Dequeue();
        _markers.Enqueue((marker, _highest));
    }

    /// <summary>Removes and returns the highest marker with no open message before it; 0 if there is none.</summary>
    public long TakeMarker()
    {
        var ready = 0L;
        while (_markers.TryPeek(out var next) && (_open.Count == 0 || _open.Min > next.Through))
            ready = Math.Max(ready, _markers.Dequeue().Marker);
        return ready;
    }
}
