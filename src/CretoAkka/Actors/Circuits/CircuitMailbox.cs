using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.ChannelProtocol;

namespace CretoAkka.Circuits;

/// <summary>
/// The mailbox of a <see cref="CircuitActor"/>. It has two queues, so that a burst in one direction does not delay the
/// other. The link's queue holds frames, acknowledgements, timers, confirmations, and changes of the circuit or its
/// connection. The application's queue holds everything else, in order. Any thread may enqueue.
/// </summary>
/// <remarks>
/// The queues take turns. A turn lasts one message or one millisecond, whichever is longer. The application's queue
/// gets no turn while a change is waiting: a message that was sent after <c>Connect</c> or <c>ForceOpen</c> must be
/// handled after that change too.
/// </remarks>
/// <param name="time">Measures the turns.</param>
/// <param name="reportUnsent">Gets the number of the application's messages that the actor leaves behind.</param>
internal sealed class CircuitMailbox(ITimeProvider time, Action<int>? reportUnsent = null) : IMessageQueue
{
    /// <summary>The key of this mailbox in the configuration.</summary>
    public const string Id = "akka.actor.mailbox.creto-circuit";

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(1);

    private readonly ConcurrentQueue<Envelope> _application = [];

    // A locked queue is much smaller than a concurrent one, and most peers that only get calls hardly use it.
    private readonly Queue<(Envelope Envelope, bool IsChange)> _link = [];
    private volatile int _linkCount;
    private volatile int _changes;

    // Only the actor's thread uses these. A turn is measured only while both queues have messages.
    private bool _isLinksTurn = true;
    private TimeSpan? _turnEnds;

    public bool HasMessages => _linkCount > 0 || !_application.IsEmpty;

    public int Count => _linkCount + _application.Count;

    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        var isChange = false;
        if (envelope.Message is Send || envelope.Sender is BarePayload
            || (envelope.Message is not SessionProtocol.Frame && !IsOfLink(envelope.Message, out isChange)))
        {
            _application.Enqueue(envelope);
            return;
        }
        lock (_link)
        {
            _link.Enqueue((envelope, isChange));
            _changes = _changes + (isChange ? 1 : 0);
            _linkCount = _link.Count;
        }
    }

    public bool TryDequeue(out Envelope envelope)
    {
        // Read first, so that each change that was enqueued before the application's next message is seen below.
        var hasApplication = !_application.IsEmpty;
        var hasLink = _linkCount > 0;
        if (hasApplication && hasLink && _changes == 0)
            SwitchIfTurnIsOver();
        else
        {
            _isLinksTurn = hasLink || !hasApplication;
            _turnEnds = null;
        }
        if (!_isLinksTurn)
            return _application.TryDequeue(out envelope);
        envelope = default;
        return hasLink && TryDequeueLink(out envelope);
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        var unsent = 0;
        while (TryDequeueLink(out var envelope) || _application.TryDequeue(out envelope))
        {
            unsent += envelope.Message is Send or Relay || envelope.Sender is BarePayload ? 1 : 0;
            deadletters.Enqueue(owner, envelope);
        }
        if (unsent > 0)
            reportUnsent?.Invoke(unsent);
    }

    private static bool IsOfLink(object wrapped, out bool isChange)
    {
        var message = TimerMessages.Unwrap(wrapped);
        isChange = message is IGateNotice or ActorAttached or ConnectionChanged or AddressChanged { HasSession: true }
            || Subscriptions.IsRequest(message); // A subscription must keep its place among the transitions.
        return isChange || message switch
        {
            ShutdownFlush.Begin or AddressChanged or SuccessorWaits => false, // These must stay behind earlier sends.
            SessionProtocol.IInbound or SessionProtocol.IAnswer or IChannelMessage or Processed => true,
            _ => TimerMessages.IsOfFsm(message),
        };
    }

    private void SwitchIfTurnIsOver()
    {
        var now = time.HighResMonotonicClock;
        if (now < _turnEnds)
            return;
        _isLinksTurn ^= _turnEnds is not null;
        _turnEnds = now + Turn;
    }

    private bool TryDequeueLink(out Envelope envelope)
    {
        lock (_link)
        {
            var isTaken = _link.TryDequeue(out var next);
            _changes = _changes - (next.IsChange ? 1 : 0);
            _linkCount = _link.Count;
            envelope = next.Envelope;
            return isTaken;
        }
    }

    /// <summary>Creates the mailboxes.</summary>
    [SuppressMessage("Performance", "CA1812", Justification = "Akka creates it from the configuration.")]
    internal sealed class Factory(Settings settings, Config config) : MailboxType(settings, config)
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new CircuitMailbox(
            system.Scheduler,
            count => system.Log.Info(
                "{Count} of the messages in the mailbox of {Circuit} did not arrive, because it stopped. Before "
                + "a shutdown, send bursts with SendAsync",
                count, owner.Path));
    }
}
