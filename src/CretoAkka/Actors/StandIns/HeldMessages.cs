using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using CretoAkka.Channels;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Queues;
using CretoAkka.References;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.StandIns;

/// <summary>
/// The messages that wait until any peer is healthy and has room. The limits of a peer's queue apply here too: those of
/// a closed peer while a stand-in is healthy, and otherwise those of a peer that is cut off. Only the router uses this
/// object, but any thread may read <see cref="Stats"/>.
/// </summary>
internal sealed class HeldMessages
{
    private readonly NodeContext _node;
    private readonly Alternatives _standIns;
    private readonly QueueAccount _account;

    // Two queues, because not every peer that can answer a message can also relay one.
    private readonly OutboundQueue<HeldMessage> _forAnswers;
    private readonly OutboundQueue<HeldMessage> _forRelays;
    // The message that Hold is adding. If the queue drops or supersedes this message immediately, the reply of Hold
    // tells the sender, so no separate MessageEnded is sent.
    private HeldMessage? _entering;

    // The grace period begins with the first held message, and again whenever a stand-in is healthy.
    private GracePeriod _grace;

    /// <summary>Creates an empty queue.</summary>
    public HeldMessages(NodeContext node, Alternatives standIns)
    {
        (_node, _standIns) = (node, standIns);
        _account = new(node.Queues);
        _grace = new(node.Settings.Fallback, began: TimeSpan.Zero);
        _forAnswers = new(node.Settings.Fallback.Sizes.Policy, Ended);
        _forRelays = new(node.Settings.Fallback.Sizes.Policy, Ended);
    }

    /// <summary>
    /// The number of waiting messages, and the outcomes of those that have left. Here "forwarded" means that the
    /// message was passed to a peer's circuit.
    /// </summary>
    public MessageStats Stats => _standIns.Held;

    /// <summary>Whether no message waits.</summary>
    public bool IsEmpty => _forAnswers.Count + _forRelays.Count == 0;

    /// <summary>Whether a message waits for a peer to answer it, rather than to relay it.</summary>
    public bool AwaitsStandIn => _forAnswers.Count > 0;

    /// <summary>Returns the message that <see cref="TryDequeue"/> would remove, or null.</summary>
    public Pending<HeldMessage>? Peek(bool isRelay) => (isRelay ? _forRelays : _forAnswers).Head;

    /// <summary>Begins the grace period of a circuit. Call it before the first message is held.</summary>
    public void BeginGrace(CircuitGate addressee, TimeSpan now)
    {
        _grace = new(_node.Settings.Fallback, now);
        _grace.OnFailure(addressee.Circuit, addressee.Peer);
    }

    /// <summary>Chooses the limits. Call it before the first message is held, and then periodically.</summary>
    public void ChooseLimits(bool hasStandIn, TimeSpan now)
    {
        var settings = _node.Settings.Fallback;
        if (hasStandIn && AwaitsStandIn)
            _grace = new(settings, now, settings.GracePeriod);
        if (_account.Observe(hasStandIn ? null : now - _grace.Began, now))
            _account.Switch([]);
        var ofClosedPeer = settings.Sizes.BoundsOf(isPauseOver: false, isGraceOver: false);
        _forAnswers.Limit(hasStandIn ? ofClosedPeer : _grace.BoundsAt(now), now);
        _forRelays.Limit(settings.Sizes.BoundsOf(isPauseOver: true, _grace.Ends <= now), now);
    }

    /// <summary>Adds a message.</summary>
    /// <param name="held">The message.</param>
    /// <param name="now">The current time.</param>
    /// <returns>
    /// The reply for the sender, or null if the message cannot be serialized or exceeds the queue's byte limit.
    /// </returns>
    public IReply? Hold(HeldMessage held, TimeSpan now)
    {
        var (message, traits) = (held.Message, held.Message.Traits!);
        var queue = held.Relayed is null ? _forAnswers : _forRelays;
        if (Serialize(held, out var isPlain) is not { } written)
            return null;
        var label = traits.ToLabel(now, $"{message.Peer.Value}\n{message.Route?.ToPath}");
        held = held with { Message = WithBytes(held, written, isPlain) };
        _entering = held;
        var result = queue.Enqueue(held, written.Bytes, label, now);
        PublishStats(now);
        _entering = null;
        return result.Message switch
        {
            null => null,
            { State: not PendingState.Ended } =>
                new Queued(message.Peer, result.Position, traits.MaxWait(_node.Settings.Fallback.MaxQueueTime)),
            { Outcome: PendingOutcome.Superseded } => new Superseded(message.Peer),
            { Outcome: var outcome } => new Rejected(message.Peer, DropReporter.WhyNotForwarded(outcome), null),
        };
    }

