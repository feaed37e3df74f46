using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Senders;
using CretoAkka.Wire;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// The messages of one circuit: its queue and both sides of its session. Used by the actor of the circuit only.
/// </summary>
internal sealed class PeerLink
{
    private const int DefaultMaxWindow = 16 * 1024 * 1024;

    // Without a session nothing says how fast a recovered peer can take its backlog.
    private const int DefaultPlainDrainRate = 500;

    private readonly CircuitGate _gate;
    private readonly LinkNode _node;
    private SessionPolicy _policy;
    private readonly OutboundQueue<Outgoing> _queue;
    private readonly QueueLimits _limits;
    private readonly DropReporter _drops;
    private readonly AnomalyLog _anomalies = new();
    private readonly ExtendedActorSystem _system;
    private DrainPace? _pace;
    private InboundSession? _inbound;
    private IPeerTransport? _transport;
    private OutboundSession? _session;
    private PlainSender? _plain;
    private MessageStats _shown = MessageStats.Nothing;

    // The senders that want to know the outcome of their messages.
    private Dictionary<Pending<Outgoing>, IActorRef>? _receipts;
    private SubstitutableMessages? _substitutable;
    private WaitingSenders? _waiting;
    private SenderTable? _senders;
    private TargetFinder? _targets;
    private string? _whyNoAddress;

    // What was queued since the link last sent.
    private (int Messages, long Bytes) _unsent;

    /// <summary>Creates the link of one circuit.</summary>
    /// <param name="gate">The gate of the circuit.</param>
    /// <param name="node">Everything that the links of this node share.</param>
    /// <param name="system">The actor system with the targets of incoming messages.</param>
    public PeerLink(CircuitGate gate, LinkNode node, ExtendedActorSystem system)
    {
        (_gate, _node, _system) = (gate, node, system);
        _policy = PolicyOf(gate, node);
        _queue = new(node.Settings.Fallback.Bounds, Ended) { WaitingChanged = node.Queues.Share };
        _limits = new(gate, node, _queue);
        _drops = new(gate, node.MessageLog);
    }

    /// <summary>Whether the peer can receive messages.</summary>
    public bool IsConnected => _transport is not null;

    /// <summary>The node that the peer's frames come from; null before the first.</summary>
    public Address? InboundAddress => _inbound?.Address;

    /// <summary>Sets the transport to the peer. Must be called once only.</summary>
    /// <param name="transport">The transport.</param>
    /// <param name="state">The state of the circuit, as announced so far.</param>
    /// <param name="newIncarnation">Called when the peer is a new process.</param>
    public void Connect(IPeerTransport transport, CircuitState state, Action newIncarnation)
    {
        _transport = transport;
        var policy = new LinkPolicy(
            _policy, _node.Settings.Fallback.Bounds.Normal, _node.Settings.Session.ProbeInterval);
        var rate = _node.Settings.Fallback.DrainRate;
        _pace = new(rate > 0 || _gate.Peer.HasSession ? rate : DefaultPlainDrainRate);
        if (_gate.Peer.HasSession)
        {
            _session = new(_gate, _node, policy, transport, _queue, _pace, newIncarnation, _anomalies)
            {
                NotTaken = _drops.NotTaken,
            };
        }
        else
            _plain = new(_gate, transport, _queue, _pace, _node.Settings.Session.ProbeInterval);
        if (state != CircuitState.Closed)
            Entered(state, _gate.Now);
    }

    /// <summary>Applies changed settings of the circuit.</summary>
    public void Follow()
    {
        _policy = PolicyOf(_gate, _node);
        _session?.Follow(_policy);
    }

    /// <summary>Changes the address of the peer.</summary>
    public void MoveTo(string address) => _transport?.MoveTo(address);

    /// <summary>Handles a new connection to the peer, or another actor that receives its messages.</summary>
    public void Reconnected(TimeSpan now) => _session?.Reconnected(now);

