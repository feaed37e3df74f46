using System.Collections.Immutable;
using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// The sending side of one peer's session. <see cref="OutboundLink{TItem, TPermit}"/> decides what is sent and when;
/// this class writes the messages and checks who answers. Used by the actor of the peer's circuit only.
/// </summary>
internal sealed class OutboundSession : IPeerWay<Outgoing>
{
    // With all headers, a frame of this size stays out of the large object heap, see Fragments.
    private const int LargestFrame = 76 * 1024;

    private readonly CircuitGate _gate;
    private readonly LinkNode _node;
    private readonly IPeerTransport _transport;
    private readonly AnomalyLog _anomalies;
    private readonly OutboundLink<Outgoing, Admission> _link;
    private SessionPolicy _policy;
    private int _connection;

    public OutboundSession(
        CircuitGate gate,
        LinkNode node,
        LinkPolicy policy,
        IPeerTransport transport,
        OutboundQueue<Outgoing> queue,
        DrainPace pace,
        Action newIncarnation,
        AnomalyLog anomalies)
    {
        (_gate, _node, _transport, _anomalies) = (gate, node, transport, anomalies);
        (_policy, _connection) = (policy.Session, transport.Connection);
        _link = new(new ProbeReporter(gate, newIncarnation), this, queue, pace, policy);
    }

    /// <summary>Whether the peer has accepted this session.</summary>
    public bool IsEstablished => _link.IsEstablished;

    /// <summary>
    /// Called for each message that reached the peer but was not delivered there, with the reason as a sentence.
    /// </summary>
    public required Action<Outgoing, string> NotTaken { get; init; }

    /// <summary>The wire version that the peer uses with this node; null: not known yet.</summary>
    public int? Version { get; private set; }

    /// <summary>The number of messages that were sent but not acknowledged.</summary>
    public int Outstanding => _link.Outstanding;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long Trickled => _link.Trickled;

    /// <summary>Whether everything that is queued would be sent at once.</summary>
    public bool HasRoomForAll => _link.HasRoomForAll;

    /// <summary>Applies a new policy. The window keeps its size.</summary>
    public void Follow(SessionPolicy changed) =>
        _link.Follow(_policy = changed with { FrameMaxBytes = _policy.FrameMaxBytes });

    /// <summary>Sends and expires what is due.</summary>
    public void Advance(TimeSpan now)
    {
        _link.Elapse(now);
        _link.Advance(now);
    }

    /// <summary>
    /// Returns when <see cref="Advance"/> must be called next. A later call means that this process was delayed.
    /// </summary>
    /// <returns>The time; null: not before something happens.</returns>
    public TimeSpan? NextDue(TimeSpan now) => _link.NextDue(now);

    /// <summary>Handles a new state of the circuit. Sends nothing.</summary>
    public void Entered(CircuitState state, TimeSpan now) => _link.Entered(state, now);

    /// <summary>Forgets earlier trips, because an operator has reset the circuit.</summary>
    public void ForgetTrips() => _link.ForgetTrips();

    /// <summary>Handles a sign of life from the peer itself.</summary>
    public void Hear(TimeSpan now) => _link.Hear(now);

    /// <summary>Handles a hint about the peer from another source.</summary>
    public void Hint(PeerHint hint, TimeSpan now) => _link.Hint(hint == PeerHint.MayBeBack, now);

    /// <summary>Handles what enough other members report about the peer.</summary>
    public void Hear(MemberReports.MembersAgree report, TimeSpan now)
    {
        if (report.IsBack)
            _link.HearOfReturn(now);
        else
            _link.HearOfFailure(now);
    }

    /// <summary>Handles a new connection to the peer. What was sent over the earlier one may be lost.</summary>
    public void Reconnected(TimeSpan now)
    {
        _connection = _transport.Connection;
        _link.Reconnected(now);
    }

    /// <summary>Forgets the messages that were sent but not acknowledged, because all of them have ended.</summary>
    public void Abandon() => _link.Abandon(_gate.Now);

    // A new connection counts from Reconnected on. Until then messages that wait would overtake those that were lost.
    bool IPeerWay<Outgoing>.IsUp => _transport.IsUp && _transport.Connection == _connection;

    bool IPeerWay<Outgoing>.JoinsParts => Version >= 2;

    TimeSpan IPeerWay<Outgoing>.Turn => _node.TurnAt(_gate.Peer.Id);