    /// <summary>
    /// Removes the oldest message of the most important class. <c>isRelay</c> selects the queue: true for messages that
    /// another peer is to relay, false for messages that another peer is to answer.
    /// </summary>
    public bool TryDequeue(bool isRelay, TimeSpan now, [NotNullWhen(true)] out HeldMessage? held)
    {
        held = null;
        return Peek(isRelay) is { } head && TryRemove(head, now, out held);
    }

    /// <summary>Lists the messages that were meant for one peer. They stay here until they are removed.</summary>
    public IEnumerable<Pending<HeldMessage>> For(CircuitGate addressee) =>
        _forAnswers.Waiting(held => held.Gate == addressee).Concat(_forRelays.Waiting(held => held.Gate == addressee));

    /// <summary>Lists the messages whose own peer has spoken lately, so that its circuit may close soon.</summary>
    public List<Pending<HeldMessage>> ForReturningPeers(TimeSpan now)
    {
        return [.. _forAnswers.Waiting(MayReturn), .. _forRelays.Waiting(MayReturn)];

        bool MayReturn(HeldMessage held) => held.Gate is { Circuit.Mode: CircuitMode.Automatic, IsRetired: false }
            && !held.Gate.Peer.IsSilent(_node.Settings.Session.KeepAlive, now);
    }

    /// <summary>Returns the first message that was meant for a peer. This searches the queue.</summary>
    public Pending<HeldMessage>? FirstFor(CircuitGate addressee, bool isRelay) =>
        (isRelay ? _forRelays : _forAnswers).Waiting(held => held.Gate == addressee).FirstOrDefault();

    /// <summary>Removes a waiting message. Returns false if it cannot be read again.</summary>
    public bool TryRemove(Pending<HeldMessage> message, TimeSpan now, [NotNullWhen(true)] out HeldMessage? held)
    {
        held = Remove(message.Item.Relayed is null ? _forAnswers : _forRelays, message, now);
        PublishStats(now);
        return held is not null;
    }

    /// <summary>Drops the messages that have expired.</summary>
    public void Expire(TimeSpan now)
    {
        _forAnswers.Expire(now);
        _forRelays.Expire(now);
        PublishStats(now);
    }

    /// <summary>Drops the messages that the watermark has made obsolete.</summary>
    public void AdvanceWatermark(AdvanceWatermark mark, TimeSpan now)
    {
        _forAnswers.AdvanceWatermark(mark.Lane, mark.Instance);
        _forRelays.AdvanceWatermark(mark.Lane, mark.Instance);
        PublishStats(now);
    }

    /// <summary>Drops all messages, because the node is stopping.</summary>
    public void End(TimeSpan now)
    {
        var ended = _forAnswers.EndAll(PendingOutcome.ShutDown).Concat(_forRelays.EndAll(PendingOutcome.ShutDown));
        foreach (var ofPeer in ended.GroupBy(held => held.Message.Peer))
            _node.MessageLog.AtStop.Add(ofPeer.Key, ofPeer.Count());
        PublishStats(now);
    }

    // Returns null if the message cannot be read again. The time that it has waited here counts toward its expiry.
    private HeldMessage? Remove(OutboundQueue<HeldMessage> queue, Pending<HeldMessage> message, TimeSpan now)
    {
        var send = message.Item.Message;
        var payload = send.Payload is Outgoing compact ? compact.Restore() : send.Payload;
        queue.End(message, payload is null ? PendingOutcome.Exhausted : PendingOutcome.Forwarded);
        if (payload is null)
            return null;
        var traits = send.Traits!.AfterWaiting(now - message.EnqueuedAt, _node.Settings.Fallback.MaxQueueTime);
        var bytes = send.Payload is Outgoing written
            ? SerializeOnce.Snapshot(_node.Codec, payload, written, isPlain: false)
            : send.SerializeOnce;
        return message.Item with { Message = send with { Payload = payload, Traits = traits, SerializeOnce = bytes } };
    }

