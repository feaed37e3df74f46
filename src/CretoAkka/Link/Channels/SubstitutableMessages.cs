using CretoAkka.Core;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.References;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Tracks the substitutable messages in one peer's queue: the messages that any other peer could answer instead. If the
/// circuit opens, the unsent ones are redirected as soon as another peer is healthy. Until then they keep their
/// positions in the queue. Used only by the circuit's actor.
/// </summary>
/// <remarks>A stand-in gets a message at the path for which it was meant.</remarks>
internal sealed class SubstitutableMessages(Peer peer, NodeContext node, OutboundQueue<Outgoing> queue)
{
    private const int Slack = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // One queue for each class. In a single queue, a waiting message would keep later, delivered ones in memory.
    private readonly Queue<(Pending<Outgoing> Message, MessageTraits Traits)>[] _classes = [[], [], []];
    private readonly int[] _minCounts = [0, 0, 0];
    private TimeSpan _nextRemoval;

    /// <summary>When to call <see cref="RemoveDue"/> next. Null if no substitutable message is waiting.</summary>
    public TimeSpan? NextDue => Array.Exists(_classes, static waiting => waiting.Count > 0) ? _nextRemoval : null;

    public void Add(Pending<Outgoing> message, MessageTraits traits) =>
        _classes[traits.Class.Index].Enqueue((message, traits));

    /// <summary>Stops tracking messages that have been sent or have ended, so that their memory is freed.</summary>
    public void Prune()
    {
        for (var of = 0; of < _classes.Length; of++)
        {
            ref var waiting = ref _classes[of];
            while (waiting.TryPeek(out var oldest) && oldest.Message.State != PendingState.Queued)
                waiting.Dequeue();
            // Messages also end behind a waiting one, for example if they are superseded. Look for those whenever the
            // number of messages has doubled.
            _minCounts[of] = Math.Min(_minCounts[of], waiting.Count);
            if (waiting.Count <= 2 * _minCounts[of] + Slack)
                continue;
            waiting = new(waiting.Where(static entry => entry.Message.State == PendingState.Queued));
            _minCounts[of] = waiting.Count;
        }
    }

    /// <summary>
    /// Removes the messages from the queue with the outcome Forwarded, if another peer is healthy. Each returned
    /// message has its remaining time as its expiry.
    /// </summary>
    public IReadOnlyList<Send> RemoveDue(TimeSpan now)
    {
        if (!Times.IsDue(NextDue, now))
            return [];
        _nextRemoval = now + Interval;
        if (!node.StandIns.HasStandIn(peer.Id))
            return [];
        List<Send> taken = [];
        foreach (var (message, traits) in _classes.SelectMany(static waiting => waiting))
        {
            var maxAge = NodeClock.SaturatingAdd(
                queue.AgesFrom(message) - message.EnqueuedAt, node.Settings.Fallback.MaxQueueTime);
            var left = traits.AfterWaiting(now - message.EnqueuedAt, maxAge);
            if (message.State != PendingState.Queued || left.Expiry <= TimeSpan.Zero)
                continue;
            queue.End(message, PendingOutcome.Forwarded);
            var route = (message.Item as RoutedMessage)?.Route;
            // The router reads the bytes of a session later.
            var payload = peer.HasSession ? message.Item.ObjectOrSelf : message.Item.Message;
            var bytes = message.Item.IsSerialized && payload is not Outgoing
                ? SerializeOnce.Snapshot(node.Codec, payload, message.Item, isPlain: !peer.HasSession)
                : null;
            taken.Add(new(peer.Id, payload, left) { Route = route, SerializeOnce = bytes });
        }
        Array.ForEach(_classes, static waiting => waiting.Clear());
        return taken;
    }
}
