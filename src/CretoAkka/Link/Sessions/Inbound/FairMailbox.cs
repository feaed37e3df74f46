using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using CretoAkka.Core.Mailboxes;
using CretoAkka.Gates;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// The mailbox <c>akka.actor.mailbox.creto-fair</c>, in which other messages pass the backlog of a peer. See
/// <see cref="FairQueue{T}"/>. Thread-safe.
/// </summary>
/// <remarks>
/// A message is a peer's only if the library tells it within <see cref="From"/>. Its <c>Sender</c> proves nothing:
/// local actors forward with a peer's reference, as Akka.Persistence's journal does, and rely on their order.
/// </remarks>
/// <param name="clock">Measures the actor's work. Only its <c>Now</c> follows the scheduler of a test.</param>
internal sealed class FairMailbox(ITimeProvider clock) : IMessageQueue, IUnboundedDequeBasedMessageQueueSemantics
{
    [ThreadStatic]
    private static Source _source;

    private readonly Lock _lock = new();
    private readonly FairQueue<Envelope> _queue = new();
    private volatile int _count;

    public bool HasMessages => _count > 0;

    public int Count => _count;

    /// <summary>Makes the messages that this thread tells count as a peer's, until the result is disposed.</summary>
    /// <param name="peer">The peer, or null for local messages.</param>
    /// <param name="circuit">The peer's circuit, if it still has one.</param>
    public static Source From(PeerId? peer, ICircuitView? circuit)
    {
        var outer = _source;
        _source = new(peer?.Value, circuit);
        return outer;
    }

    /// <inheritdoc cref="FairQueue{T}.CountOf"/>
    public (int Taken, int Waiting) CountOf(PeerId peer)
    {
        lock (_lock)
            return _queue.CountOf(peer.Value);
    }

    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        var (peer, circuit) = _source;
        var isClient = circuit is { IsClient: true };
        lock (_lock)
        {
            if (peer is null)
                _queue.EnqueueLocal(envelope, PassesNothing(envelope.Message));
            else
                _queue.Enqueue(envelope, peer, isClient, circuit?.Peer.InboundProcess ?? 0);
            _count = _queue.Count;
        }
    }

    public void EnqueueFirst(Envelope envelope)
    {
        lock (_lock)
        {
            _queue.EnqueueFirst(envelope);
            _count = _queue.Count;
        }
    }

    public bool TryDequeue(out Envelope envelope)
    {
        var now = TimeSpan.FromTicks(clock.Now.UtcTicks);
        lock (_lock)
        {
            var isTaken = _queue.TryDequeue(now, out envelope);
            _count = _queue.Count;
            return isTaken;
        }
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        while (TryDequeue(out var envelope))
            deadletters.Enqueue(owner, envelope);
    }

    // These stop the actor, or are the question of an orderly stop whether the actor has finished. Akka's
    // scheduler wraps what it tells.
    private static bool PassesNothing(object message) =>
        WrappedMessage.Unwrap(message) is PoisonPill or Kill or Identify { MessageId: IActorRef };

    /// <summary>Whose messages a thread tells. Disposing it makes it the current source again.</summary>
    internal readonly record struct Source(string? Peer, ICircuitView? Circuit) : IDisposable
    {
        public void Dispose() => Restore(this);

        private static void Restore(Source source) => _source = source;
    }

    /// <summary>Creates the mailboxes.</summary>
    [SuppressMessage("Performance", "CA1812", Justification = "Akka creates it from the configuration.")]
    internal sealed class Factory(Settings settings, Config config)
        : MailboxType(settings, config), IProducesMessageQueue<FairMailbox>
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new FairMailbox(system.Scheduler);
    }
}
