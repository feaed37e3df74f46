namespace CretoAkka.Core.Streams;

/// <summary>How far a target actor has got with the deliveries of all its senders. Thread-safe.</summary>
/// <remarks>
/// A session that sees no confirmations cannot tell by itself whether its deliveries wait behind others, or are lost.
/// </remarks>
internal sealed class TargetProgress
{
    private readonly Lock _lock = new();
    private TimeSpan? _confirmedAt;
    private TimeSpan _reached;

    /// <summary>Records a confirmation.</summary>
    /// <param name="deliveredAt">When the target got the message, or null if that is no longer known.</param>
    /// <param name="now">The current monotonic time.</param>
    public void OnConfirmed(TimeSpan? deliveredAt, TimeSpan now)
    {
        lock (_lock)
            (_confirmedAt, _reached) = (now, Times.Max(_reached, deliveredAt ?? _reached));
    }

    /// <summary>
    /// Returns when the target last confirmed a message, or null if it has already confirmed one that it got after the
    /// given time.
    /// </summary>
    public TimeSpan? ConfirmedAheadOf(TimeSpan deliveredAt)
    {
        lock (_lock)
            return _reached <= deliveredAt ? _confirmedAt : null;
    }
}
