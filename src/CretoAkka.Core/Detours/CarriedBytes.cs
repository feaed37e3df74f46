namespace CretoAkka.Core.Detours;

/// <summary>
/// Limits what a carrier passes to one addressee. The carrier has no queue, but its transport has one, which would grow
/// without end if the addressee hung. Each source has its own count, so that none can crowd out another. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// An answer clears only the bytes that were passed before its ping. On a slow link, the later ones may still be there.
/// </remarks>
/// <param name="timeout">How long to wait for an answer before pinging again.</param>
internal sealed class CarriedBytes(TimeSpan timeout)
{
    public const int PingAt = 256 * 1024;
    public const int Max = 1024 * 1024;

    // Members come and go, and no transport holds a frame for this long.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromDays(1);

    private readonly Dictionary<string, Count> _bySource = new(StringComparer.Ordinal);

    /// <summary>Counts a frame, unless it must be dropped.</summary>
    /// <param name="source">The member that wrote the frame.</param>
    /// <param name="bytes">The size of the frame.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>Whether to pass the frame on, and whether to ping the addressee afterwards.</returns>
    public (bool MayPass, bool MustPing) Add(string source, int bytes, TimeSpan now)
    {
        if (!_bySource.TryGetValue(source, out var count))
        {
            foreach (var (gone, _) in _bySource.Where(other => now - other.Value.UsedAt > ForgetAfter))
                _bySource.Remove(gone);
            _bySource[source] = count = new();
        }
        count.UsedAt = now;
        var mayPass = count.Bytes + bytes <= Max;
        count.Bytes += mayPass ? bytes : 0;
        var mustPing = count.Bytes >= PingAt && Times.Since(count.LastPingAt, now) >= timeout;
        if (mustPing)
        {
            count.LastPingAt = now;
            count.Pinged ??= (now, count.Bytes);
        }
        return (mayPass, mustPing);
    }

    /// <summary>Records that the addressee has answered a ping over the direct link.</summary>
    public void OnAnswer(TimeSpan sentAt)
    {
        foreach (var count in _bySource.Values)
        {
            if (count.Pinged is { } pinged && pinged.At <= sentAt)
            {
                count.Bytes -= pinged.Bytes;
                count.Pinged = null;
                count.LastPingAt = null;
            }
        }
    }

    private sealed class Count
    {
        public long Bytes { get; set; }

        public TimeSpan UsedAt { get; set; }

        // The first unanswered ping, and the bytes before it.
        public (TimeSpan At, long Bytes)? Pinged { get; set; }

        public TimeSpan? LastPingAt { get; set; }
    }
}
