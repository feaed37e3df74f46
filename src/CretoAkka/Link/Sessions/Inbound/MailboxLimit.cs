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
    // A peer that has sent all its messages causes no more readings, but other peers may wait for its backlog.
    private static readonly TimeSpan BacklogInterval = TimeSpan.FromSeconds(1);

    // Reading the mailboxes at every message would slow a stream down.
    private readonly long _bytesPerReading = Math.Min(1024 * 1024, node.Heap.AssuredBytes);
    private readonly Dictionary<IActorRef, PeerBacklog> _backlogs = new(ReferenceEqualityComparer.Instance);
    private long _unreadBytes;
    private long _reportedBytes; // This class's part of the node's backlog.
    private TimeSpan _readAt;
    private bool _hasProgress; // Whether the actors have taken a message since the last check for room.

    // Since when the next message has found no memory, although no backlog takes any.
    private TimeSpan? _starvedSince;
    private long _smallestBacklog; // Of the node, while that message waits.

    /// <summary>Whether the peer must keep its further messages of this class.</summary>
    public bool IsReached { get; private set; }

    /// <summary>Counts a message of the peer that an actor was told.</summary>
    public void Add(IActorRef actor, object message, int bytes)
    {
        if (!_backlogs.TryGetValue(actor, out var backlog))
            _backlogs[actor] = backlog = new(view.Peer.Id, actor, node.Heap);
        bytes += QueueSizes.MessageOverhead;
        backlog.Add(message, bytes);
        _unreadBytes += bytes;
        if (_unreadBytes >= _bytesPerReading)
            ReadMailboxes();
    }

    /// <summary>Checks whether there is room again. Call it when a frame arrives.</summary>
    /// <returns>Whether the peer waits for room, and the actors are making some.</returns>
    public bool Recheck() => (IsReached || _starvedSince is not null) && (ReadMailboxes() | FollowOtherBacklogs());

    /// <summary>Reads a large backlog again if that is due, and returns when it is due next.</summary>
    public TimeSpan? Advance(TimeSpan now)
    {
        if (_reportedBytes > 0 && now >= _readAt + BacklogInterval)
            Report(CountBacklog(now), now);
        return _reportedBytes > 0 ? _readAt + BacklogInterval : null;
    }

    /// <summary>Withdraws the backlog from the node's count, because the peer was removed.</summary>
    public void Retire() => Report(0, view.Now);

    /// <summary>Returns whether the next message has waited for memory in vain, so that it would never fit.</summary>
    public bool IsStarved(TimeSpan timeout) => view.Now - _starvedSince >= timeout;

    /// <summary>Records that the next message must wait for memory.</summary>
    public void OnNoMemory()
    {
        if (_starvedSince is null)
            (_starvedSince, _smallestBacklog) = (view.Now, node.Heap.BacklogBytes);
    }

    /// <summary>Records that a message was read or given up.</summary>
    public void EndWait() => _starvedSince = null;

    // Returns whether the backlog of the node is smaller than ever during this wait. A flood that only comes and goes
    // is no progress, so the sender gives up in the end.
    private bool FollowOtherBacklogs()
    {
        if (_starvedSince is null)
            return false;
        var (bytes, before) = (node.Heap.BacklogBytes, _smallestBacklog);
        if (bytes > 0)
            _starvedSince = view.Now;
        _smallestBacklog = Math.Min(before, bytes);
        return bytes < before;
    }

    private long CountBacklog(TimeSpan now)
    {
        var total = _unreadBytes = 0;
        foreach (var (actor, backlog) in _backlogs)
        {
            _hasProgress |= backlog.Update(now);
            total += backlog.Bytes;
            if (backlog.Bytes == 0)
                _backlogs.Remove(actor);
        }
        return total;
    }

    private void Report(long total, TimeSpan now)
    {
        var bytes = total > node.Heap.AssuredBytes ? total : 0;
        node.Heap.AddBacklog(bytes - _reportedBytes);
        (_reportedBytes, _readAt) = (bytes, now);
    }

    private bool ReadMailboxes()
    {
        var now = view.Now;
        var total = CountBacklog(now);
        (var hasProgress, _hasProgress) = (_hasProgress, false);
        Report(total, now);
        IsReached = !node.Heap.HasRoomFor(total, now);
        if (!IsReached)
            return hasProgress;
        view.Peer.OnFlood(now);
        node.MessageLog.Inbound.MailboxLimit(view.Peer.Id, _backlogs.MaxBy(pair => pair.Value.Bytes).Key.Path);
        return hasProgress;
    }
}
