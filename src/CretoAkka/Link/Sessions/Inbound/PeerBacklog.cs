using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Estimates the bytes of one peer's messages that wait in the mailbox of one actor. Not thread-safe.</summary>
/// <remarks>
/// The counters of a mailbox that reorders show only the least that can be waiting. In such a mailbox, a message also
/// counts until the garbage collector has taken it. A random sample stands for the small messages, so that no peer can
/// evade the count.
/// </remarks>
internal sealed class PeerBacklog
{
    private const int SamplesInAssuredBytes = 8;

    private readonly PeerId _peer;
    private readonly IActorRef _actor;
    private readonly bool _mayReorder;
    private readonly MailboxShare _share;
    private readonly long _bytesPerSample; // Zero if no samples are taken.
    private readonly List<(WeakReference Message, int Bytes)> _samples = [];
    private (int Messages, long Bytes) _added;
    private long _smallest = long.MaxValue;
    private int _taken;

    public PeerBacklog(PeerId peer, IActorRef actor, HeapGuard heap)
    {
        _mayReorder = LiveActor.Of(actor) is { MayReorder: true };
        (_peer, _actor, _share) = (peer, actor, new(isServedFirst: _mayReorder));
        _bytesPerSample = _mayReorder && heap.IsMeasured ? heap.AssuredBytes / SamplesInAssuredBytes : 0;
    }

    /// <summary>The waiting bytes at the last <see cref="Update"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds a message that the actor was told.</summary>
    public void Add(object message, int bytes)
    {
        _added = (_added.Messages + 1, _added.Bytes + bytes);
        _smallest = Math.Min(_smallest, bytes);
        if (_bytesPerSample > 0 && Random.Shared.NextInt64(_bytesPerSample) < bytes)
            _samples.Add((new(message), bytes));
    }

    /// <summary>Reads the mailbox.</summary>
    /// <returns>Whether the actor has taken a message of any sender since the last reading.</returns>
    public bool Update(TimeSpan now)
    {
        var (mailbox, takenBefore) = (LiveActor.Of(_actor)?.ReadMailbox(_peer) ?? default, _taken);
        _taken = mailbox.Taken;
        _share.Update(mailbox, _added, now);
        _added = default;
        Bytes = _mayReorder ? Math.Max(_share.Messages * _smallest, SampledBytes(mailbox.Waiting)) : _share.Bytes;
        return _taken != takenBefore;
    }

    // An actor may keep the messages that it has handled, so no more of them count than its mailbox holds.
    private long SampledBytes(int waiting)
    {
        _samples.RemoveAll(sample => waiting == 0 || !sample.Message.IsAlive);
        var (alive, largest) = (0L, 0L);
        foreach (var (_, bytes) in _samples)
            (alive, largest) = (alive + Math.Max(bytes, _bytesPerSample), Math.Max(largest, bytes));
        return Math.Min(alive, waiting * largest);
    }
}
