using Akka.Actor;
using Akka.Event;
using CretoAkka.Channels;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.StandIns;

/// <summary>
/// Routes messages to the healthiest other peer while the circuit of their addressee is open. Only messages that any
/// peer may answer or relay come here. If no peer is healthy, the router holds the messages until a peer becomes
/// healthy. That peer may be the addressee.
/// </summary>
internal sealed class FallbackRouter : ReceiveActor, IWithTimers
{
    // The router is notified when a circuit closes, but not when a peer is added or is no longer suspected. So it also
    // retries the held messages at this interval.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The router polls a healthy stand-in for room at this interval. It retries relayed messages at the slower
    // interval, because a relaying peer refuses a large backlog.
    private static readonly TimeSpan RoomInterval = TimeSpan.FromMilliseconds(20);

    // Shorter than the default delivery timeout, or the circuit would close when the last probe is given up.
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);

    private readonly Alternatives _peers;
    private readonly HeldMessages _held;
    private readonly NodeClock _clock;
    private readonly Ranking _forAnswers;
    private readonly Ranking _forMembers;
    private readonly Ranking _forRelays;
    private bool _hasStandIn;
    private IActorRef? _shutdown; // The flush that waits for the held messages to leave.

    /// <summary>Creates the actor.</summary>
    /// <param name="peers">Finds the peers that can answer or relay a message.</param>
    /// <param name="held">Holds the messages for which no peer is available now.</param>
    /// <param name="clock">The clock of this node.</param>
    public static Props Props(Alternatives peers, HeldMessages held, NodeClock clock) =>
        Akka.Actor.Props.Create(() => new FallbackRouter(peers, held, clock));

    /// <summary>For <see cref="Props"/> only.</summary>
    public FallbackRouter(Alternatives peers, HeldMessages held, NodeClock clock)
    {
        (_peers, _held, _clock) = (peers, held, clock);
        _forAnswers = peers.ForAnswers();
        _forMembers = peers.ForMembers();
        _forRelays = peers.ForRelays();
        Receive<HeldMessage>(Route);
        Receive<Retry>(_ => DispatchHeld());
        Receive<CircuitHasClosed>(closed => OnClosed(closed.Gate));
        Receive<ReturningMessages>(Return);
        Receive<ProbeMessageWanted>(wanted => SendProbe(wanted.Gate));
        Receive<NextProbeAllowed>(next => next.Gate.Peer.Actor.Tell(next));
        Receive<AdvanceWatermark>(mark => _held.AdvanceWatermark(mark, clock.Now));
        Receive<ShutdownFlush.Begin>(_ =>
        {
            _shutdown = Sender;
            DispatchHeld();
        });
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _held.End(_clock.Now);
        base.PostStop();
    }

    private void Route(HeldMessage message)
    {
        if (!message.IsBacklog && Recipient(message, RankingFor(message).Best(), TimeSpan.Zero) is { } recipient)
        {
            Dispatch(message, recipient, isAnswered: false);
            return;
        }
        var isFirst = _held.IsEmpty || (message.IsBacklog && !_hasStandIn);
        if (_held.IsEmpty)
            _held.BeginGrace(message.Gate, _clock.Now);
        if (isFirst)
            ChooseLimits(message);
        // No peer can take the message now, so it is held. In two cases it goes back to the addressee's circuit
        // instead. First, it was to be relayed, but that circuit is closed (the addressee may be only suspected) and
        // can send it directly. Second, it cannot be held; the circuit then tells the sender why.
        if ((message.Relayed is not null && message.Gate.Circuit.AdmitsFreely)
            || _held.Hold(message, _clock.Now) is not { } reply)
        {
            ReturnToCircuit(message, message.Message.Receipt);
            return;
        }
        message.Gate.Peer.Counters.Increment(FallbackKind.Queued);
        if (message.Message.Receipt)
            message.Sender.Tell(reply, message.Reference);
        if (isFirst || !Timers.IsTimerActive(new Retry()))
            ScheduleRetry();
    }

    private void OnClosed(CircuitGate gate)
    {
        Timers.Cancel(new NextProbeAllowed(gate));
        Return(new(gate, _held, _peers));
        DispatchHeld();
    }

    private void Return(ReturningMessages returning)
    {
        _held.Expire(_clock.Now);
        foreach (var held in returning.RemoveBatch(_clock.Now))
            Dispatch(held, returning.Gate, isAnswered: true);
        if (!returning.IsOver)
            Timers.StartSingleTimer(returning.Gate, returning, RoomInterval);
    }

    private void DispatchHeld()
    {
        ChooseLimits(entering: null);
        _held.Expire(_clock.Now);
        DispatchHeld(isRelay: false);
        DispatchHeld(isRelay: true);
        CheckShutdown();
        ScheduleRetry();
    }

    // A stopping node waits for the held messages only while a healthy peer can take them. Without one, their own
    // circuits are the last chance.
    private void CheckShutdown()
    {
        if (_shutdown is null || (_held.AwaitsStandIn && _hasStandIn)
            || (_held.Peek(isRelay: true) is not null && _peers.HasRelayingPeer()))
            return;
        _held.ForReturningPeers(_clock.Now).ForEach(ReturnToCircuit);
        _held.End(_clock.Now);
        Context.Parent.Tell(new ShutdownFlush.Done(), _shutdown);
        _shutdown = null;
    }

    // Dispatches held messages to a healthy peer. The batch is limited, so that the peer's queue keeps room for its own
    // messages.
    private void DispatchHeld(bool isRelay)
    {
        var candidates = new Dictionary<Ranking, IEnumerable<CircuitGate>>();
        var minQueuedBytes = _held.Stats.QueuedBytes - _peers.RoomInBytes;
        for (var i = 0; i < _peers.Room && _held.Stats.QueuedBytes > minQueuedBytes; i++)
        {
            if (_held.Peek(isRelay) is not { } next
                || Recipient(next.Item, Best(RankingFor(next.Item)), _clock.Now - next.EnqueuedAt) is not { } recipient
                || !_held.TryDequeue(isRelay, _clock.Now, out var message))
                return;
            Dispatch(message, recipient, isAnswered: true);
        }

        IEnumerable<CircuitGate> Best(Ranking ranking) =>
            candidates.GetValueOrDefault(ranking) ?? (candidates[ranking] = ranking.Best());
    }

    // Returns the addressee if it is healthy again, otherwise the healthiest other peer that should take the message.
    // Nothing is relayed to a quarantined addressee, so such a message waits in that peer's own queue.
    private CircuitGate? Recipient(HeldMessage held, IEnumerable<CircuitGate> candidates, TimeSpan waited) =>
        RankingFor(held).IsEligible(held.Gate)
        || held is { Relayed: not null, Gate.Circuit.Mode: CircuitMode.Quarantined }
            ? held.Gate
            : candidates.FirstOrDefault(standIn => _peers.ShouldTake(standIn, held.Message.Traits!, waited));

    private Ranking RankingFor(HeldMessage held) =>
        held.Relayed is not null ? _forRelays : _peers.NeedsMember(held.Gate.Peer.Id) ? _forMembers : _forAnswers;

    // If all messages for a peer wait here, it gets none that it could confirm, and stays cut off. But it may really
    // hang, and the message would then be lost. So it gets few, and only those that no other peer can take.
    // A peer without a session has no pings, and needs one of its messages for each probe.
    private void SendProbe(CircuitGate gate)
    {
        var next = new NextProbeAllowed(gate);
        var hasStandIn = _peers.HasStandIn(gate.Peer.Id);
        if (Timers.IsTimerActive(next) || (hasStandIn && _peers.HasRelayingPeer()))
            return;
        _held.Expire(_clock.Now);
        var job = hasStandIn ? null : _held.FirstFor(gate, isRelay: false);
        if ((job ?? _held.FirstFor(gate, isRelay: true)) is not { } probe)
            return;
        ReturnToCircuit(probe);
        if (gate.Peer.HasSession)
            Timers.StartSingleTimer(next, next, ProbeInterval);
    }

    // The messages leave in order, so the next one decides whether the queue can move.
    private void ChooseLimits(HeldMessage? entering)
    {
        var next = _held.Peek(isRelay: false)?.Item ?? entering ?? _held.Peek(isRelay: true)?.Item;
        _hasStandIn = next is not null && _peers.HasStandIn(next.Gate.Peer.Id);
        _held.ChooseLimits(_hasStandIn, _clock.Now);
    }

    private void ScheduleRetry()
    {
        var delay = _shutdown is not null || (_hasStandIn && _held.AwaitsStandIn) ? RoomInterval
            : _forAnswers.WasReused || _forMembers.WasReused || _forRelays.WasReused ? Ranking.MaxAge
            : Interval;
        if (_held.IsEmpty && _shutdown is null)
            Timers.Cancel(new Retry());
        else
            Timers.StartSingleTimer(new Retry(), new Retry(), delay);
    }

    private void ReturnToCircuit(Pending<HeldMessage> waiting)
    {
        if (_held.TryRemove(waiting, _clock.Now, out var held))
            ReturnToCircuit(held, held.Message.Receipt && held.Sender.AcceptsSeveralReplies());
    }

    private static void ReturnToCircuit(HeldMessage held, bool isReceiptWanted) => Context.Parent.Tell(
        held.Message with { Traits = held.Message.Traits! with { Substitutable = false }, Receipt = isReceiptWanted },
        held.Sender);

    private static void Dispatch(HeldMessage held, CircuitGate recipient, bool isAnswered)
    {
        var (message, addressee, best) = (held.Message, held.Message.Peer, recipient.Peer.Id);
        var sendsReceipt = message.Receipt && (!isAnswered || held.Sender.AcceptsSeveralReplies());
        if (best == addressee)
        {
            Context.Parent.Tell(message with { Receipt = sendsReceipt }, held.Sender);
            return;
        }
        // A message is given to another peer only once, so it is not substitutable from now on.
        var traits = message.Traits! with { Substitutable = false, IsRedirected = true };
        // Prefix the key with the addressee's name. A newer version then supersedes only relayed messages for the same
        // addressee, and never a message for the relaying peer itself.
        if (held.Relayed is not null && traits.SupersedeKey is { } key)
            traits = traits with { SupersedeKey = $"{addressee.Value}\n{key}" };
        var redirected = new Send(best, held.Relayed ?? message.Payload, traits)
        {
            Route = message.Route is { Process: not 0 } route ? route with { Process = 0 } : message.Route,
            SerializeOnce = message.SerializeOnce,
        };
        Context.Parent.Tell(redirected, held.Sender);
        held.Gate.Peer.Counters.Increment(held.Relayed is null ? FallbackKind.Forwarded : FallbackKind.Relayed);
        if (sendsReceipt)
            held.Sender.Tell(new Forwarded(addressee, best), held.Reference);
    }

    /// <summary>Asks the router for one held message, as a probe that could close a peer's circuit.</summary>
    internal sealed record ProbeMessageWanted(CircuitGate Gate) : ILocalMessage;

    /// <summary>Tells a circuit that it may ask for another probe. Also the key of the timer until then.</summary>
    internal sealed record NextProbeAllowed(CircuitGate Gate) : ILocalMessage, IDeadLetterSuppression;

    /// <summary>Tells the router that a peer is healthy again.</summary>
    internal sealed record CircuitHasClosed(CircuitGate Gate) : ILocalMessage;

    private sealed record Retry : ILocalMessage;
}