    ulong IPeerWay<Outgoing>.NextNonce() => _node.NextNonce();

    void IPeerWay<Outgoing>.SayHello(ulong nonce, long ping, bool resolve)
    {
        if (resolve)
            _transport.Resolve();
        var hello = new Hello(_node.Name, nonce, _node.Incarnation, ping, LowestVersion, _node.HighestVersion);
        _transport.Tell(Signed(hello), _gate.Peer.Actor);
    }

    void IPeerWay<Outgoing>.Tell(LinkFrame<Outgoing> frame)
    {
        var payloads = ImmutableArray.CreateBuilder<Payload>(frame.Messages.Length);
        foreach (var (number, item) in frame.Messages)
            payloads.Add(new(number, item.Serializer, item.Manifest, frame.Part?.Of(item.Data) ?? item.Data));
        var written = new Frame(
            _node.Name, frame.Nonce, frame.To, frame.Lowest, frame.Marker, _transport.Target,
            payloads.MoveToImmutable())
        {
            IsBulk = frame.IsBulk,
            Part = frame.Part,
            Abandoned = frame.Abandoned,
            IsFollowed = frame.IsFollowed,
            Key = _handshake?.Keys?.Frames,
        };
        if (Fragments.AreNeededFor(written) && Version >= 3 && _transport.PrefersFragments)
        {
            foreach (var fragment in Fragments.Split(written))
                _transport.Tell(fragment, _gate.Peer.Actor);
        }
        else
            _transport.Tell(written, _gate.Peer.Actor);
    }

    void IPeerWay<Outgoing>.Left()
    {
        _handshake?.Dispose();
        (_handshake, Version) = (null, null);
    }

    // Nothing to do: the counters of the queue already include these messages.
    void IPeerWay<Outgoing>.Taken(Pending<Outgoing> message)
    {
    }

    void IPeerWay<Outgoing>.Ended(Pending<Outgoing> message, PendingOutcome outcome)
    {
    }

    void IPeerWay<Outgoing>.Ended(IReadOnlyList<Ended<Outgoing>> messages)
    {
    }

    void IPeerWay<Outgoing>.NotTaken(Pending<Outgoing> message, bool isUnreadable) =>
        NotTaken(message.Item, WhyNotTaken(message.Item, isUnreadable));

    /// <summary>
    /// Returns why the peer cannot read a message, if that is known before sending; null if nothing is known against
    /// it.
    /// </summary>
    public string? WhyNotFor(Outgoing message) => Version == 1 && message.Serializer == PayloadCodec.JsonMessage
        ? $"{_gate.Peer.Id} runs an older version of CretoAkka, which needs a serializer for each message. Upgrade it,"
            + " or name a serializer in akka.actor.serialization-bindings on both nodes."
        : null;

    private string WhyNotTaken(Outgoing message, bool isUnreadable) =>
        WhyNotFor(message) ?? (message.Serializer, isUnreadable) switch
        {
            (PayloadCodec.JsonMessage, true) =>
                $"{_gate.Peer.Id} does not know {message.Manifest} with these members. It needs the same type, and if"
                + " another assembly has it, RegisterMessage or creto.session.messages. Its log says more.",
            (_, true) =>
                $"{_gate.Peer.Id} cannot read it: it needs the same type and the same serializer. Its log says more.",
            (_, false) when Version == 1 =>
                $"{_gate.Peer.Id} has no actor at {_transport.Target}, or cannot read it.",
            _ => $"{_gate.Peer.Id} has no actor at {_transport.Target}.",
        };

    // Answers of the peer. An answer without the nonce of this session is ignored.

    /// <summary>Handles an answer of the peer.</summary>
    public void Take(IAnswer answer, TimeSpan now)
    {
        _link.VoidAfterPause(now);
        if (_node.Authentication.By is not null)
            TakeAuthentic(answer, now);
        else
            TakeBare(answer, now);
    }

    private void TakeBare(IAnswer answer, TimeSpan now)
    {
        switch (answer)
        {
            case Welcome m when m.Nonce == _link.Nonce && IsSpoken(m.Version):
                Take(m, now);
                break;
            case Acknowledged m when IsEstablished:
                Take(m.Acknowledgement, now);
                break;
            case Stranger m when m.Nonce == _link.Nonce && IsEstablished:
                _link.BeginForgotten(m.Incarnation, now);
                break;
            default:
                _anomalies.Note(SessionAnomaly.WrongNonce);
                break;
        }
    }

