using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Configuration;
using CretoAkka.Core.Mailboxes;
using CretoAkka.Gates;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Limits the memory that one peer's messages take in the mailboxes of this node, over all its sessions. Used only by
/// the actor of the peer's circuit.
/// </summary>
internal sealed class MailboxLimit(ICircuitView view, NodeContext node)
{
    private const long MaxUnreadBytes = 1024 * 1024;

    private readonly long _limit = node.Settings.Fallback.HeapBytes;
    private readonly Dictionary<IActorRef, Recipient> _recipients = new(ReferenceEqualityComparer.Instance);
    private long _unreadBytes;

    /// <summary>Whether the peer must keep its further messages.</summary>
    public bool IsReached { get; private set; }

    /// <summary>Counts a message of the peer that an actor was told.</summary>
    public void Add(IActorRef actor, int bytes)
    {
        if (!_recipients.TryGetValue(actor, out var recipient))
            _recipients[actor] = recipient = new(LiveActor.Of(actor) is { MayReorder: true });
        bytes += FallbackSettings.MessageOverhead;
        recipient.Added = (recipient.Added.Messages + 1, recipient.Added.Bytes + bytes);
        _unreadBytes += bytes;
        if (_unreadBytes >= Math.Min(MaxUnreadBytes, _limit / 64)) // Reading at every message would slow a stream down.
            ReadMailboxes();
    }

    /// <summary>Checks whether there is room again. Call it when a frame arrives.</summary>
    public void Recheck()
    {
        if (IsReached)
            ReadMailboxes();
    }

    private void ReadMailboxes()
    {
        var (now, total) = (view.Now, 0L);
        foreach (var (actor, recipient) in _recipients)
        {
            recipient.Share.Update(LiveActor.Of(actor)?.ReadMailbox(view.Peer.Id) ?? default, recipient.Added, now);
            recipient.Added = default;
            total += recipient.Share.Bytes;
            if (recipient.Share.Messages == 0)
                _recipients.Remove(actor);
        }
        _unreadBytes = 0;
        // The peer sends a whole window before it learns of the limit, so it goes on only when there is some room.
        IsReached = total >= (IsReached ? _limit - (_limit / 16) : _limit);
        if (!IsReached)
            return;
        view.Peer.FloodedAt = now;
        node.MessageLog.MailboxLimit(view.Peer.Id, _recipients.MaxBy(pair => pair.Value.Share.Bytes).Key.Path);
    }

    // In a priority mailbox, only what must still be waiting counts, or a peer would pay for the backlog of others.
    private sealed class Recipient(bool mayReorder)
    {
        public MailboxShare Share { get; } = new(isServedFirst: mayReorder);

        /// <summary>The messages since the last reading.</summary>
        public (int Messages, long Bytes) Added { get; set; }
    }
}
