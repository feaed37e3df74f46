using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Core;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// The receiving side of one peer's session: it answers hellos, checks who sent a frame, and sends the acknowledgements
/// of its <see cref="Inbox"/>. Used by the actor of its circuit only.
/// </summary>
internal sealed class InboundSession(
    CircuitGate gate, LinkNode node, SessionPolicy policy, TargetDispatcher dispatcher, AnomalyLog anomalies)
{
    private readonly InboundState _state = node.InboundStates.Acquire(gate.Peer.Id, node);
    private IActorRef _sender = ActorRefs.Nobody;

    /// <summary>When <see cref="Advance"/> has something to do next; null: not before a message comes.</summary>
    public TimeSpan? NextDue { get; private set; }

    /// <summary>The node that the frames come from; null before the first.</summary>
    public Address? Address => _sender.IsNobody() ? null : _sender.Path.Address;

    private InboundHandshake? Handshake => _state.Handshake;

    // How long a message waits for its target to exist, and for its confirmation.
    private TimeSpan Timeout => gate.Peer.Settings.Circuit.OpenTimeout;

    /// <summary>Handles a message of the peer. Call <see cref="Advance"/> afterwards.</summary>
    /// <returns>What the message shows about the peer, as far as this node can verify it.</returns>
    public PeerActivity Handle(IInbound message, IActorRef sender, TimeSpan now)
    {
        lock (_state.Lock)
            return Handshake is null ? HandleBare(message, sender, now) : HandleAuthentic(message, sender, now);
    }

    /// <summary>Handles the confirmation that the target has processed a delivery.</summary>
    public void Confirm(long delivery, TimeSpan now)
    {
        lock (_state.Lock)
            _state.Inbox?.Confirm(delivery, now);
    }

    /// <summary>Ends unconfirmed deliveries, sends an acknowledgement and passes a report on, if due.</summary>
    public void Advance(TimeSpan now)
    {
        PassReportOn(now);
        lock (_state.Lock)
        {
            NextDue = _report is null ? null : _nextReport;
            if (_state.Inbox is not { } inbox)
                return;
            if (inbox.NextExpiry(Timeout) <= now && inbox.Expire(Timeout, now) is > 0 and var count)
                dispatcher.ReportUnconfirmed(count);
            NextDue = Times.Earliest(NextDue, inbox.CheckMailbox(now));
            if (inbox.AckDueAt <= now)
                SendAck(inbox.CreateAck());
            NextDue = Times.Earliest(NextDue, Times.Earliest(inbox.AckDueAt, inbox.NextExpiry(Timeout)));
        }
    }

    /// <summary>Keeps the session for a while after the peer is removed, in case it is added again.</summary>
    public void Retire(TimeSpan now) => node.InboundStates.Release(gate.Peer.Id, now);

    private void SendAck(in Acknowledgement acknowledgement)
    {
        var acknowledged = new Acknowledged(node.Name, acknowledgement) { Key = Handshake?.Keys?.Acknowledgements };
        _sender.Tell(acknowledged, gate.Peer.Actor);
        if (!_copied.IsNobody())
            _copied.Tell(acknowledged, gate.Peer.Actor);
    }

    private PeerActivity HandleBare(IInbound message, IActorRef sender, TimeSpan now)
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
            case Frame m when m.To == node.Incarnation && _state.Knows(m.Nonce):
                _sender = sender;
                return Deliver(m, now) ? PeerActivity.NewData : PeerActivity.Alive;
            case Frame m when _state.IsActive(m.Nonce):
                // Not answered: the peer would begin a new session, and send messages again that have arrived.
                anomalies.Note(SessionAnomaly.WrongNonce);
                node.MessageLog.NotRead(gate.Peer.Id, "frame", "it is cut off or damaged");
                break;
            case Frame m:
                sender.Tell(new Stranger(node.Name, m.Nonce, node.Incarnation), gate.Peer.Actor);
                break;
        }
        return PeerActivity.Alive;
    }

    private bool IsAcceptable(Hello m) =>
        CommonVersion(m.LowestVersion, m.HighestVersion) is not null && !_state.IsPast(m.Nonce);

    // Such a hello has an unsupported version, or belongs to an earlier session.
    private SessionAnomaly KindOf(IInbound message) => message is Hello m && _state.IsPast(m.Nonce)
        ? SessionAnomaly.WrongNonce
        : SessionAnomaly.UnknownMessage;

    private void Welcome(Hello hello, IActorRef sender)
    {
        if (!_state.Knows(hello.Nonce))
            CheckAddress(sender.Path.Address);
        _state.Propose(hello.Nonce);
        var version = CommonVersion(hello.LowestVersion, hello.HighestVersion)!.Value;
        Answer(new Welcome(node.Name, hello.Nonce, node.Incarnation, hello.Ping, version), sender);
    }

    private void Answer(Welcome welcome, IActorRef to) =>
        to.Tell(welcome with { MaxBytes = node.Codec.MaxFrameBytes }, gate.Peer.Actor);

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

    // The first frame of a session shows which wire version its sender uses. Returns whether anything was new.
    private bool Deliver(Frame frame, TimeSpan now)
    {
        if (!_state.IsActive(frame.Nonce))
        {
            var firstDelivery = _state.Inbox?.NextDelivery ?? 1;
            _state.Activate(frame.Nonce, frame.Position is null
                ? new UnorderedInbox(node, policy, frame.Nonce, firstDelivery)
                : new OrderedInbox(node, policy, frame.Nonce, firstDelivery));
        }
        if (_state.Inbox!.CanRead(frame))
            return _state.Inbox.Deliver(frame, dispatcher, Timeout, now);
        anomalies.Note(SessionAnomaly.UnknownMessage);
        return false;
    }

    // If the peer must authenticate, messages without a valid proof are dropped and change nothing.

    // Each denial costs a signature, and anybody can cause one. So there is a minimum time between two.
    private static readonly TimeSpan BetweenDenials = TimeSpan.FromMilliseconds(250);

    // Another sender of the same messages. One of the two is the peer, the other repeats its messages.
    private IActorRef _copied = ActorRefs.Nobody;
    private TimeSpan _nextDenial;

    // The session of the last authentic frame, and what its frames have shown.
    private ulong? _unsealed;
    private long _highestMarker;
    private bool _contradicted;

    private PeerActivity HandleAuthentic(IInbound message, IActorRef sender, TimeSpan now)
    {
        switch (message)
        {
            case Hello m when !IsAcceptable(m):
            case Unknown:
                anomalies.Note(KindOf(message));
                return PeerActivity.None;
            case Hello { Proof: not null } m:
                if (Handshake!.Answer(m) is not { } welcome)
                    return Drop(AuthenticationFailure.Forged);
                Answer(welcome, sender);
                return PeerActivity.Alive;
            case SealedFrame m when Handshake!.Knows(m.Nonce):
                return Handshake.IsSealed(m) ? Unseal(m, sender, now) : Drop(AuthenticationFailure.Forged);
            case SealedFrame m:
                Deny(m, sender, now);
                return PeerActivity.None;
            case SealedPrimaryReport m:
                return Report(m, now) ? PeerActivity.Alive : PeerActivity.None;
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
        if (Handshake!.Open(message) is not { } report)
        {
            anomalies.Note(SessionAnomaly.WrongNonce);
            return false;
        }
        _report = new(gate.Peer.Id, report.Primary, report.View, report.IsWithdrawn, report.Failing);
        PassReportOn(now);
        return true;
    }

    private PeerActivity Drop(AuthenticationFailure failure)
    {
        anomalies.Note(SessionAnomaly.Unauthenticated);
        node.Authentication.Drop(gate.Peer.Id, failure);
        return PeerActivity.None;
    }

    // The code is valid, so the peer wrote the frame. But it may be old, or sent by somebody else.
    private PeerActivity Unseal(SealedFrame message, IActorRef sender, TimeSpan now)
    {
        if (_unsealed != message.Nonce)
        {
            CheckAddress(sender.Path.Address);
            (_unsealed, _sender, _copied) = (message.Nonce, sender, ActorRefs.Nobody);
            (_highestMarker, _contradicted) = (0, false);
        }
        if (Sealing.Frame(message) is not { } frame || frame.To != node.Incarnation)
        {
            Contradict();
            return PeerActivity.Alive;
        }
        if (frame.Payloads.Length > policy.FrameMessages)
        {
            anomalies.Note(SessionAnomaly.OversizedFrame);
            return PeerActivity.Alive;
        }
        var activity = Deliver(frame, now) ? PeerActivity.NewData
            : frame.Marker > _highestMarker ? PeerActivity.Alive
            : PeerActivity.None;
        AnswerTo(sender, isNews: activity != PeerActivity.None);
        _highestMarker = Math.Max(_highestMarker, frame.Marker);
        return activity;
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
        if (now < _nextDenial || _state.IsPast(message.Nonce))
            return;
        _nextDenial = now + BetweenDenials;
        sender.Tell(Handshake!.Deny(message.Nonce), gate.Peer.Actor);
    }
}

/// <summary>What a message shows about the peer that sent it.</summary>
internal enum PeerActivity
{
    /// <summary>Nothing: it may be forged or replayed.</summary>
    None,

    /// <summary>The peer is alive.</summary>
    Alive,

    /// <summary>The peer is alive, and is sending messages.</summary>
    NewData,
}