    /// <summary>Returns when <see cref="Advance"/> must be called next; null: not before something happens.</summary>
    public TimeSpan? NextDue(TimeSpan now)
    {
        var next = _session is not null ? _session.NextDue(now) : _plain?.NextDue;
        next = Times.Earliest(next, Times.Earliest(_inbound?.NextDue, _limits.NextDue(now)));
        if (_gate.Circuit.State != CircuitState.Closed)
            next = Times.Earliest(next, _substitutable?.NextDue);
        return _waiting is { IsEmpty: false } ? Times.Earliest(next, now + WaitingSenders.Interval) : next;
    }

    /// <summary>Sends and expires what is due, and updates the statistics.</summary>
    public void Advance(TimeSpan now)
    {
        try
        {
            _unsent = default;
            _inbound?.Advance(now);
            _session?.Advance(now);
            _plain?.Advance(now);
            if (_session is { IsTargetStuck: true } && _waiting is { IsEmpty: false })
                _waiting.RefuseAll($"The queue is full, and the target actor on {_gate.Peer.Id} is stuck.");
        }
        finally
        {
            _limits.Apply(IsCutOffActor, now);
            _senders?.EndAbandoned(_queue, _gate.Circuit.State == CircuitState.Closed);
            _substitutable?.Prune();
            Show();
        }
    }

    /// <summary>Handles a new state of the circuit. Sends nothing, because sending may throw.</summary>
    public void Entered(CircuitState state, TimeSpan now)
    {
        if (state == CircuitState.Closed)
            _pace?.Begin(_queue.Count, now);
        _limits.Entered(state, now);
        _gate.Peer.Credit?.Revoke();
        _session?.Entered(state, now);
        _plain?.Entered(state, now);
    }

    /// <summary>
    /// Handles a message from the peer. It also proves that the peer is alive, whatever the state of its circuit.
    /// </summary>
    public void Take(IInbound message, IActorRef sender, TimeSpan now)
    {
        _inbound ??= new(
            _gate, _node, _policy, new(_gate, _node, _targets = new(_system), () => _senders, _anomalies), _anomalies);
        var activity = _inbound.Handle(message, sender, now);
        _session?.Hear(activity, now);
    }

    /// <summary>Forgets earlier trips, because an operator has reset the circuit.</summary>
    public void ForgetTrips() => _session?.ForgetTrips();

    /// <summary>Handles a hint about the peer from another source.</summary>
    public void Hint(PeerHint hint, TimeSpan now)
    {
        _session?.Hint(hint, now);
        if (hint == PeerHint.MayBeBack)
            _plain?.MayBeBack(now);
    }

    /// <inheritdoc cref="OutboundSession.OnAssociation"/>
    public void OnAssociation(bool isConnected, TimeSpan now) => _session?.OnAssociation(isConnected, now);

    /// <summary>Handles what enough other members report about the peer.</summary>
    public void Hear(MemberReports.MembersAgree report, TimeSpan now) => _session?.Hear(report, now);

    /// <summary>Tells the peer which others this node cannot reach.</summary>
    public void Report(MemberReports.SendReport report) => _session?.Report(report);

    /// <summary>Handles the confirmation that a target has processed a message of the peer.</summary>
    public void Confirm(long delivery, TimeSpan now) => _inbound?.Confirm(delivery, now);

    /// <summary>Handles an answer of the peer.</summary>
    public void Take(IAnswer answer, TimeSpan now) => _session?.Take(answer, now);

    /// <summary>Forgets a sender that has ended. <see cref="Advance"/> ends the messages of an <c>Ask</c>.</summary>
    public void Forget(IActorRef sender) => _senders?.Remove(sender);

    /// <summary>Ends all pending messages.</summary>
    public void End(PendingOutcome outcome)
    {
        _gate.Peer.Credit?.Revoke();
        _waiting?.RefuseAll(_drops.WhyLost(outcome));
        if (_queue.EndAll(outcome).Count is > 0 and var count)
            _drops.EndedTogether(count, outcome);
        _session?.Abandon();
        _senders?.Clear();
        if (outcome == PendingOutcome.Removed)
        {
            _inbound?.Retire(_gate.Now);
            _inbound = null;
        }
        _limits.Count();
        Show();
    }

