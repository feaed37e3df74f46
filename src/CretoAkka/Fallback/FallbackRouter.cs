using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Fallback;

/// <summary>
/// Routes messages to the healthiest other peer while the circuit of their addressee is open. It handles messages that
/// any peer may answer or relay. If no peer is healthy, it holds them for the first peer that becomes healthy, which
/// may be the addressee.
/// </summary>
internal sealed class FallbackRouter : ReceiveActor, IWithTimers
{
    // A circuit that closes notifies this actor. A peer that is added or is no longer suspected does not, so this actor
    // also polls at this interval.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Alternatives _peers;
    private readonly HeldMessages _held;
    private readonly NodeClock _clock;
    private readonly Ranking _forAnswers;
    private readonly Ranking _forRelays;

    /// <summary>Creates the actor.</summary>
    /// <param name="peers">Finds the peers that can answer or relay a message.</param>
    /// <param name="held">Keeps the messages that no peer can take now.</param>
    /// <param name="clock">The clock of this node.</param>
    public static Props Props(Alternatives peers, HeldMessages held, NodeClock clock) =>
        Akka.Actor.Props.Create(() => new FallbackRouter(peers, held, clock));

    /// <summary>For <see cref="Props"/> only.</summary>
    public FallbackRouter(Alternatives peers, HeldMessages held, NodeClock clock)
    {
        (_peers, _held, _clock) = (peers, held, clock);
        (_forAnswers, _forRelays) = (peers.ForAnswers(), peers.ForRelays());
        Receive<HeldMessage>(Route);
        Receive<AskEnded>(m => _held.Withdraw(m.Question, clock.Now));
        Receive<Retry>(_ => DispatchHeld());
        Receive<AdvanceWatermark>(mark => _held.AdvanceWatermark(mark, clock.Now));
        Receive<ShutdownFlush.Begin>(_ =>
        {
            _held.End(clock.Now);
            Sender.Tell(ShutdownFlush.Done.Instance);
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
        var ranking = message.Relayed is null ? _forAnswers : _forRelays;
        if (ranking.Best() is { } healthiest)
        {
            Dispatch(message, ranking, healthiest, isAnswered: false);
            return;
        }
        // A suspected peer is still reachable. If a message cannot be held, the peer's own circuit reports the reason.
        if ((message.Relayed is not null && message.Gate.Circuit.AdmitsFreely)
            || _held.Hold(message, _clock.Now, Watch) is not { } reply)
        {
            ReturnToCircuit(message, message.Message.Receipt);
            return;
        }
        message.Gate.Peer.Counters.Increment(FallbackKind.Queued);
        if (message.Message.Receipt)
            message.Sender.Tell(reply, message.Gate.Peer.Actor);
        if (!Timers.IsTimerActive(Retry.Instance))
            ScheduleRetry();
    }

    private void Watch(IActorRef ask, Pending<HeldMessage> question)
    {
        var self = Self;
        new LocalWatcher(self.Path / "asks", _ => self.Tell(new AskEnded(question), ActorRefs.NoSender)).TryWatch(ask);
    }

    private void DispatchHeld()
    {
        _held.Expire(_clock.Now);
        DispatchHeld(_forAnswers, isRelay: false);
        DispatchHeld(_forRelays, isRelay: true);
        ScheduleRetry();
    }

    // Dispatches held messages to a healthy peer. The batch is limited, so that the peer's queue keeps room for its own
    // messages.
    private void DispatchHeld(Ranking ranking, bool isRelay)
    {
        if (_held.IsEmpty || ranking.Best() is not { } healthiest)
            return;
        var minQueuedBytes = _held.Stats.QueuedBytes - _peers.RoomInBytes;
        for (var i = 0; i < _peers.Room && _held.Stats.QueuedBytes > minQueuedBytes; i++)
        {
            if (!_held.TryDequeue(isRelay, _clock.Now, out var message))
                return;
            Dispatch(message, ranking, healthiest, isAnswered: true);
        }
    }

    private void ScheduleRetry()
    {
        var delay = _forAnswers.WasReused || _forRelays.WasReused ? Ranking.MaxAge : Interval;
        if (_held.IsEmpty)
            Timers.Cancel(Retry.Instance);
        else
            Timers.StartSingleTimer(Retry.Instance, Retry.Instance, delay);
    }

    private static void ReturnToCircuit(HeldMessage held, bool isReceiptWanted) => Context.Parent.Tell(
        held.Message with { Traits = held.Message.Traits! with { Substitutable = false }, Receipt = isReceiptWanted },
        held.Sender);

    // Prefers the addressee if it is healthy again, otherwise the healthiest other peer.
    private static void Dispatch(HeldMessage held, Ranking ranking, CircuitGate healthiest, bool isAnswered)
    {
        var (message, own) = (held.Message, held.Message.Peer);
        var best = ranking.IsEligible(held.Gate) ? own : healthiest.Peer.Id;
        var tellsMore = message.Receipt && (!isAnswered || held.Sender.TakesSeveral());
        if (best == own)
        {
            Context.Parent.Tell(message with { Receipt = tellsMore }, held.Sender);
            return;
        }
        // A message is given to another peer only once, so it is not substitutable from now on.
        var traits = message.Traits! with { Substitutable = false };
        // The name of the addressee is part of the key. So a newer version replaces only messages for the same
        // addressee, and none of the relaying peer's own.
        if (held.Relayed is not null && traits.SupersedeKey is { } key)
            traits = traits with { SupersedeKey = $"{own.Value}\n{key}" };
        Context.Parent.Tell(
            new Send(best, held.Relayed ?? message.Payload, traits) { Route = message.Route }, held.Sender);
        held.Gate.Peer.Counters.Increment(held.Relayed is null ? FallbackKind.Forwarded : FallbackKind.Relayed);
        if (tellsMore)
            held.Sender.Tell(new Forwarded(own, best), held.Gate.Peer.Actor);
    }

    private sealed record AskEnded(Pending<HeldMessage> Question) : ILocalMessage, Akka.Event.IDeadLetterSuppression;

    /// <summary>Retry the held messages: a peer may be healthy again.</summary>
    internal sealed class Retry : ILocalMessage
    {
        public static readonly Retry Instance = new();
    }
}
