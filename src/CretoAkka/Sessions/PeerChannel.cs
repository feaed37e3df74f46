using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;
using CretoAkka.Latency;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Senders;
using CretoAkka.Wire;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.ChannelProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// All messages to and from one peer: the queue, both sides of the session, and the timer that drives them. Used by the
/// actor of the peer's circuit only, which it outlives.
/// </summary>
/// <remarks>
/// An outgoing message passes four layers. The <em>channel</em> serializes and queues it. The <em>session</em>
/// (<see cref="OutboundSession"/>) writes frames and authenticates the answers. Its <em>link</em>
/// (<see cref="OutboundLink{TItem, TPermit}"/>) decides what is sent and when, without I/O. The <em>transport</em>
/// (<see cref="IPeerTransport"/>) delivers the frames. A peer without a session has a <see cref="PlainSender"/> instead
/// of the two in the middle.
/// </remarks>
internal sealed class PeerChannel
{
    // Without a session nothing says how fast a recovered peer can take its backlog.
    private const int DefaultPlainDrainRate = 500;

    // Messages that are relayed for other peers wait behind those of this node, and may fill a quarter of the queue.
    private const int RelayShare = 4;
    private static readonly MessageTraits RelayedTraits = new() { Class = MessageClass.Bulk };

    private readonly CircuitGate _gate;
    private readonly LinkNode _node;
    private SessionPolicy _policy;
    private readonly OutboundQueue<Outgoing> _queue;
    private readonly QueueLimits _limits;
    private readonly DropReporter _drops;
    private readonly AnomalyLog _anomalies = new();
    private readonly IActorRef _latency;
    private IActorContext _context;
    private WakeUp _timer;
    private bool _isFlushScheduled;
    private ShutdownDrain? _shutdown;
    private DrainPace? _pace;
    private InboundSession? _inbound;
    private IPeerTransport? _transport;
    private OutboundSession? _session;
    private PlainSender? _plain;
    private MessageStats _published = MessageStats.Nothing;

    // The senders that want to know the outcome of their messages.
    private Dictionary<Pending<Outgoing>, IActorRef>? _receipts;
    private SubstitutableMessages? _substitutable;
    private WaitingSenders? _waiting;
    private SenderTable? _senders;
    private TargetFinder? _targets;
    private Sent? _sent;

    // What was queued since the channel last sent.
    private (int Messages, long Bytes) _unsent;

    /// <summary>Creates the channel of one peer.</summary>
    /// <param name="gate">The gate of the circuit.</param>
    /// <param name="node">Everything that the channels of this node share.</param>
    /// <param name="latency">The actor that computes the peer's timeout.</param>
    /// <param name="context">The context of the circuit's actor.</param>
    public PeerChannel(CircuitGate gate, LinkNode node, IActorRef latency, IActorContext context)
    {
        (_gate, _node, _latency, _context) = (gate, node, latency, context);
        _policy = SessionPolicies.Of(gate, node);
        _queue = new(node.Settings.Fallback.Bounds, Ended) { WaitingChanged = node.Queues.Share };
        _limits = new(gate, node, _queue);
        _drops = new(gate, node);
    }

    /// <summary>Hands the channel to an actor that replaces a stopped one.</summary>
    public void Attach(IActorContext context) => (_context, _isFlushScheduled) = (context, false);

    /// <summary>Cancels the timers, because the actor stops. A shutdown no longer waits for this channel.</summary>
    public void Detach()
    {
        _timer.Cancel();
        _shutdown?.Complete();
    }

    /// <summary>Connects if the peer is reachable, and schedules a flush of whatever is queued.</summary>
    /// <remarks>Called for a new actor, and before each message, because an earlier attempt may have failed.</remarks>
    public void Resume()
    {
        Connect();
        ScheduleFlush();
    }

    /// <summary>Handles a message that the actor received. Call <see cref="Advance"/> afterwards.</summary>
    public void Handle(object message, IActorRef sender)
    {
        var now = _gate.Now;
        switch (message)
        {
            case IInbound inbound:
                OnInbound(inbound, sender, now);
                break;
            case IAnswer answer:
                _session?.OnAnswer(answer, now);
                break;
            case FlushDue:
                _isFlushScheduled = false;
                break;
            case TimerDue:
                _timer.Cancel();
                break;
            case RelayRequested relay:
                _context.Parent.Tell(new RelayToPeer(relay.Message));
                break;
            case AdvanceWatermark mark:
                _queue.AdvanceWatermark(mark.Lane, mark.Instance);
                _limits.Count();
                PublishStats();
                break;
            case AddressChanged or ConnectionChanged:
                Reconnect(message as AddressChanged, now);
                break;
            case SenderEnded ended:
                _senders?.Remove(ended.Sender); // The next Advance ends the messages of an Ask.
                break;
            case ShutdownFlush.Begin:
                (_shutdown ??= new(_gate, _node.Settings.Session.KeepAlive)).Begin(sender, _context);
                break;
            default:
                OnHint(message, now);
                break;
        }
    }

