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
/// <param name="mayReorder">
/// Whether the peer's messages may pass others unnoticed, as in a priority mailbox. Only those that must still be
/// waiting in any order then count towards the limit.
/// </param>
internal sealed class MailboxMonitor(SessionPolicy policy, TimeSpan stuckTimeout, bool mayReorder = false)
{
    // Several peers can fill a priority mailbox together, although each alone would be served in time. So the messages
    // that may be waiting have a limit too. It is high, because it can hold a peer back for the backlog of others.
    private const long MaxUncertainBytes = 64 * 1024 * 1024;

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

    private readonly MailboxShare _inOrder = new();
    private readonly MailboxShare _certain = new(isServedFirst: true);
    private (TimeSpan Ends, long Current, long Previous) _dequeuedBytes;
    private FloodDetector _flood;
    private MailboxReading _last;
    private TimeSpan _readAt;
    private TimeSpan _withoutProgress;

    public MailboxState State { get; private set; }

    /// <summary>The peer's messages in the mailbox.</summary>
    public MailboxShare Share => mayReorder ? _certain : _inOrder;

    /// <summary>Whether the target works, but the peer keeps its mailbox full and does not pause.</summary>
    public bool IsFlooded => _flood.IsFlooding;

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

    // A victim's messages pile up too, behind those of another peer. But the target could keep up with the victim
    // alone, and its messages are not the bulk of the backlog.
    private bool IsOwnBacklog => _certain.Bytes > policy.WindowBytes / 2 || 3L * Share.Messages >= 2L * _last.Waiting;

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
        var (leftInOrder, leftIfFirst) = (_inOrder.Update(reading, added, now), _certain.Update(reading, added, now));
        CountDequeued(mayReorder ? leftIfFirst : leftInOrder, now);
        State = _withoutProgress >= stuckTimeout ? MailboxState.Stuck
            : IsFull(now) ? MailboxState.Full
            : MailboxState.Normal;
        if (State == MailboxState.Full && IsOwnBacklog)
            _flood.Update(added.Messages, Share.Bytes, now);
        else
            _flood = default;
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
        return Reaches(Share, limit, now) || (mayReorder && Reaches(_inOrder, Math.Max(limit, MaxUncertainBytes), now));
    }

    private bool Reaches(MailboxShare share, long limit, TimeSpan now) => State == MailboxState.Normal
        ? share.Bytes >= limit && now - share.OldestAt >= MinWait
        : share.Bytes > limit / 2;
}
