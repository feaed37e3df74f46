using System.Collections.Immutable;
using System.Globalization;
using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Senders;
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
    private const int MaxFrameBytes = 76 * 1024;

    // Beyond this, the window of a peer without streams gains nothing, because its number of messages is fixed.
    private const int DefaultMaxUnorderedWindow = 768 * 1024;

    private readonly CircuitGate _gate;
    private readonly LinkNode _node;
    private readonly IPeerTransport _transport;
    private readonly AnomalyLog _anomalies;
    private readonly OutboundLink<Outgoing, Admission> _link;
    private readonly ConnectionWatch _watch;
    private SessionPolicy _policy;
    private int _connection;

    // How many bytes of messages the peer can take in one frame; 0: it does not say.
    private int _peerFrameBytes;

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
        _watch = new(gate, transport);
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

    /// <summary>Whether the peer is known to keep each class of messages in order.</summary>
    public bool IsOrdered => Version >= StreamsVersion;

    /// <summary>The bytes that the peer has acknowledged in this session.</summary>
    public long AcknowledgedBytes => _link.AcknowledgedBytes;

    /// <summary>Whether the peer says that its target actor takes no messages.</summary>
    public bool IsTargetStuck => _link.IsTargetStuck;

    /// <summary>Applies a new policy. The window keeps its size.</summary>
    public void ApplyPolicy(SessionPolicy changed) => _link.Follow(Agreed(_policy = changed));

    /// <summary>Sends the waiting messages for which the window has room. Checks no deadline.</summary>
    public void SendWaiting(TimeSpan now) => _link.SendWaiting(now);

    /// <summary>Sends and expires what is due.</summary>
    public void Advance(TimeSpan now)
    {
        if (_transport.Connection != _connection)
            Reconnected(now); // The transport fell back to an earlier connection.
        _link.Elapse(now);
        _link.Advance(now);
        _watch.Advance(IsEstablished, now);
    }

    /// <summary>
    /// Returns when <see cref="Advance"/> must be called next. A later call means that this process was delayed.
    /// </summary>
    /// <returns>The time; null: not before something happens.</returns>
    public TimeSpan? NextDue(TimeSpan now) => _link.NextDue(now, _watch.NextDue);

    /// <summary>Handles a new state of the circuit. Sends nothing.</summary>
    public void Entered(CircuitState state, TimeSpan now) => _link.Entered(state, now);

    /// <summary>Forgets earlier trips, because an operator has reset the circuit.</summary>
    public void ForgetTrips() => _link.ForgetTrips();

    /// <summary>Handles a message from the peer, which shows that it is alive.</summary>
    public void OnPeerActivity(PeerActivity activity, TimeSpan now)
    {
        _watch.OnReceived(now);
        if (activity != PeerActivity.None)
            _link.Hear(now);
        if (activity == PeerActivity.NewData)
            _link.OnPeerData(now);
    }

    /// <summary>Handles a hint about the peer from another source.</summary>
    public void Hint(PeerHint hint, TimeSpan now) => _link.Hint(hint == PeerHint.MayBeBack, now);

    /// <summary>Handles the start of a connection of Akka.Remote to the peer, or the end of the last one.</summary>
    public void OnAssociation(bool isConnected, TimeSpan now)
    {
        if (isConnected)
            _watch.OnConnected(now);
        else
            _watch.OnEnded(now);
    }

    /// <summary>Handles what enough other members report about the peer.</summary>
    public void OnMembersAgree(MemberReports.MembersAgree report, TimeSpan now)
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
        _watch.OnConnected(now);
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
        var position = frame.Position;
        var payloads = ImmutableArray.CreateBuilder<Payload>(frame.Messages.Length);
        foreach (var (number, item) in frame.Messages)
        {
            var (serializer, manifest) = RoutedMessage.HeaderOf(item, Version);
            if (position?.Chunk is { } chunk)
            {
                position = position with { Chunk = chunk = InData(chunk, item) };
                manifest = chunk.Offset == 0 ? manifest : "";
                payloads.Add(new(number, serializer, manifest, item.Data.Slice(chunk.Offset, chunk.Length)));
            }
            else
                payloads.Add(new(number, serializer, manifest, frame.Part?.Of(item.Data) ?? item.Data));
        }
        var written = new Frame(
            _node.Name, frame.Nonce, frame.To, frame.Lowest, frame.Marker, _transport.Target,
            payloads.MoveToImmutable())
        {
            IsBulk = frame.IsBulk,
            Part = frame.Part,
            Abandoned = frame.Abandoned,
            IsFollowed = frame.IsFollowed,
            Position = position,
            Key = _handshake?.Keys?.Frames,
        };
        if (Fragments.AreNeededFor(written) && Version == 3 && _transport.PrefersFragments)
        {
            foreach (var fragment in Fragments.Split(written))
                _transport.Tell(fragment, _gate.Peer.Actor);
        }
        else
            _transport.Tell(written, _gate.Peer.Actor);
    }

    // The size of a message includes its manifest, which counts as its first bytes.
    private static Chunk InData(Chunk chunk, Outgoing message)
    {
        var manifest = message.Bytes - message.Data.Length;
        var start = Math.Max(0, chunk.Offset - manifest);
        var end = Math.Max(0, chunk.Offset + chunk.Length - manifest);
        return new(start, end - start, message.Data.Length);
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

    void IPeerWay<Outgoing>.Undelivered(Pending<Outgoing> message, DeliveryStatus status) =>
        NotTaken(message.Item, status switch
        {
            DeliveryStatus.Unconfirmed =>
                $"The target on {_gate.Peer.Id} got it, but did not confirm it within creto.circuit-breaker.timeout."
                + " It may have thrown an exception.",
            DeliveryStatus.TooLarge when IsOrdered =>
                $"It is larger than {PayloadCodec.MessageSizeKey} on {_gate.Peer.Id}. Raise that on all nodes.",
            _ => WhyNotTaken(message.Item, isUnreadable: status != DeliveryStatus.NoTarget),
        });

    void IPeerWay<Outgoing>.Deferred(Deferral why) => _node.MessageLog.Deferred(
        _gate.Peer.Id,
        why == Deferral.NoTarget
            ? $"It has no actor at {_transport.Target} yet. If none is there within creto.circuit-breaker.timeout, they"
                + " are dropped."
            : "It has no room for more unfinished or unconfirmed messages (creto.circuit-breaker.fallback"
                + ".max-total-bytes there).");

    /// <summary>
    /// Returns why the peer cannot read a message, if that is known before sending; null if nothing is known against
    /// it.
    /// </summary>
    public string? WhyNotFor(Outgoing message)
    {
        if (Version < StreamsVersion && message.Data.Length + message.Manifest.Length > _node.Codec.MaxFrameBytes)
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{_gate.Peer.Id} runs an older version of CretoAkka, which takes messages of at most"
                + $" {_node.Codec.MaxFrameBytes} bytes. Upgrade it, or send smaller messages.");
        return Version == 1 && message.Serializer == PayloadCodec.JsonMessage
            ? $"{_gate.Peer.Id} runs an older version of CretoAkka, which needs a serializer for each message. Upgrade"
                + " it, or name a serializer in akka.actor.serialization-bindings on both nodes."
            : null;
    }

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
    public void OnAnswer(IAnswer answer, TimeSpan now)
    {
        _watch.OnReceived(now);
        _link.VoidAfterPause(now);
        if (_node.Authentication.By is not null)
            HandleAuthenticated(answer, now);
        else
            HandleUnauthenticated(answer, now);
    }

    private void HandleUnauthenticated(IAnswer answer, TimeSpan now)
    {
        switch (answer)
        {
            case Welcome m when m.Nonce == _link.Nonce && IsSupported(m.Version):
                OnWelcome(m, now);
                break;
            case Acknowledged m when IsEstablished:
                OnAck(m.Acknowledgement, now);
                break;
            case UnknownSession m when m.Nonce == _link.Nonce && IsEstablished:
                _link.BeginForgotten(m.Incarnation, now);
                break;
            default:
                _anomalies.Increment(SessionAnomaly.WrongNonce);
                break;
        }
    }

    private void OnWelcome(Welcome m, TimeSpan now)
    {
        var fits = !IsEstablished || (_handshake?.Fits(m) ?? true);
        if (!IsEstablished && _link.Knows(m.Ping))
        {
            (Version, _peerFrameBytes) = (m.Version, m.MaxBytes);
            ApplyPolicy(_policy);
        }
        if (!_link.Welcome(m.Ping, m.Incarnation, fits, now))
            _anomalies.Increment(SessionAnomaly.WrongNonce);
    }

    // Frames grow only to what both nodes can carry. Over the application's own connections only chunks grow. The size
    // that the peer names is not signed, so it has a lower bound.
    private SessionPolicy Agreed(SessionPolicy own)
    {
        var largest = Math.Min(Math.Min(MaxFrameBytes, _node.Codec.MaxFrameBytes), _peerFrameBytes);
        var agreed = own with { FrameMaxBytes = _gate.Peer.OwnTransport is null ? largest : 0 };
        if (!IsOrdered)
        {
            var maxWindow = _node.Settings.Session.WindowMaxBytes == 0 ? DefaultMaxUnorderedWindow : int.MaxValue;
            return agreed with
            {
                UnorderedMaxBytes = _node.Codec.MaxFrameBytes,
                WindowMaxBytes = Math.Min(own.WindowMaxBytes, maxWindow),
            };
        }
        largest = _peerFrameBytes > 0
            ? Math.Max(largest, Math.Min(own.FrameBytes, StreamWindow.MinBulkBytes))
            : own.FrameBytes;
        var frameBytes = Math.Min(own.FrameBytes, largest);
        return agreed with { IsOrdered = true, ChunkMaxBytes = largest, FrameBytes = frameBytes };
    }

    private bool IsSupported(int version) =>
        version >= LowestVersion && version <= Math.Min(WireVersion, _node.HighestVersion);

    private void OnAck(in Acknowledgement acknowledgement, TimeSpan now)
    {
        var isProven = _handshake is not null;
        var verdict = _link.Take(acknowledgement, isProven, now);
        if (verdict == AckVerdict.WrongNonce)
            _anomalies.Increment(SessionAnomaly.WrongNonce);
        else if (verdict is AckVerdict.BeyondSent or AckVerdict.Malformed)
            OnContradiction(isProven);
    }

    // If the peer is authenticated, nobody else can have sent the contradiction.
    private void OnContradiction(bool isProven)
    {
        _anomalies.Increment(SessionAnomaly.Contradiction);
        if (isProven)
            _node.Authentication.Charge(_gate.Peer.Id, "It acknowledged unsent messages, or contradicted itself.");
    }

    // If the peer must authenticate, answers without a valid proof are dropped and change nothing.

    // The handshake of the current session; null: there is no authenticator, or the handshake has not begun.
    private OutboundHandshake? _handshake;

    private long _reports;

    /// <summary>Tells the peer which others this node cannot reach, bypassing the queue and the circuit.</summary>
    public void Report(MemberReports.SendReport report)
    {
        if (!IsEstablished || _handshake?.Keys is not { } keys)
            return; // The report is repeated as long as it matters.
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

    private void HandleAuthenticated(IAnswer answer, TimeSpan now)
    {
        switch (answer)
        {
            case Welcome { Proof: not null } m when Concerns(m):
                if (_handshake!.IsSigned(m) && (IsEstablished || _handshake.Agree(m)))
                    OnWelcome(m, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case UnknownSession { Proof: not null } m when m.Nonce == _link.Nonce && IsEstablished:
                if (_handshake!.IsSigned(m))
                    _link.BeginForgotten(m.Incarnation, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case SealedAcknowledged m when m.Nonce == _link.Nonce && IsEstablished:
                if (_handshake!.IsSealed(m))
                    OnVerifiedAck(m, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case Welcome { Proof: null } or UnknownSession { Proof: null } or Acknowledged:
                Drop(AuthenticationFailure.NoProof);
                break;
            default:
                _anomalies.Increment(SessionAnomaly.WrongNonce); // It belongs to an earlier session.
                break;
        }
    }

    private bool Concerns(Welcome m) => m.Nonce == _link.Nonce
        && IsSupported(m.Version)
        && _handshake is not null
        && _link.Knows(m.Ping);

    private void OnVerifiedAck(SealedAcknowledged message, TimeSpan now)
    {
        if (Mac.Acknowledged(message) is { } acknowledged)
            OnAck(acknowledged.Acknowledgement, now);
        else
        {
            _link.FailAndBegin(now);
            OnContradiction(isProven: true);
        }
    }

    private void Drop(AuthenticationFailure failure)
    {
        _anomalies.Increment(SessionAnomaly.Unauthenticated);
        _node.Authentication.Drop(_gate.Peer.Id, failure);
    }
}
