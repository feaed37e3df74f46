using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// Decides how much of one stream may be unacknowledged: what the peer acknowledged in the last two round trips. That
/// is twice the link's bandwidth times its round trip, so the link stays full, and little waits in a slow one. While
/// only the window limits the sender, it grows by about 60 % in each round trip. Not thread-safe.
/// </summary>
/// <param name="isBulk">Whether the stream gives way to others. Its window then keeps the link's queue short.</param>
internal sealed class StreamWindow(bool isBulk)
{
    /// <summary>The smallest window of the bulk stream, and the smallest chunk.</summary>
    public const int MinBulkBytes = 16 * 1024;

    // On a short link, two round trips are less than the delays in both processes. So the window covers a longer
    // period there, up to a size beyond which loopback gets no faster.
    private const int MaxShortLinkBytes = 768 * 1024;
    private const int BulkShareOfPeriod = 5;
    private const int BucketsPerPeriod = 16;

    // 1 Mbit/s in bytes. The window is at least what such a link carries in one period, so that bulk messages speed up
    // sooner on a long link. If the link is that slow, other messages wait behind them for two round trips.
    private const int SlowLinkRate = 125_000;

    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Queue<(TimeSpan Start, long Bytes)> _earlier = [];
    private (TimeSpan Start, long Bytes) _current;
    private long _earlierBytes;
    private long _wanted;

    public int Bytes(SessionPolicy policy) => (int)Math.Max(
        isBulk ? Math.Min(MinBulkBytes, policy.WindowBytes) : policy.WindowBytes,
        Math.Min(Math.Max(policy.WindowBytes, policy.WindowMaxBytes), _wanted));

    public int Messages(SessionPolicy policy) => policy.WindowMessagesGrow
        ? (int)Math.Max(policy.WindowMessages, (long)policy.WindowMessages * Bytes(policy) / policy.WindowBytes)
        : policy.WindowMessages;

    /// <summary>Records an acknowledgement, which may cover nothing new.</summary>
    public void OnAck(int messages, long bytes, SessionPolicy policy, TimeSpan roundTrip, TimeSpan now)
    {
        // Small messages fill the window by their number, so they count as if they had filled its bytes.
        if (policy.WindowMessagesGrow)
            bytes = Math.Max(bytes, (long)messages * policy.WindowBytes / policy.WindowMessages);
        var period = Times.Max(MinPeriod, 2 * roundTrip);
        var acknowledged = Add(bytes, period, now);
        _wanted = Math.Max(
            (long)(acknowledged * (2 * roundTrip / period)),
            Math.Min(MaxShortLinkBytes, isBulk ? acknowledged / BulkShareOfPeriod : acknowledged));
        _wanted = Math.Max(_wanted, (long)Math.Min(policy.WindowBytes, SlowLinkRate * period.TotalSeconds));
    }

    // Returns the bytes that were acknowledged within the period.
    private long Add(long bytes, TimeSpan period, TimeSpan now)
    {
        if (now - _current.Start >= period / BucketsPerPeriod)
        {
            if (_current.Bytes > 0)
                _earlier.Enqueue(_current);
            (_earlierBytes, _current) = (_earlierBytes + _current.Bytes, (now, 0));
        }
        _current.Bytes += bytes;
        while (_earlier.TryPeek(out var oldest) && now - oldest.Start >= period)
            _earlierBytes -= _earlier.Dequeue().Bytes;
        return _earlierBytes + _current.Bytes;
    }
}