    // A held message keeps its bytes. In a backlog, they replace its payload.
    private Send WithBytes(HeldMessage held, Outgoing written, bool isPlain) => held.Message switch
    {
        { Payload: Outgoing } compact => compact,
        var send when _node.Compactor.IsNeeded(_forAnswers.Count + _forRelays.Count) && held.Gate.Peer.HasSession
            && !isPlain =>
            send with { Payload = _node.Compactor.Compact(written, send.Receipt, isPlain), SerializeOnce = null },
        var send => send with { SerializeOnce = SerializeOnce.Snapshot(_node.Codec, send.Payload, written, isPlain) },
    };

    // The receiving peer is not known yet, so either format may be needed. Try the session format first, and then the
    // plain format (for peers without a session), which supports more message types.
    private Outgoing? Serialize(HeldMessage held, out bool isPlain)
    {
        isPlain = false;
        if (held.Message.Payload is Outgoing compact)
            return compact;
        if (held.Relayed?.Payload is { } relayed)
            return new(relayed.Serializer, relayed.Manifest, relayed.Data, held.Message.Payload);
        var once = held.Message.SerializeOnce ?? new(_node.Codec, held.Message.Payload);
        isPlain = !once.TryWrite(isPlain: false, out var written, out _);
        return isPlain && once.TryWrite(isPlain: true, out var plain, out _) ? plain : written;
    }

    private void Ended(Pending<HeldMessage> ended, PendingOutcome outcome)
    {
        if (outcome == PendingOutcome.Forwarded)
            return; // The circuit that got the message reports its outcome.
        var held = ended.Item;
        var message = held.Message;
        if (ended.IsLostBy(outcome))
            held.Gate.Peer.Counters.IncrementLost();
        AskFailures.OnGivenUp(message.Route, DropReporter.WhyNotForwarded(outcome));
        if (message.Receipt && !ReferenceEquals(held, _entering) && held.Sender.AcceptsSeveralReplies())
            held.Sender.Tell(new MessageEnded(message.Peer, message.Payload, outcome), held.Reference);
        if (outcome is PendingOutcome.Overflowed or PendingOutcome.Expired or PendingOutcome.Exhausted)
            _node.MessageLog.GaveUp(
                message.Peer, message.Payload, DropReporter.WhyNotForwarded(outcome), held.Gate.Peer.Actor);
        else if (outcome != PendingOutcome.Superseded)
            _node.MessageLog.Dropped.Publish(
                message.Payload, DropReporter.WhyNotForwarded(outcome), held.Gate.Peer.Actor);
    }

    private void PublishStats(TimeSpan now)
    {
        Count();
        while (_account.IsExceeded && (_forAnswers.DropOldest(now) || _forRelays.DropOldest(now)))
            Count();
        var ledger = _forAnswers.Ledger + _forRelays.Ledger;
        _standIns.AgedOut = _forAnswers.AgedOut; // First, so that a sender which sees the room also sees its cause.
        _standIns.Held =
            new(_forAnswers.Count + _forRelays.Count, _forAnswers.Bytes + _forRelays.Bytes, 0, false, 0, ledger);
    }

    private void Count() => _account.Update(
        _forAnswers.Footprint + _forRelays.Footprint,
        _forAnswers.ReservedFootprint + _forRelays.ReservedFootprint,
        _forAnswers.Droppable + _forRelays.Droppable);
}

/// <summary>A message that any peer may answer or relay while the circuit of its addressee is open.</summary>
/// <param name="Gate">The circuit of the addressee.</param>
/// <param name="Message">The message, with its traits.</param>
/// <param name="Relayed">
/// The message, wrapped so that another peer can relay it to the addressee. Null if another peer is to answer the
/// message instead.
/// </param>
/// <param name="Sender">The sender, which gets the receipts if it asked for them.</param>
/// <param name="Reference">The reference that stands in for the addressee. It is the sender of the receipts.</param>
internal sealed record HeldMessage(
    CircuitGate Gate, Send Message, RelayedMessage? Relayed, IActorRef Sender, IActorRef Reference) : ILocalMessage
{
    /// <summary>
    /// Whether the message comes from the addressee's queue. That queue is redirected all at once, so its messages are
    /// held, and passed on in batches.
    /// </summary>
    public bool IsBacklog { get; init; }
}
