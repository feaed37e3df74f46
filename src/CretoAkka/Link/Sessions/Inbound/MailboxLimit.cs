using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Gates;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Limits the memory that one peer's messages of one class take in the mailboxes of this node, over all its sessions.
/// Used only by the actor of the peer's circuit.
/// </summary>
internal sealed class MailboxLimit(ICircuitView view, NodeContext node)
{
    // Reading the mailboxes at every message would slow a stream down.
    private readonly long _bytesPerReading = Math.Min(1024 * 1024, node.Heap.AssuredBytes);
    private readonly Dictionary<IActorRef, PeerBacklog> _backlogs = new(ReferenceEqualityComparer.Instance);
    private long _unreadBytes;

    // Since when the next message has found no memory, although no backlog of this class takes any.
    private TimeSpan? _starvedSince;

    /// <summary>Whether the peer must keep its further messages of this class.</summary>
    public bool IsReached { get; private set; }

    /// <summary>Counts a message of the peer that an actor was told.</summary>
    public void Add(IActorRef actor, object message, int bytes)
    {
        if (!_backlogs.TryGetValue(actor, out var backlog))
            _backlogs[actor] = backlog = new(view.Peer.Id, actor, node.Heap);
        bytes += FallbackSettings.MessageOverhead;
        backlog.Add(message, bytes);
        _unreadBytes += bytes;
        if (_unreadBytes >= _bytesPerReading)
            ReadMailboxes();
    }

    /// <summary>Checks whether there is room again. Call it when a frame arrives.</summary>
    /// <returns>Whether the peer waits for room, and the actors are making some.</returns>
    public bool Recheck() => (IsReached || _starvedSince is not null) && ReadMailboxes();

    /// <summary>Returns whether the next message has waited for memory in vain, so that it would never fit.</summary>
    public bool IsStarved(TimeSpan timeout) => view.Now - _starvedSince >= timeout;

    /// <summary>Records that the next message must wait for memory.</summary>
    public void OnNoMemory() => _starvedSince ??= view.Now;

    /// <summary>Records that a message was read or given up.</summary>
    public void EndWait() => _starvedSince = null;

    private bool ReadMailboxes()
    {
        var (now, total, hasProgress) = (view.Now, 0L, false);
        _unreadBytes = 0;
        foreach (var (actor, backlog) in _backlogs)
        {
            hasProgress |= backlog.Update(now);
            total += backlog.Bytes;
            if (backlog.Bytes == 0)
                _backlogs.Remove(actor);
        }
        if (_starvedSince is not null && total > node.Heap.AssuredBytes)
            _starvedSince = now;
        IsReached = !node.Heap.HasRoomFor(total, now);
        if (!IsReached)
            return hasProgress;
        view.Peer.FloodedAt = now;
        node.MessageLog.MailboxLimit(view.Peer.Id, _backlogs.MaxBy(pair => pair.Value.Bytes).Key.Path);
        return hasProgress;
    }
}
