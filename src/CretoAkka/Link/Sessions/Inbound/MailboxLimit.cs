using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Gates;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Limits the memory that one peer's messages take in the mailboxes of this node, over all its sessions. Used only by
/// the actor of the peer's circuit.
/// </summary>
internal sealed class MailboxLimit(ICircuitView view, NodeContext node)
{
    private const long MaxUnreadBytes = 1024 * 1024;

    // While the peer is held back, the pause between two recounts is this long for each message in the mailbox.
    private static readonly TimeSpan RecountPause = TimeSpan.FromMicroseconds(2);

    private readonly long _limit = node.Settings.Fallback.HeapBytes;
    private readonly Dictionary<IActorRef, PeerBacklog> _backlogs = new(ReferenceEqualityComparer.Instance);
    private long _unreadBytes;
    private TimeSpan _nextRecount;

    /// <summary>Whether the peer must keep its further messages.</summary>
    public bool IsReached { get; private set; }

    // The peer sends a whole window before it learns of the limit, so it goes on only when there is some room.
    private long ResumeBelow => _limit - (_limit / 16);

    private long Total => _backlogs.Sum(pair => pair.Value.Bytes);

    /// <summary>Counts a message of the peer that an actor was told.</summary>
    public void Add(IActorRef actor, Envelope envelope, int bytes)
    {
        if (!_backlogs.TryGetValue(actor, out var backlog))
            _backlogs[actor] = backlog = PeerBacklog.Of(view.Peer.Id, actor, node);
        bytes += FallbackSettings.MessageOverhead;
        backlog.Add(envelope, bytes);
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
        var now = view.Now;
        _unreadBytes = 0;
        foreach (var (actor, backlog) in _backlogs)
        {
            backlog.Update(now);
            if (backlog.Bytes == 0)
                _backlogs.Remove(actor);
        }
        if (!IsReached && Total < _limit)
            return;
        if (!IsReached || now >= _nextRecount)
            _nextRecount = now + (RecountPause * _backlogs.Values.Sum(backlog => backlog.Recount()));
        IsReached = Total >= ResumeBelow;
        if (!IsReached)
            return;
        view.Peer.FloodedAt = now;
        node.MessageLog.MailboxLimit(view.Peer.Id, _backlogs.MaxBy(pair => pair.Value.Bytes).Key.Path);
    }
}
