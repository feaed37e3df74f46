using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// Sizes the send window of one stream. The window is the amount that the peer acknowledged in the last three round
/// trips. TCP needs more than a round trip to repair a loss, so a window of two would decay on a lossy link. This keeps
/// the link full, and keeps little data queued in a slow link. Not thread-safe.
/// </summary>
/// <remarks>
/// The window shrinks only if the stream was busy during all of those round trips. After a rest, the acknowledged
/// amount shows how little there was to send, and says nothing about the link.
/// </remarks>
/// <param name="isBulk">
/// Whether this is the bulk stream. Its window counts only two round trips and also shrinks during a rest, so that bulk
/// data queued in the link does not delay other classes.
/// </param>
internal sealed class StreamWindow(bool isBulk)
{
    /// <summary>The smallest window of the bulk stream, and the smallest chunk.</summary>
    public const int MinBulkBytes = 16 * 1024;

    private const int RoundTrips = 3;
    private const int BulkRoundTrips = 2;

    // On a low-latency link, the processing delays at both ends exceed those round trips, so the window would be too
    // small. It is then sized from what the peer acknowledged in the last MinPeriod, but only up to this many bytes. A
    // larger window does not make a loopback connection faster.
    private const int MaxShortLinkBytes = 768 * 1024;
    private const int BulkShareOfPeriod = 5;
    private const int BucketsPerPeriod = 16;

    // 1 Mbit/s, in bytes per second. Every link is assumed to be at least this fast: the window is never less than this
    // rate times one period, or than WindowBytes if that is smaller. Bulk transfers therefore speed up sooner on a
    // high-latency link. The drawback is that on a link of only this speed, other messages wait behind bulk data for
    // two round trips.
    private const int SlowLinkRate = 125_000;

    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Queue<(TimeSpan Start, long Bytes)> _earlier = [];
    private (TimeSpan Start, long Bytes) _current;
    private long _earlierBytes;
    private long _wanted;
    private long _kept;
    private bool _isRefilling;
    private TimeSpan? _busySince;
    private TimeSpan? _outageAt;

    /// <summary>Returns how long some bytes take on the slowest link that is assumed.</summary>
    public static TimeSpan TimeOnSlowLink(int bytes) => TimeSpan.FromSeconds((double)bytes / SlowLinkRate);

    public int Bytes(SessionPolicy policy) => (int)Math.Max(
        isBulk ? Math.Min(MinBulkBytes, policy.WindowBytes) : policy.WindowBytes,
        Math.Min(
            Math.Max(policy.WindowBytes, policy.WindowMaxBytes),
            _isRefilling ? _wanted / 2 : Math.Max(_wanted, _kept)));

    public int Messages(SessionPolicy policy) => policy.WindowMessagesGrow
        ? (int)Math.Max(policy.WindowMessages, (long)policy.WindowMessages * Bytes(policy) / policy.WindowBytes)
        : policy.WindowMessages;

    /// <summary>Records that the stream goes on after it has let the link drain.</summary>
    /// <remarks>
    /// The whole window would leave at once, and other classes would wait behind it for two round trips. Half of it
    /// fills the link, so the bulk stream sends no more until its next acknowledgement.
    /// </remarks>
    public void OnDrained() => _isRefilling = isBulk;

    /// <summary>Records that the next acknowledgement belongs to an outage. The window keeps no size from it.</summary>
    /// <remarks>
    /// A peer that returns acknowledges a whole window and its backlog at once. The window would grow with each outage,
    /// and take ever more votes out of the queue, where newer ones could have replaced them.
    /// </remarks>
    public void OnOutage(TimeSpan now) => _outageAt = now;

    /// <summary>Resizes the window after an acknowledgement. The acknowledgement may cover nothing new.</summary>
    public void OnAck(int messages, long bytes, bool isBusy, SessionPolicy policy, TimeSpan roundTrip, TimeSpan now)
    {
        // A window is limited in messages as well as bytes, so each small message counts for at least its share of the
        // byte limit.
        if (policy.WindowMessagesGrow)
            bytes = Math.Max(bytes, (long)messages * policy.WindowBytes / policy.WindowMessages);
        _isRefilling &= bytes == 0;
        var roundTrips = (isBulk ? BulkRoundTrips : RoundTrips) * roundTrip;
        var period = Times.Max(MinPeriod, roundTrips);
        var acknowledged = Add(bytes, period, now);
        _wanted = Math.Max(
            (long)(acknowledged * (roundTrips / period)),
            Math.Min(MaxShortLinkBytes, isBulk ? acknowledged / BulkShareOfPeriod : acknowledged));
        _wanted = Math.Max(_wanted, (long)Math.Min(policy.WindowBytes, SlowLinkRate * period.TotalSeconds));
        _busySince = isBusy ? _busySince ?? now : null;
        if (isBulk || now - _outageAt < period)
            _kept = 0;
        else if (now - _busySince >= period)
            _kept = _wanted;
        else // A burst that has ended may have taken only a part of the period, so all of it counts.
            _kept = Math.Max(_kept, isBusy ? _wanted : acknowledged);
    }

    // Adds acknowledged bytes, and returns the total acknowledged within the last period.
    private long Add(long bytes, TimeSpan period, TimeSpan now)
    {
        if (now - _current.Start >= period / BucketsPerPeriod)
        {
            if (_current.Bytes > 0)
                _earlier.Enqueue(_current);
            _earlierBytes += _current.Bytes;
            _current = (now, 0);
        }
        _current.Bytes += bytes;
        while (_earlier.TryPeek(out var oldest) && now - oldest.Start >= period)
            _earlierBytes -= _earlier.Dequeue().Bytes;
        return _earlierBytes + _current.Bytes;
    }
}
