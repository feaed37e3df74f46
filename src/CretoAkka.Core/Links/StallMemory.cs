namespace CretoAkka.Core.Links;

/// <summary>
/// Keeps a session's timeout steady on a link that stalls again and again, as TCP does when it retransmits. The
/// adaptive timeout is very long after a stall, and short again when the next one comes. Not thread-safe.
/// </summary>
/// <remarks>A single stall is not remembered, so neither a slow start nor one pause has a lasting effect.</remarks>
internal sealed class StallMemory
{
    // A stall is an answer that is late by these factors of the usual timeout. A shorter delay opens no circuit, and a
    // longer one is an outage.
    private const double MinFactor = 1.25;
    private const double MaxFactor = 4;

    // On a link that stalls, the timeout stays between this and MaxFactor times the usual timeout.
    private const double MinGrowth = 2;

    // Late answers that are closer together belong to one stall, or to a peer that flaps.
    private static readonly TimeSpan MinGap = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(30);

    // The adaptive timeout forgets a stall within this time, so its shortest value in a period is the usual one.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    // The shortest timeouts of this period and of the one before.
    private (TimeSpan Ends, TimeSpan Current, TimeSpan Previous) _shortest = (default, TimeSpan.MaxValue, default);
    private TimeSpan? _lastStall;
    private bool _isRepeated;

    private TimeSpan Usual => Times.Min(_shortest.Current, _shortest.Previous);

    /// <summary>Returns the timeout to use in the place of the adaptive one.</summary>
    public TimeSpan Steady(TimeSpan timeout) =>
        _isRepeated ? Times.Min(Times.Max(timeout, Usual * MinGrowth), Usual * MaxFactor) : timeout;

    /// <summary>Records the latency of a marker.</summary>
    /// <param name="latency">The latency.</param>
    /// <param name="timeout">The session's timeout without this memory.</param>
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