    // A message from the peer also proves that the peer is alive, whatever the state of its circuit.
    private void OnInbound(IInbound message, IActorRef sender, TimeSpan now)
    {
        _inbound ??= CreateInbound();
        var activity = _inbound.Handle(message, sender, now);
        _session?.OnPeerActivity(activity, now);
    }

    private InboundSession CreateInbound()
    {
        _targets = new((ExtendedActorSystem)_context.System);
        return new(_gate, _node, _policy, new(_gate, _node, _targets, () => _senders, _anomalies), _anomalies);
    }

    // Hints change when the peer is pinged. None of them counts as an outcome.
    private void OnHint(object message, TimeSpan now)
    {
        switch (message)
        {
            case MemberReports.MembersAgree report:
                _session?.OnMembersAgree(report, now);
                break;
            case AssociationChanged association:
                _session?.OnAssociation(association.IsConnected, now);
                break;
            case TripsForgotten:
                _session?.ForgetTrips();
                break;
            case Hinted or SuccessWhileOpen:
                var hint = (message as Hinted)?.Hint ?? PeerHint.MayBeBack;
                _session?.Hint(hint, now);
                if (hint == PeerHint.MayBeBack && _plain is not null)
                    _gate.MayBeBack();
                break;
        }
    }

    // Connecting.

    private void Reconnect(AddressChanged? moved, TimeSpan now)
    {
        if (_transport is null)
            Connect();
        else if (moved is null)
            _session?.Reconnected(now);
        else
            _transport.MoveTo(moved.Address);
    }

    private void Connect()
    {
        if (_transport is null && _gate.Peer.TakesMessages)
            Connect(_gate.Peer.OwnTransport ?? _node.Connect(_gate.Peer.Address!));
    }

    // A client gets its replies at the address of its session. It gets nothing else, because nobody has added it.
    private void ConnectForReplies()
    {
        if (!_gate.Peer.HasSession || _inbound?.Address is not { } node)
            return;
        if (_transport is not null)
            _transport.MoveTo($"{node}/user");
        else
            Connect(_node.Connect($"{node}/user"));
    }

    private void Connect(IPeerTransport transport)
    {
        _transport = transport;
        var policy = new LinkPolicy(
            _policy, _node.Settings.Fallback.Bounds.Normal, _node.Settings.Session.ProbeInterval);
        var rate = _node.Settings.Fallback.DrainRate;
        _pace = new(rate > 0 || _gate.Peer.HasSession ? rate : DefaultPlainDrainRate);
        if (_gate.Peer.HasSession)
            _session = new(_gate, _node, policy, transport, _queue, _pace, OnNewIncarnation, _drops, _anomalies);
        else
            _plain = new(_gate, transport, _queue, _pace);
        if (_gate.Peer.Announced != CircuitState.Closed)
            Enter(_gate.Peer.Announced);
        ScheduleFlush();
    }

    private void OnNewIncarnation() => _latency.Tell(new LatencyActor.Begin(_gate.Peer.Id));

    /// <summary>Applies changed settings of the circuit.</summary>
    public void ApplySettings()
    {
        _policy = SessionPolicies.Of(_gate, _node);
        _session?.ApplyPolicy(_policy);
    }

    // The flush and the timer.

    // The flush comes after the messages that are in the mailbox now, so that they share frames.
    private void ScheduleFlush()
    {
        if (_isFlushScheduled)
            return;
        _isFlushScheduled = true;
        _context.Self.Tell(FlushDue.Instance);
    }

    /// <summary>Wakes the actor when <see cref="Advance"/> must be called next.</summary>
    public void SetTimer()
    {
        var now = _gate.Now;
        _timer.Set(_context, TimerDue.Instance, NextDue(now), now);
    }

