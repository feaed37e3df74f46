namespace CretoAkka.Core.Sessions;

/// <summary>Decides when a session sends its next marker, and logs the markers. Not thread-safe.</summary>
internal sealed class MarkerSchedule
{
    private long _sendsSinceMarker;

    // When the last marker was due, or when it was sent if that was far from its due time. So a late wake-up delays one
    // marker, but not the following ones.
    private TimeSpan _beat;

    // The last marker that was sent before latency measurement restarted.
    private long _measuredFrom;

    /// <summary>The markers that are not acknowledged yet.</summary>
    public MarkerLog Log { get; } = new();

    /// <summary>Counts messages toward the loss rate of the next marker.</summary>
    public void CountSend(int messages = 1) => _sendsSinceMarker += messages;

    /// <summary>Excludes the messages sent since the last marker from the loss rate.</summary>
    public void ForgetSends() => _sendsSinceMarker = 0;

    /// <summary>
    /// Sends the next markers as often as the first ones of a session, see <see cref="SessionPolicy.FirstMarkers"/>.
    /// Call it when the peer has recovered, because the timeout then needs new samples.
    /// </summary>
    public void MeasureAnew() => _measuredFrom = Log.Last;

    /// <summary>Returns when the next marker must leave. The first one is due at once, so the time is zero.</summary>
    /// <param name="policy">The settings of the session.</param>
    /// <param name="timeout">The timeout in force.</param>
    /// <param name="hasOutstanding">Whether any message is unacknowledged.</param>
    public TimeSpan DueAt(SessionPolicy policy, TimeSpan timeout, bool hasOutstanding)
    {
        if (Log.Last == 0)
            return TimeSpan.Zero;
        if (Log.Last - _measuredFrom < policy.FirstMarkers)
            return _beat + policy.MarkerInterval(Times.Min(timeout, policy.MinTimeout));

        // Expired markers count too. So a peer that became silent while idle is checked as often as a busy one.
        var isBusy = _sendsSinceMarker > 0 || hasOutstanding || Log.Last > Log.LastAnswered;
        return _beat + (isBusy ? policy.MarkerInterval(timeout) : policy.KeepAlive);
    }

    /// <summary>Records that a marker is sent, and returns its number.</summary>
    /// <param name="policy">The settings of the session.</param>
    /// <param name="timeout">How long to wait for the acknowledgement.</param>
    /// <param name="hasOutstanding">Whether any message is unacknowledged.</param>
    /// <param name="through">The highest sequence number sent so far.</param>
    /// <param name="now">The current monotonic time.</param>
    public long Mark(SessionPolicy policy, TimeSpan timeout, bool hasOutstanding, long through, TimeSpan now)
    {
        var late = now - DueAt(policy, timeout, hasOutstanding);
        var isOffBeat = late < TimeSpan.Zero || late >= policy.MarkerInterval(timeout) || Log.Last == 0;
        _beat = isOffBeat ? now : now - late;
        var number = Log.Add(now, now + timeout, _sendsSinceMarker, through);
        _sendsSinceMarker = 0;
        return number;
    }
}
