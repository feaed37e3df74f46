using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Mailboxes;

/// <summary>
/// Decides from readings of a target actor's mailbox whether a peer must pause sending, and whether the target is
/// stuck. Every message that the target dequeues counts as progress, regardless of its sender. Not thread-safe.
/// </summary>
/// <remarks>
/// The mailbox counts as full when the peer's messages in it reach a limit. The limit is one window, or the amount of
/// the peer's data that the target dequeued in the last second if that is more. A fast target thus gets a higher limit,
/// and does not run out of work before the paused peer learns that it may resume.
/// </remarks>
/// <param name="policy">
/// The session's settings. Their window size is the lowest limit at which the mailbox counts as full.
/// </param>
/// <param name="stuckTimeout">
/// How long the target may leave waiting messages in its mailbox without dequeuing any, before it counts as stuck.
/// </param>
internal sealed class MailboxMonitor(SessionPolicy policy, TimeSpan stuckTimeout)
{
    // It takes at least this many readings without progress to declare the target stuck, because the time between two
    // readings counts for at most stuckTimeout / MinReadings. One pause of the whole process therefore cannot make the
    // target look stuck.
    private const int MinReadings = 4;

    // A message that has waited less than this may only be waiting for a dispatcher thread, so it does not make the
    // mailbox count as full.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RatePeriod = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FullInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan StuckInterval = TimeSpan.FromMilliseconds(250);

    private readonly MailboxShare _share = new();
    private (TimeSpan Ends, long Current, long Previous) _dequeuedBytes;
    private MailboxReading _last;
    private TimeSpan _readAt;
    private TimeSpan _withoutProgress;

    public MailboxState State { get; private set; }

    /// <summary>
    /// When to call <see cref="Update"/> again. Null if no reading is needed before the next frame arrives.
    /// </summary>
    public TimeSpan? NextReading => State switch
    {
        MailboxState.Full => _readAt + FullInterval,
        MailboxState.Stuck => _readAt + StuckInterval,
        _ when _withoutProgress > TimeSpan.Zero =>
            _readAt + Times.Min(stuckTimeout - _withoutProgress, stuckTimeout / MinReadings),
        _ => null,
    };

    /// <summary>Updates <c>State</c> from a new reading of the target actor's mailbox.</summary>
    /// <param name="reading">The mailbox's current counters.</param>
    /// <param name="added">The messages that the peer has added to the mailbox since the previous reading.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Update(MailboxReading reading, (int Messages, long Bytes) added, TimeSpan now)
    {
        var isWaiting = reading.Taken == _last.Taken && reading.Waiting > 0 && _last.Waiting > 0;
        _withoutProgress = isWaiting
            ? _withoutProgress + Times.Min(now - _readAt, stuckTimeout / MinReadings)
            : TimeSpan.Zero;
        (_last, _readAt) = (reading, now);
        // A window is limited in messages as well as bytes, so each small message counts for at least its share of the
        // byte limit.
        added.Bytes = Math.Max(added.Bytes, (long)added.Messages * policy.WindowBytes / policy.WindowMessages);
        CountDequeued(_share.Update(reading, added, now), now);
        State = _withoutProgress >= stuckTimeout ? MailboxState.Stuck
            : IsFull(now) ? MailboxState.Full
            : MailboxState.Normal;
    }

    private void CountDequeued(long bytes, TimeSpan now)
    {
        if (now >= _dequeuedBytes.Ends)
            _dequeuedBytes = (now + RatePeriod, 0, now < _dequeuedBytes.Ends + RatePeriod ? _dequeuedBytes.Current : 0);
        _dequeuedBytes.Current += bytes;
    }

    private bool IsFull(TimeSpan now)
    {
        var limit = Math.Max(policy.WindowBytes, _dequeuedBytes.Current + _dequeuedBytes.Previous);
        return State == MailboxState.Normal
            ? _share.Bytes >= limit && now - _share.OldestAt >= MinWait
            : _share.Bytes > limit / 2;
    }
}
