namespace CretoAkka.Core.Streams;

/// <summary>How far a target actor has got with the deliveries of each of its sessions. Thread-safe.</summary>
/// <remarks>
/// A session that sees no confirmations cannot tell by itself whether its deliveries wait behind others, or are lost.
/// </remarks>
internal sealed class TargetProgress
{
    // Sessions end without notice, so the confirmations of idle ones are forgotten.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, (TimeSpan? DeliveredAt, TimeSpan ConfirmedAt)> _latest = [];

    /// <summary>Records a confirmation.</summary>
    /// <param name="session">The nonce of the session that delivered the message.</param>
    /// <param name="deliveredAt">When the target got the message, or null if that is no longer known.</param>
    /// <param name="now">The current monotonic time.</param>
    public void OnConfirmed(ulong session, TimeSpan? deliveredAt, TimeSpan now)
    {
        lock (_lock)
        {
            if (!_latest.ContainsKey(session))
                Forget(before: now - Retention);
            _latest[session] = (deliveredAt, now);
        }
    }

    /// <summary>Returns when the target last confirmed a message that it got in this period, or null.</summary>
    public TimeSpan? LastConfirmedOf(TimeSpan from, TimeSpan through)
    {
        TimeSpan? last = null;
        lock (_lock)
        {
            foreach (var (deliveredAt, confirmedAt) in _latest.Values)
            {
                if (!(deliveredAt < from || deliveredAt > through || confirmedAt < last))
                    last = confirmedAt;
            }
        }
        return last;
    }

    private void Forget(TimeSpan before)
    {
        foreach (var (session, (_, confirmedAt)) in _latest)
        {
            if (confirmedAt < before)
                _latest.Remove(session);
        }
    }
}