    /// <summary>
    /// Ends the queued messages of a lane up to an instance, because the protocol no longer needs them.
    /// </summary>
    public void AdvanceWatermark(string lane, long instance)
    {
        _queue.AdvanceWatermark(lane, instance);
        _limits.Count();
        Show();
    }

    /// <summary>
    /// Removes the waiting messages that other peers can answer now. Call it while the peer is cut off.
    /// </summary>
    public IReadOnlyList<Send> TakeSubstitutable(TimeSpan now) => _substitutable?.Take(now) ?? [];

    // An actor of this node that has stopped takes nothing, although its circuit stays closed.
    private bool IsCutOffActor => _plain is not null && !_transport!.IsUp;

    private void Show()
    {
        if (IsShown)
            return;
        var wasBusy = _shown.IsBusy;
        _gate.Peer.Counters.MessageStats = _shown = Stats();
        if (_shown.IsBusy != wasBusy)
            _node.Publish(new PeerBusy(_gate.Peer.Id, _shown.IsBusy));
    }

    // Received frames and idle markers change no number. The totals follow from those of the classes.
    private bool IsShown => _shown.Outstanding == (_session?.Outstanding ?? 0)
        && _shown.IsEstablished == (_session?.IsEstablished ?? false)
        && _shown.Trickled == (_session?.Trickled ?? 0)
        && _shown.Normal == _queue.Stats(MessageClass.Normal)
        && _shown.Critical == _queue.Stats(MessageClass.Critical)
        && _shown.Bulk == _queue.Stats(MessageClass.Bulk)
        && _shown.Anomalies.Sum == _anomalies.Counts.Sum;

    private MessageStats Stats() => new(
        _queue.Count,
        _queue.Bytes,
        _session?.Outstanding ?? 0,
        _session?.IsEstablished ?? false,
        _anomalies.Ignored,
        _queue.Ledger)
    {
        Unauthenticated = _anomalies.Unauthenticated,
        Anomalies = _anomalies.Counts,
        Trickled = _session?.Trickled ?? 0,
        IsBusy = _queue.IsBusy,
        Critical = _queue.Stats(MessageClass.Critical),
        Normal = _queue.Stats(MessageClass.Normal),
        Bulk = _queue.Stats(MessageClass.Bulk),
    };

    private static SessionPolicy PolicyOf(CircuitGate gate, LinkNode node)
    {
        var session = node.Settings.Session;
        // A size that the user chose may be meant as a bound, so it grows only if the user asks for that too.
        var isDefaultWindow = session.WindowMaxBytes == 0 && session.WindowBytes == SessionPolicy.Default.WindowBytes;
        return SessionPolicy.Default with
        {
            WindowMessages = session.WindowMessages,
            WindowMessagesGrow = session.WindowMessages == SessionPolicy.Default.WindowMessages,
            WindowBytes = (int)session.WindowBytes,
            WindowMaxBytes = isDefaultWindow ? DefaultMaxWindow : (int)session.WindowMaxBytes,
            MinTimeout = session.MinTimeout,
            MaxTimeout = gate.Peer.Settings.AdaptiveTimeout?.MaxTimeout ?? gate.Peer.Settings.RequestTimeout,
            MarkersPerTimeout = gate.Peer.Settings.Circuit.FailureThreshold,
            FirstMarkers = gate.Peer.Settings.AdaptiveTimeout?.MinSamples ?? 0,
            KeepAlive = session.KeepAlive,
            FrameBytes = Math.Min(SessionPolicy.Default.FrameBytes, node.Codec.MaxFrameBytes),
            MaxWaitBehindData = gate.Peer.Settings.RequestTimeout,
        };
    }

    // Stopping the node.

    private TimeSpan _progressAt;
    private (long Ended, long Bytes, bool IsEstablished) _progress = (-1, 0, false);

