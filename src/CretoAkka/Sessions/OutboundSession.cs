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
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// The sending side of the session with one peer. It owns the peer's <see cref="OutboundLink{TItem, TPermit}"/>, checks
/// that answers come from the peer, and agrees on the wire version and frame size. Used only by the circuit's actor.
/// </summary>
internal sealed class OutboundSession : IChannelSender
{
    // With all headers, a frame of this size stays out of the large object heap, see Fragments.
    private const int MaxFrameBytes = 76 * 1024;

    // Beyond this, the window of a peer without streams gains nothing, because its number of messages is fixed.
    private const int DefaultMaxUnorderedWindow = 768 * 1024;

    private readonly CircuitGate _gate;
    private readonly NodeContext _node;
    private readonly FrameWriter _writer;
    private readonly AnomalyLog _anomalies;
    private readonly OutboundLink<Outgoing, Admission> _link;
    private readonly ConnectionWatch _watch;
    private SessionPolicy _policy;

    // How many bytes of messages the peer can take in one frame; 0: it does not say.
    private int _peerFrameBytes;

    public OutboundSession(
        CircuitGate gate,
        NodeContext node,
        LinkPolicy policy,
        IPeerTransport transport,
        OutboundQueue<Outgoing> queue,
        DrainPace pace,
        Action newIncarnation,
        DropReporter drops,
        AnomalyLog anomalies)
    {
        (_gate, _node, _anomalies, _policy, Transport) = (gate, node, anomalies, policy.Session, transport);
        _writer = new(gate, node, transport, drops);
        _link = new(new ProbeReporter(gate, newIncarnation), _writer, queue, pace, policy);
        _watch = new(gate, transport);
    }

    /// <inheritdoc/>
    public IPeerTransport Transport { get; }

    /// <summary>Whether the peer has accepted this session.</summary>
    public bool IsEstablished => _link.IsEstablished;

    /// <summary>The wire version of the session. Null until the peer has answered.</summary>
    public int? Version => _writer.Version;

    /// <summary>The number of messages that were sent but not acknowledged.</summary>
    public int Outstanding => _link.Outstanding;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long SentWhileOpen => _link.Trickled;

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

    /// <inheritdoc/>
    public void Advance(TimeSpan now)
    {
        if (_writer.HasNewConnection)
            Reconnected(now); // The transport fell back to an earlier connection.
        _link.Elapse(now);
        _link.Advance(now);
        _watch.Advance(IsEstablished, now);
    }

    /// <inheritdoc/>
    public TimeSpan? NextDue(TimeSpan now) => _link.NextDue(now, _watch.NextDue);

    /// <inheritdoc/>
    public void Enter(CircuitState state, TimeSpan now) => _link.Entered(state, now);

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
        _writer.UseNewConnection();
        _watch.OnConnected(now);
        _link.Reconnected(now);
    }

    /// <summary>Forgets the messages that were sent but not acknowledged, because all of them have ended.</summary>
    public void Abandon() => _link.Abandon(_gate.Now);

    /// <summary>Tells the peer which members this node cannot reach, bypassing the queue and the circuit.</summary>
    public void Report(MemberReports.SendReport report)
    {
        if (IsEstablished) // Otherwise the report is lost, but it is repeated for as long as it matters.
            _writer.Report(report, _link.Nonce);
    }

    // Answers of the peer. An answer without the nonce of this session is ignored.

    /// <summary>Handles an answer of the peer.</summary>
    public void OnAnswer(IAnswer answer, TimeSpan now)
    {
        _watch.OnReceived(now);
        _link.VoidAfterPause(now);
        if (_node.Authentication.Authenticator is not null)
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
        var fits = !IsEstablished || (_writer.Handshake?.Fits(m) ?? true);
        if (!IsEstablished && _link.Knows(m.Ping))
        {
            (_writer.Version, _peerFrameBytes) = (m.Version, m.MaxBytes);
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
        var isProven = _writer.Handshake is not null;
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

    private void HandleAuthenticated(IAnswer answer, TimeSpan now)
    {
        switch (answer)
        {
            case Welcome { Proof: not null } m when Concerns(m):
                if (_writer.Handshake!.IsSigned(m) && (IsEstablished || _writer.Handshake.Agree(m)))
                    OnWelcome(m, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case UnknownSession { Proof: not null } m when m.Nonce == _link.Nonce && IsEstablished:
                if (_writer.Handshake!.IsSigned(m))
                    _link.BeginForgotten(m.Incarnation, now);
                else
                    Drop(AuthenticationFailure.Forged);
                break;
            case AuthenticatedAcknowledged m when m.Nonce == _link.Nonce && IsEstablished:
                if (_writer.Handshake!.HasValidMac(m))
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
        && _writer.Handshake is not null
        && _link.Knows(m.Ping);

    private void OnVerifiedAck(AuthenticatedAcknowledged message, TimeSpan now)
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
