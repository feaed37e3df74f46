using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// Decides from readings of a target's mailbox whether one peer must pause, and whether the target is stuck. Any
/// message that the target takes is progress, whoever sent it. Not thread-safe.
/// </summary>
/// <remarks>
/// The peer may have one window in the mailbox, or what the target took of its messages in the last second if that is
/// more. So a fast target does not run dry while the peer learns that it may go on.
/// </remarks>
/// <param name="policy">Contains the size of a window.</param>
/// <param name="stuckTimeout">How long the target may take nothing while messages wait.</param>
internal sealed class MailboxMonitor(SessionPolicy policy, TimeSpan stuckTimeout)
{
    // A longer time between two readings may be a pause of the whole process, so only this part of the timeout counts.
    private const int MinReadings = 4;

    // Messages that have waited less than this may only wait for a thread.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RatePeriod = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FullInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan StuckInterval = TimeSpan.FromMilliseconds(250);

    // The peer's frames in the mailbox. Each has left it when the target has taken so many messages.
    private readonly Queue<(long Position, long Bytes, TimeSpan At)> _frames = [];
    private long _waitingBytes;
    private long _taken;
    private (TimeSpan Ends, long Current, long Previous) _takenBytes;
    private MailboxReading _last;
    private TimeSpan _readAt;
    private TimeSpan _withoutProgress;

    public MailboxState State { get; private set; }

    /// <summary>When to call <see cref="Update"/> again; null: with the next frame.</summary>
    public TimeSpan? NextReading => State switch
    {
        MailboxState.Full => _readAt + FullInterval,
        MailboxState.Stuck => _readAt + StuckInterval,
        _ => null,
    };

    /// <summary>Applies a reading.</summary>
    /// <param name="reading">The reading.</param>
    /// <param name="added">What the peer has put into the mailbox since the last one.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Update(MailboxReading reading, (int Messages, long Bytes) added, TimeSpan now)
    {
        var isWaiting = reading.Taken == _last.Taken && reading.Waiting > 0 && _last.Waiting > 0;
        _withoutProgress = isWaiting
            ? _withoutProgress + Times.Min(now - _readAt, stuckTimeout / MinReadings)
            : TimeSpan.Zero;
        _taken += (reading.Taken - _last.Taken) & int.MaxValue;
        (_last, _readAt) = (reading, now);
        if (added.Messages > 0)
        {
            // Small messages fill a window by their number.
            var bytes = Math.Max(added.Bytes, (long)added.Messages * policy.WindowBytes / policy.WindowMessages);
            _frames.Enqueue((_taken + reading.Waiting, bytes, now));
            _waitingBytes += bytes;
        }
        RemoveTaken(now);
        State = _withoutProgress >= stuckTimeout ? MailboxState.Stuck
            : IsFull(now) ? MailboxState.Full
            : MailboxState.Normal;
    }

    private void RemoveTaken(TimeSpan now)
    {
        if (now >= _takenBytes.Ends)
            _takenBytes = (now + RatePeriod, 0, now < _takenBytes.Ends + RatePeriod ? _takenBytes.Current : 0);
        while (_frames.TryPeek(out var oldest) && (oldest.Position <= _taken || _last.Waiting == 0))
        {
            _waitingBytes -= _frames.Dequeue().Bytes;
            _takenBytes.Current += oldest.Bytes;
        }
    }

    private bool IsFull(TimeSpan now)
    {
        var limit = Math.Max(policy.WindowBytes, _takenBytes.Current + _takenBytes.Previous);
        return State == MailboxState.Normal
            ? _waitingBytes >= limit && now - _frames.Peek().At >= MinWait
            : _waitingBytes > limit / 2;
    }
}

/// <summary>What a mailbox shows at one moment.</summary>
/// <param name="Taken">Grows by one with each message that the actor takes, and wraps around to 0.</param>
/// <param name="Waiting">The number of messages in the mailbox.</param>
internal readonly record struct MailboxReading(int Taken, int Waiting);
