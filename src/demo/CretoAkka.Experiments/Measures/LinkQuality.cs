namespace CretoAkka.Experiments.Measures;

/// <summary>The goodput and latency of a healthy link over a period.</summary>
/// <param name="Goodput">Messages handled per second.</param>
/// <param name="P99">The median of the per-second p99 latencies. Of several links, the slowest counts.</param>
/// <remarks>The median keeps a single stall of a shared machine from being attributed to the sending method.</remarks>
internal readonly record struct LinkQuality(double Goodput, TimeSpan P99)
{
    /// <summary>Measures each whole second of the spans. A message counts in the second in which it was sent.</summary>
    public static LinkQuality Of(IEnumerable<IReadOnlyList<Arrival>> links, IEnumerable<Span> spans)
    {
        var seconds = spans.SelectMany(span => span.Seconds()).ToList();
        var slices = links
            .Select(link => seconds.ConvertAll(second => link.Where(a => second.Holds(a.Stamp)).ToList()))
            .ToList();
        return slices.Count == 0 || seconds.Count == 0
            ? default
            : new LinkQuality(
                slices.SelectMany(link => link).Average(slice => slice.Count),
                slices.Max(link => Quantiles.Median(link.Select(P99Of).OfType<TimeSpan>())) ?? default);
    }

    private static TimeSpan? P99Of(List<Arrival> slice) => Quantiles.P99(slice.Select(arrival => arrival.Latency));
}

/// <summary>Nearest-rank percentiles and medians.</summary>
internal static class Quantiles
{
    /// <summary>Returns the 99th percentile, or null if there are no values.</summary>
    public static TimeSpan? P99(IEnumerable<TimeSpan> values)
    {
        var sorted = values.Order().ToList();
        return sorted.Count == 0 ? null : sorted[(int)Math.Ceiling(0.99 * sorted.Count) - 1];
    }

    /// <summary>Returns the lower median, or null if there are no values.</summary>
    public static TimeSpan? Median(IEnumerable<TimeSpan> values)
    {
        var sorted = values.Order().ToList();
        return sorted.Count == 0 ? null : sorted[(sorted.Count - 1) / 2];
    }
}

/// <summary>An interval on the machine's clock.</summary>
/// <param name="From">The start, inclusive.</param>
/// <param name="To">The end, exclusive.</param>
internal readonly record struct Span(TimeSpan From, TimeSpan To)
{
    public TimeSpan Length => To - From;

    /// <summary>Whether the interval contains a given time.</summary>
    public bool Holds(TimeSpan moment) => From <= moment && moment < To;

    /// <summary>Splits the interval into whole seconds, counted from its start.</summary>
    public IEnumerable<Span> Seconds()
    {
        var second = TimeSpan.FromSeconds(1);
        for (var from = From; from + second <= To; from += second)
            yield return new Span(from, from + second);
    }
}
