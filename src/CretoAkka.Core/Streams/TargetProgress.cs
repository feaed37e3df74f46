namespace CretoAkka.Core.Streams;

/// <summary>
/// Numbers the deliveries of all sessions to one target actor, and records how far the target has got. Thread-safe.
/// </summary>
/// <remarks>
/// A session that sees no confirmations cannot tell by itself whether its deliveries wait behind others, or are lost.
/// The numbers show which other deliveries are ahead of its own.
/// </remarks>
internal sealed class TargetProgress
{
    // Sessions end without notice, so the confirmations of idle ones are forgotten.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(ulong Session, bool IsLate), (long Delivery, TimeSpan ConfirmedAt)> _latest = [];
    private long _lastNumber;

    /// <summary>The highest delivery number so far.</summary>
    public long LastNumber => Volatile.Read(ref _lastNumber);

    /// <summary>Returns the number of a new delivery, which is at least <paramref name="min"/>.</summary>
    public long NextNumber(long min)
    {
        lock (_lock)
            return _lastNumber = Math.Max(_lastNumber + 1, min);
    }

    /// <summary>Records a confirmation.</summary>
    /// <param name="session">The nonce of the sender's current session.</param>
    /// <param name="delivery">The number of the delivery.</param>
    /// <param name="isLate">
    /// Whether the delivery was overtaken. These are kept apart, so that the fast workers of a pool do not hide the
    /// progress of a slow one.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    public void OnConfirmed(ulong session, long delivery, bool isLate, TimeSpan now)
    {
        lock (_lock)
        {
            if (!_latest.ContainsKey((session, isLate)))
                Forget(before: now - Retention);
            _latest[(session, isLate)] = (delivery, now);
        }
    }

    /// <summary>Returns when the target last confirmed a delivery with a number in this range, or null.</summary>
    public TimeSpan? LastConfirmedOf(long from, long through)
    {
        TimeSpan? last = null;
        lock (_lock)
        {
            foreach (var (delivery, confirmedAt) in _latest.Values)
            {
                if (delivery >= from && delivery <= through && !(confirmedAt < last))
                    last = confirmedAt;
            }
        }
        return last;
    }

    private void Forget(TimeSpan before)
    {
        foreach (var (key, (_, confirmedAt)) in _latest)
        {
            if (confirmedAt < before)
                _latest.Remove(key);
        }
    }
}