    /// <summary>
    /// Returns whether a stopping node need not wait for this peer any more. It waits only for a peer whose circuit is
    /// closed, and only as long as the peer acknowledges. The messages for other peers end at once.
    /// </summary>
    public bool IsFlushed(TimeSpan now)
    {
        var ledger = _queue.Ledger;
        if (ledger.Pending == 0)
            return true;
        var progress = (ledger.Ended, _session?.AcknowledgedBytes ?? 0, _session?.IsEstablished ?? false);
        if (progress != _progress)
            (_progress, _progressAt) = (progress, now);
        var isAwaited = _session is { IsEstablished: false } || now - _progressAt < LongestSilence;
        if (_gate.Circuit.State == CircuitState.Closed && isAwaited)
            return false;
        End(PendingOutcome.ShutDown);
        return true;
    }

    // Usually the circuit opens earlier. The current timeout is no good measure, because it is long for a new peer.
    private TimeSpan LongestSilence
    {
        get
        {
            var (usual, slow) = (_node.Settings.Session.KeepAlive * 2, _gate.Latency.Stats.P99 * 2);
            return slow > usual ? slow : usual;
        }
    }

    // Outcomes of messages.

    // The queue calls this for each message that has ended, while it is still changing itself.
    private void Ended(Pending<Outgoing> message, PendingOutcome outcome)
    {
        if (_receipts?.Remove(message, out var sender) == true)
            sender.Tell(new MessageEnded(_gate.Peer.Id, message.Item.Message, outcome), _gate.Peer.Actor);
        _drops.Ended(message.Item, outcome);
    }

    // Accepting messages, and the replies to their senders.

    private const int CarriedShare = 4;

    private Sent? _sent;

    /// <summary>Whether messages go to the peer without a session.</summary>
    public bool IsPlain => _plain is not null;

    /// <summary>
    /// Sends a message at once to a peer without a session, if it need not wait and nothing about it must be stored.
    /// </summary>
    /// <returns>Whether it was sent. If not, call <see cref="Send"/>.</returns>
    public bool TrySendDirectly(object payload, MessageTraits traits, Route? route) =>
        _plain is not null
        && !PayloadCodec.IsForActorsThemselves(payload)
        && _plain.TrySendDirectly(payload, traits, route?.Origin);

    /// <summary>Accepts a message into the queue; <see cref="Advance"/> sends it.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="traits">The traits of the message.</param>
    /// <param name="now">The current time.</param>
    /// <param name="writing">The shared serialization, if the same message goes to several peers; null: none.</param>
    /// <param name="sender">Receives the outcome if the message has to wait; null: nobody does.</param>
    /// <param name="needsReply">Whether the caller wants to know that the message was sent or queued.</param>
    /// <param name="route">The sender and the recipient of the message; null: none, and the target actor.</param>
    /// <returns>Null if the message was accepted and no reply is needed.</returns>
    public IReply? Send(
        object payload, MessageTraits traits, TimeSpan now, SharedWriting? writing, IActorRef? sender, bool needsReply,
        Route? route = null)
    {
        if (_transport is null || (!_gate.Peer.TakesMessages && route is not { To: not 0 }))
            return Refuse(payload, traits, _whyNoAddress ??= _node.WhyNoAddress(_gate.Peer.Id));
        if (traits.Expiry <= TimeSpan.Zero)
        {
            var type = payload.GetType().Name;
            return Refuse(payload, traits, $"The {type} expired before it was sent: its Expiry is not above zero.");
        }

        var isTold = _plain is { IsIdle: true } && !PayloadCodec.IsForActorsThemselves(payload);
        var isUnwritten = isTold || (_transport is LocalTransport && !PayloadCodec.IsForActorsThemselves(payload));
        string? refusal = null;
        if ((isUnwritten ? Outgoing.Unwritten(payload, traits.Size) : Write(payload, writing, out refusal))
            is not { } message)
            return Refuse(payload, traits, refusal!);
        if (_session?.WhyNotFor(message) is { } unreadable)
            return Refuse(payload, traits, unreadable);
        message = WithRoute(message, route);
        var result = Enqueue(message, traits, route, now);
        if (result.Message is null)
            return Refuse(payload, TooLarge(payload, message)); // The queue has counted it.
        if (result.Message.State == PendingState.Ended)
            return AtOnce(result);
        IReply? reply = !needsReply ? null
            : isTold || LeavesAtOnce(traits) ? _sent ??= new(_gate.Peer.Id)
            : AsQueued(result, traits, sender);
        SendIfFrameIsFull(message, now);
        return reply;
    }

