namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Keeps a session's timeout steady on a link that stalls repeatedly, for example because of TCP retransmissions. The
/// adaptive timeout alone does not help: it is very long right after a stall, but short again by the time of the next
/// stall. Not thread-safe.
/// </summary>
/// <remarks>
/// A single stall does not change the timeout, so neither a slow start nor one pause has a lasting effect.
/// </remarks>
internal sealed class StallMemory
{
    // A stall is an answer whose latency is between MinFactor and MaxFactor times the usual timeout. A shorter delay
    // does not open the circuit, and a longer delay is an outage.
    private const double MinFactor = 1.25;
    private const double MaxFactor = 4;

    // On a link that stalls repeatedly, the timeout stays between MinGrowth and MaxFactor times the usual timeout.
    private const double MinGrowth = 2;

    // A stall counts as a repeat only if it comes at least this long after the previous stall. Late answers that are
    // closer together belong to a single stall, or come from a flapping peer.
    private static readonly TimeSpan MinGap = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(30);

    // A stall raises the adaptive timeout for less than this long. The shortest timeout of the current and previous
    // periods is therefore unaffected by the stall, and serves as the usual timeout.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    // The shortest timeouts of the current period and of the previous period.
    private (TimeSpan Ends, TimeSpan Current, TimeSpan Previous) _shortest = (default, TimeSpan.MaxValue, default);
    private TimeSpan? _lastStall;
    private bool _isRepeated;

    private TimeSpan Usual => Times.Min(_shortest.Current, _shortest.Previous);

    /// <summary>Returns the adaptive timeout, clamped to a steady range if the link stalls repeatedly.</summary>
    public TimeSpan Steady(TimeSpan timeout) =>
        _isRepeated ? Times.Min(Times.Max(timeout, Usual * MinGrowth), Usual * MaxFactor) : timeout;

    /// <summary>Records the latency of a marker.</summary>
    /// <param name="latency">The latency.</param>
    /// <param name="timeout">The current adaptive timeout, not yet clamped by <see cref="Steady"/>.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Record(TimeSpan latency, TimeSpan timeout, TimeSpan now)
    {
        if (now - _lastStall > Retention)
            Clear();
        _shortest = now < _shortest.Ends
            ? _shortest with { Current = Times.Min(_shortest.Current, timeout) }
            : (now + Period, timeout, _shortest.Current);
        if (latency <= Usual * MinFactor || latency > Usual * MaxFactor)
            return;
        _isRepeated |= now - _lastStall >= MinGap;
        _lastStall = now;
    }

    public void Clear() => (_lastStall, _isRepeated) = (null, false);
}
