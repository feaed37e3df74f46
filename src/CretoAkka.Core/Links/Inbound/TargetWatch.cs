using CretoAkka.Core.Mailboxes;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Inbound;

/// <summary>
/// Samples the mailbox of a session's target actor, and passes the samples to a <see cref="MailboxMonitor"/>. Not
/// thread-safe.
/// </summary>
internal sealed class TargetWatch(SessionPolicy policy, TimeSpan stuckTimeout)
{
    private static readonly TimeSpan FrameInterval = TimeSpan.FromMilliseconds(10);

    private ITargetActor? _target;
    private TimeSpan _readAt;
    private MailboxMonitor? _monitor;
    private (int Messages, long Bytes) _added;

    public MailboxState State => _monitor?.State ?? MailboxState.Normal;

    public TimeSpan? NextReading =>
        Times.Earliest(_monitor?.NextReading, _added.Messages > 0 ? _readAt + FrameInterval : null);

    /// <summary>Counts a message from the peer that was delivered to the target.</summary>
    public void Add(int bytes) => _added = (_added.Messages + 1, _added.Bytes + bytes);

    /// <summary>Takes another sample of the mailbox of the most recent target actor.</summary>
    /// <returns>Whether <see cref="State"/> has changed.</returns>
    public bool Update(TimeSpan now) => Update(_target, now);

    /// <summary>
    /// Reads the mailbox after a frame, unless a reading a moment ago was normal and little has come since.
    /// </summary>
    /// <returns>Whether <see cref="State"/> has changed.</returns>
    public bool OnFrame(ITargetActor? target, bool hasMarker, TimeSpan now) =>
        (hasMarker || target != _target || State != MailboxState.Normal || now - _readAt >= FrameInterval
            || _added.Messages >= policy.AckAfterMessages || _added.Bytes >= policy.AckAfterBytes)
        && Update(target, now);

    /// <summary>Reads the mailbox of a target. A target without a local mailbox never counts as slow.</summary>
    /// <returns>Whether <see cref="State"/> has changed.</returns>
    private bool Update(ITargetActor? target, TimeSpan now)
    {
        var (before, reading, added) = (State, target?.ReadMailbox(), _added);
        if (reading is null || !Equals(target, _target))
            _monitor = null;
        (_target, _added, _readAt) = (target, default, now);
        if (target is null || reading is null)
            return State != before;
        _monitor ??= new(policy, stuckTimeout, target.MayReorder);
        _monitor.Update(reading.Value, added, now);
        if (_monitor.IsFlooded)
            target.ReportFlood(_monitor.Share.Messages, now);
        if (State == MailboxState.Stuck && before != State)
            target.ReportStuck(now);
        return State != before;
    }
}

/// <summary>An actor that gets the messages of one peer. Two objects for the same actor are equal.</summary>
internal interface ITargetActor
{
    /// <summary>Whether the actor has stopped while its node goes on, so that it will confirm nothing more.</summary>
    bool HasStopped { get; }

    /// <summary>Whether a peer's messages may pass others without the readings showing it.</summary>
    bool MayReorder { get; }

    /// <summary>Reads the actor's mailbox. Returns null if it has none in this process, or has stopped.</summary>
    MailboxReading? ReadMailbox();

    /// <summary>Reports that the peer sends more than the actor can handle.</summary>
    void ReportFlood(int waiting, TimeSpan now);

    /// <summary>Reports that the actor has taken no message for too long.</summary>
    void ReportStuck(TimeSpan now);

    /// <summary>Reports that the actor will be stuck at a time, unless it takes a waiting message before.</summary>
    void ExpectProgress(TimeSpan by);
}