    private void Take(Welcome m, TimeSpan now)
    {
        var fits = !IsEstablished || (_handshake?.Fits(m) ?? true);
        if (!_link.Welcome(m.Ping, m.Incarnation, fits, now))
            _anomalies.Note(SessionAnomaly.WrongNonce);
        else if (IsEstablished)
            Agree(m);
    }

    // Frames grow only to what both nodes can carry. Over the application's own connections they do not grow.
    private void Agree(Welcome welcome)
    {
        Version = welcome.Version;
        var most = _gate.Peer.OwnTransport is null ? Math.Min(LargestFrame, _node.Codec.MaxBytes) : 0;
        _link.Follow(_policy = _policy with { FrameMaxBytes = Math.Min(most, welcome.MaxBytes) });
    }

    private static bool IsSpoken(int version) => version is >= LowestVersion and <= WireVersion;

    private void Take(in Acknowledgement acknowledgement, TimeSpan now)
    {
        var isProven = _handshake is not null;
        var verdict = _link.Take(acknowledgement, isProven, now);
        if (verdict == AckVerdict.WrongNonce)
            _anomalies.Note(SessionAnomaly.WrongNonce);
        else if (verdict is AckVerdict.BeyondSent or AckVerdict.Malformed)
            Contradicted(isProven);
    }

    // If the peer is authenticated, nobody else can have sent the contradiction.
    private void Contradicted(bool isProven)
    {
        _anomalies.Note(SessionAnomaly.Contradiction);
        if (isProven)
            _node.Authentication.Charge(_gate.Peer.Id, "It acknowledged unsent messages, or contradicted itself.");
    }

    // If the peer must authenticate, answers without a valid proof are dropped and change nothing.

    // The handshake of the current session; null: there is no authenticator, or the handshake has not begun.
    private OutboundHandshake? _handshake;

    private long _reports;

    /// <summary>Tells the peer which others this node cannot reach, past the queue and the circuit.</summary>
    public void Report(MemberReports.SendReport report)
    {
        if (!IsEstablished || _handshake?.Keys is not { } keys)
            return; // It is repeated as long as it matters.
        var written = new PrimaryReport(
            _node.Name, _link.Nonce, ++_reports, report.Primary, report.View, report.IsWithdrawn);
        _transport.Tell(written with { Failing = report.Failing, Key = keys.Reports }, _gate.Peer.Actor);
    }

    private Hello Signed(Hello hello)
    {
        if (_node.Authentication.By is not { } by)
            return hello;
        _handshake ??= new OutboundHandshake(by, _gate.Peer.Id, _node, _link.Nonce);
        return _handshake.Sign(hello);
    }

    private void TakeAuthentic(IAnswer answer, TimeSpan now)
    {
        switch (answer)
        {
            case Welcome { Proof: not null } m when Concerns(m):
                if (_handshake!.IsSigned(m) && (IsEstablished || _handshake.Agree(m)))
                    Take(m, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case Stranger { Proof: not null } m when m.Nonce == _link.Nonce && IsEstablished:
                if (_handshake!.IsSigned(m))
                    _link.BeginForgotten(m.Incarnation, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case SealedAcknowledged m when m.Nonce == _link.Nonce && IsEstablished:
                if (_handshake!.IsSealed(m))
                    Unseal(m, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case Welcome { Proof: null } or Stranger { Proof: null } or Acknowledged:
                Drop(AuthenticationFailure.NoProof);
                break;
            default:
                _anomalies.Note(SessionAnomaly.WrongNonce); // of a session that is past
                break;
        }
    }

    private bool Concerns(Welcome m) => m.Nonce == _link.Nonce
        && IsSpoken(m.Version)
        && _handshake is not null
        && _link.Knows(m.Ping);

    private void Unseal(SealedAcknowledged message, TimeSpan now)
    {
        if (Sealing.Acknowledged(message) is { } acknowledged)
            Take(acknowledged.Acknowledgement, now);
        else
        {
            _link.FailAndBegin(now);
            Contradicted(isProven: true);
        }
    }

    private void Drop(AuthenticationFailure failure)
    {
        _anomalies.Note(SessionAnomaly.Unauthenticated);
        _node.Authentication.Drop(_gate.Peer.Id, failure);
    }
}