    /// <summary>Adds a message whose sender waits for room. <see cref="TryAdmit"/> returns it when there is.</summary>
    public void AwaitRoom(Send message, TimeSpan now) =>
        (_waiting ??= new(_gate, _node, _limits)).Add(message, SizeOf(message), now);

    /// <summary>Returns the next message whose sender has waited for room, and for which there is room now.</summary>
    public bool TryAdmit(TimeSpan now, [NotNullWhen(true)] out Send? message)
    {
        message = null;
        return _waiting?.TryAdmit(now, out message) == true;
    }

    /// <summary>Tells the sender of an admitted message the result.</summary>
    public void Complete(Send admitted, IReply? reply) =>
        _waiting!.Complete(admitted, reply, grantsCredit: _session is { IsOrdered: true });

    // Returns null for a message that need not wait, because it leaves at once or will be refused.
    private int? SizeOf(Send message) => _transport switch
    {
        null => null,
        LocalTransport => message.Traits!.Size,
        _ when _plain is { IsIdle: true } => 0,
        _ => Write(message.Payload, message.Writing, out _)?.Bytes + RouteEnvelope.SizeFor(message.Route) is var bytes
            && bytes <= _node.Settings.Fallback.QueueBytes ? bytes : null,
    };

    private EnqueueResult<Outgoing> Enqueue(Outgoing message, MessageTraits traits, Route? route, TimeSpan now)
    {
        if (route is { To: not 0 })
            traits = traits.ForReplyTo(route.To);
        if (route is { AnswersAsk: true } && traits.Class == MessageClass.Normal)
            traits = traits with { Class = MessageClass.Critical }; // The target may be waiting for it.
        if (!traits.IsReserved)
            _gate.Peer.Credit?.Revoke();
        _limits.LimitCount(IsCutOffActor, now);
        var result = _queue.Enqueue(message, message.Bytes, traits.ToLabel(now), now);
        if (traits.Substitutable && result.Message is { } accepted)
            (_substitutable ??= new(_gate, _node, _queue)).Add(accepted, traits);
        if (route?.Ask is { } ask && result.Message is { } question)
            Senders.Track(ask, question);
        return result;
    }

    private SenderTable Senders => _senders ??= new(_gate.Peer, _node.NextNonce);

    // A message from the actor that the peer sends to needs no envelope: replies go there anyway.
    private Outgoing WithRoute(Outgoing message, Route? route) => route switch
    {
        null or { Origin: null, To: 0 } => message,
        _ when _session is null || (route.To == 0 && route.Origin!.Equals(_targets?.Last)) =>
            new RoutedMessage(message, route, enveloped: null),
        _ => Senders.Wrap(message, route),
    };

    private Queued AsQueued(in EnqueueResult<Outgoing> result, MessageTraits traits, IActorRef? sender)
    {
        if (sender is not null)
            (_receipts ??= []).Add(result.Message!, sender);
        return new Queued(_gate.Peer.Id, result.Position, traits.Patience(_node.Settings.Fallback.MaxQueueTime));
    }

    // Messages that arrive together share frames, so they leave with the next Advance. In a long burst that comes only
    // when the mailbox is empty, and the link would be idle until then.
    private void SendIfFrameIsFull(Outgoing message, TimeSpan now)
    {
        const int Frames = 4;
        _unsent = (_unsent.Messages + 1, _unsent.Bytes + message.Bytes);
        if (_unsent.Messages < Frames * _policy.FrameMessages && _unsent.Bytes < Frames * _policy.FrameBytes)
            return;
        _unsent = default;
        _session?.SendWaiting(now);
        _plain?.Advance(now);
        _limits.Apply(IsCutOffActor, now);
        Show();
    }

