using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Senders;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// The messages in one peer's queue that any peer can answer. If the circuit opens, those that were never sent go to
/// other peers, as fast as these have room. Until then they keep their positions. Used by the circuit's actor only.
/// </summary>
internal sealed class SubstitutableMessages(CircuitGate gate, NodeContext node, OutboundQueue<Outgoing> queue)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly Queue<(Pending<Outgoing> Message, MessageTraits Traits)> _waiting = [];
    private TimeSpan _nextTake;

    /// <summary>When to call <see cref="RemoveDue"/> again; null if no such message waits.</summary>
    public TimeSpan? NextDue => _waiting.Count > 0 ? _nextTake : null;

    public void Add(Pending<Outgoing> message, MessageTraits traits) => _waiting.Enqueue((message, traits));

    /// <summary>Forgets the oldest messages if they no longer wait.</summary>
    public void Prune()
    {
        while (_waiting.TryPeek(out var oldest) && oldest.Message.State != PendingState.Queued)
            _waiting.Dequeue();
    }

    /// <summary>Ends messages as forwarded, and returns them with the rest of their time.</summary>
    public IReadOnlyList<Send> RemoveDue(TimeSpan now)
    {
        if (!(NextDue <= now))
            return [];
        _nextTake = now + Interval;
        List<Send> taken = [];
        for (var room = node.RoomAtOtherPeers(); taken.Count < room && _waiting.TryDequeue(out var next);)
        {
            var (message, traits) = next;
            var left = traits.MaxWait(node.Settings.Fallback.MaxQueueTime) - (now - message.EnqueuedAt);
            if (message.State != PendingState.Queued || left <= TimeSpan.Zero)
                continue;
            queue.End(message, PendingOutcome.Forwarded);
            var route = (message.Item as RoutedMessage)?.Route;
            taken.Add(new(gate.Peer.Id, message.Item.Message, traits with { Expiry = left }) { Route = route });
        }
        return taken;
    }
}