    private TimeSpan? NextDue(TimeSpan now)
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
                _waiting.RefuseAll(_drops.TargetStuck);
        }
        finally
        {
            _limits.Apply(IsCutOffActor, now);
            _senders?.EndAbandoned(_queue, _gate.Circuit.State == CircuitState.Closed);
            _substitutable?.Prune();
            PublishStats();
        }
    }

    /// <summary>Handles a new state of the circuit. Only schedules a flush, because sending may throw.</summary>
    public void Enter(CircuitState state)
    {
        var now = _gate.Now;
        if (state == CircuitState.Closed)
            _pace?.Begin(_queue.Count, now);
        _limits.Entered(state, now);
        _gate.Peer.Credit?.Revoke();
        _session?.Entered(state, now);
        _plain?.Entered(state);
        ScheduleFlush();
    }

    /// <summary>Tells the peer which others this node cannot reach.</summary>
    public void Report(MemberReports.SendReport report) => _session?.Report(report);

    /// <summary>Handles the confirmation that a target has processed a message of the peer.</summary>
    public void Confirm(long delivery, TimeSpan now) => _inbound?.Confirm(delivery, now);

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
        PublishStats();
    }

    /// <summary>
    /// Removes the waiting messages that other peers can answer now. Call it while the peer is cut off.
    /// </summary>
    public IReadOnlyList<Send> RemoveSubstitutable(TimeSpan now) => _substitutable?.RemoveDue(now) ?? [];

    // An actor of this node that has stopped takes nothing, although its circuit stays closed.
    private bool IsCutOffActor => _plain is not null && !_transport!.IsUp;

    private void PublishStats()
    {
        if (AreStatsCurrent)
            return;
        var wasBusy = _published.IsBusy;
        _gate.Peer.Counters.MessageStats = _published = Stats();
        if (_published.IsBusy != wasBusy)
            _node.Publish(new PeerBusy(_gate.Peer.Id, _published.IsBusy));
    }

    // Received frames and idle markers change no number. The totals follow from those of the classes.
    private bool AreStatsCurrent => _published.Outstanding == (_session?.Outstanding ?? 0)
        && _published.IsEstablished == (_session?.IsEstablished ?? false)
        && _published.Trickled == (_session?.Trickled ?? 0)
        && _published.Normal == _queue.Stats(MessageClass.Normal)
        && _published.Critical == _queue.Stats(MessageClass.Critical)
        && _published.Bulk == _queue.Stats(MessageClass.Bulk)
        && _published.Anomalies.Sum == _anomalies.Counts.Sum;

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

    /// <summary>
    /// Lets a stopping node continue if it need not wait for this peer any more. Messages that are still pending end.
    /// </summary>
    public void CheckShutdown()
    {
        if (_shutdown is not { IsRunning: true })
            return;
        if (_queue.Ledger is { Pending: not 0 } ledger)
        {
            if (_shutdown.ShouldWait(ledger.Ended, _session, _gate.Now))
                return;
            End(PendingOutcome.ShutDown);
        }
        _shutdown.Complete();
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

    /// <summary>Whether messages go to the peer without a session.</summary>
    public bool IsPlain => _plain is not null;

    /// <summary>
    /// Sends a message at once to a peer without a session, if it need not wait and nothing about it must be stored.
    /// </summary>
    /// <returns>Whether it was sent. If not, call <see cref="Send"/>.</returns>
    public bool TrySendDirectly(object payload, MessageTraits traits, Route? route) =>
        _plain is not null
        && !PayloadCodec.IsControlMessage(payload)
        && _plain.TrySendDirectly(payload, traits, route?.Origin);

    /// <summary>Accepts a message into the queue. The next flush sends it.</summary>
    /// <param name="message">The message.</param>
    /// <param name="traits">The traits of the message.</param>
    /// <param name="sender">Receives the outcome if the message has to wait; null: nobody does.</param>
    /// <returns>Null if the message was accepted and its sender wants no receipt.</returns>
    public IReply? Send(Send message, MessageTraits traits, IActorRef? sender)
    {
        Connect();
        if (message.Route is { To: not 0 } && !_gate.Peer.TakesMessages)
            ConnectForReplies();
        ScheduleFlush();
        return Accept(
            message.Payload, traits, message.SerializeOnce, sender, needsReply: message.Receipt, message.Route);
    }

    /// <summary>Accepts a message that this node relays for another peer, if there is a session with room.</summary>
    public bool TryRelay(RelayedMessage message)
    {
        if (!_gate.Peer.HasSession || _transport is null || !HasRoomToRelay)
            return false;
        ScheduleFlush();
        Accept(message, RelayedTraits, writing: null, sender: null, needsReply: false, route: null);
        return true;
    }

    private IReply? Accept(
        object payload, MessageTraits traits, SerializeOnce? writing, IActorRef? sender, bool needsReply, Route? route)
    {
        var now = _gate.Now;
        if (_transport is null || (!_gate.Peer.TakesMessages && route is not { To: not 0 }))
            return Refuse(payload, traits, _drops.NoAddress);
        if (traits.Expiry <= TimeSpan.Zero)
            return Refuse(payload, traits, DropReporter.AlreadyExpired(payload));

        var isTold = _plain is { IsIdle: true } && !PayloadCodec.IsControlMessage(payload);
        var isUnwritten = isTold || (_transport is LocalTransport && !PayloadCodec.IsControlMessage(payload));
        string? refusal = null;
        if ((isUnwritten ? Outgoing.Unserialized(payload, traits.Size) : Write(payload, writing, out refusal))
            is not { } message)
            return Refuse(payload, traits, refusal!);
        if (_drops.TooNewFor(_session?.Version, message) is { } unreadable)
            return Refuse(payload, traits, unreadable);
        message = WithRoute(message, route);
        var result = Enqueue(message, traits, route, now);
        if (result.Message is null)
            return _drops.Refuse(payload, _drops.TooLarge(payload, message.Bytes)); // The queue has counted it.
        if (result.Message.State == PendingState.Ended)
            return AtOnce(result);
        IReply? reply = !needsReply ? null
            : isTold || LeavesAtOnce(traits) ? _sent ??= new(_gate.Peer.Id)
            : AsQueued(result, traits, sender);
        SendIfFrameIsFull(message, now);
        return reply;
    }

    /// <summary>Adds a message whose sender waits for room. <see cref="TryAdmit"/> returns it when there is.</summary>
    public void AwaitRoom(Send message)
    {
        Resume();
        var now = _gate.Now;
        (_waiting ??= new(_gate, _node, _limits)).Add(message, SizeOf(message), now);
    }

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
        _ => Write(message.Payload, message.SerializeOnce, out _)?.Bytes + RouteEnvelope.SizeFor(message.Route)
            is var bytes && bytes <= _node.Settings.Fallback.QueueBytes ? bytes : null,
    };

    private EnqueueResult<Outgoing> Enqueue(Outgoing message, MessageTraits traits, Route? route, TimeSpan now)
    {
        if (route is { To: not 0 })
            traits = traits.ForReplyTo(route.To);
        // Only critical messages leave while the target's mailbox is full, and the target may be awaiting this reply.
        if (route is { AnswersAsk: true } && traits.Class == MessageClass.Normal)
            traits = traits with { Class = MessageClass.Critical };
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
        return new Queued(_gate.Peer.Id, result.Position, traits.MaxWait(_node.Settings.Fallback.MaxQueueTime));
    }

    // Messages that arrive together share frames, so they leave with the next Advance. In a long burst that comes only
    // when the mailbox is empty, and the connection would be idle until then.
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
        PublishStats();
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
            || _drops.TooNewFor(_session.Version, written!) is not null)
            return null;
        var wrapped = new RelayedMessage(
            _node.Name, _node.NextNonce(), _gate.Peer.Id.Value,
            new(0, written!.Serializer, written.Manifest, written.Data));
        return _node.Codec.TryWrite(wrapped, isPlain: false, out var whole, out _)
            && whole!.Bytes <= OutboundPolicy.Default.MaxBulkBytes
                ? wrapped
                : null;
    }

    private bool HasRoomToRelay => _queue.Stats(MessageClass.Bulk) is var bulk
        && bulk.Waiting < _node.Settings.Fallback.MaxQueueSize / RelayShare
        && bulk.WaitingBytes < _node.Settings.Fallback.QueueBytes / RelayShare;

    private Outgoing? Write(object payload, SerializeOnce? writing, out string? refusal)
    {
        var isPlain = _plain is not null;
        Outgoing? written;
        _ = writing is null || writing.Payload != payload // A relayed broadcast is another object.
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
        PublishStats();
        return _drops.Refuse(payload, reason);
    }

    private sealed class FlushDue : IChannelMessage
    {
        public static readonly FlushDue Instance = new();
    }

    private sealed class TimerDue : IChannelMessage
    {
        public static readonly TimerDue Instance = new();
    }
}