    // A message that ends at once is superseded, or finds the queue full of messages with a key and has none.
    private IReply AtOnce(in EnqueueResult<Outgoing> result)
    {
        var message = result.Message;
        var outcome = result.Ended.First(ended => ended.Message == message).Outcome;
        return outcome == PendingOutcome.Superseded
            ? new Superseded(_gate.Peer.Id)
            : new Rejected(_gate.Peer.Id, _drops.WhyLost(outcome), null);
    }

    /// <summary>Wraps a message so that another peer can forward it; null if it cannot be forwarded.</summary>
    public RelayedMessage? Wrap(object payload)
    {
        if (_session is null
            || !_node.Codec.TryWrite(payload, isPlain: false, out var written, out _)
            || _session.WhyNotFor(written!) is not null)
            return null;
        var wrapped = new RelayedMessage(
            _node.Name, _node.NextNonce(), _gate.Peer.Id.Value,
            new(0, written!.Serializer, written.Manifest, written.Data));
        return _node.Codec.TryWrite(wrapped, isPlain: false, out var whole, out _)
            && whole!.Bytes <= OutboundPolicy.Default.MaxBulkBytes
                ? wrapped
                : null;
    }

    /// <summary>
    /// Whether this peer may forward messages to another one. They may use only a part of its bulk queue; the rest is
    /// for messages of this node.
    /// </summary>
    public bool MayCarry => _queue.Stats(MessageClass.Bulk) is var bulk
        && bulk.Waiting < _node.Settings.Fallback.MaxQueueSize / CarriedShare
        && bulk.WaitingBytes < _node.Settings.Fallback.QueueBytes / CarriedShare;

    private Outgoing? Write(object payload, SharedWriting? writing, out string? refusal)
    {
        var isPlain = _plain is not null;
        Outgoing? written;
        _ = writing is null || writing.Payload != payload // One sends something else that was made from a broadcast.
            ? _node.Codec.TryWrite(payload, isPlain, out written, out refusal)
            : writing.TryWrite(isPlain, out written, out refusal);
        return written;
    }

    private bool LeavesAtOnce(MessageTraits traits) => _session is { HasRoomForAll: true }
        && (_session.IsOrdered
            || traits.Class != MessageClass.Bulk
            || _queue.Stats(MessageClass.Bulk) is { InFlight: 0, Waiting: 1 });

    /// <summary>Refuses a message, and counts and reports it.</summary>
    public Rejected Refuse(object payload, MessageTraits traits, string reason)
    {
        _queue.Refuse(traits.Class);
        Show();
        return Refuse(payload, reason);
    }

    private Rejected Refuse(object payload, string reason)
    {
        _node.MessageLog.Refuse(_gate.Peer.Id, payload, reason, _gate.Peer.Actor);
        return new(_gate.Peer.Id, reason, null);
    }

    private string TooLarge(object payload, Outgoing message) => string.Create(
        System.Globalization.CultureInfo.InvariantCulture,
        $"A {payload.GetType().Name} of {message.Bytes} bytes is larger than the peer's queue, which has"
        + $" {_node.Settings.Fallback.QueueBytes}: raise creto.circuit-breaker.fallback.{QueueLimitKey}.");

    private string QueueLimitKey => _node.Settings.Fallback.QueueBytes < _node.Settings.Fallback.MaxQueueBytes
        ? "max-total-bytes"
        : "max-queue-bytes";
}

/// <summary>
/// Counts unexpected messages on both sides of one peer's session. Used by the actor of one circuit only.
/// </summary>
internal sealed class AnomalyLog
{
    /// <summary>The number of unexpected messages of each kind.</summary>
    public Counts<SessionAnomaly> Counts { get; private set; }

    /// <summary>The number of messages that were ignored or broke the protocol.</summary>
    public long Ignored => Counts.Sum - Unauthenticated - Counts[SessionAnomaly.UnreadablePayload];

    /// <summary>The number of messages that failed authentication.</summary>
    public long Unauthenticated => Counts[SessionAnomaly.Unauthenticated];

    /// <summary>Counts one message.</summary>
    public void Note(SessionAnomaly kind) => Counts = Counts.Plus(kind);
}
