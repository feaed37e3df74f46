namespace CretoAkka.Experiments.Measures;

/// <summary>How well a healthy link did over a while.</summary>
/// <param name="Goodput">Messages handled a second.</param>
/// <param name="P99">The 99th percentile of their latency: the median over seconds of each second's own.</param>
/// <remarks>
/// The median over seconds, because one hiccup of a shared machine, in whichever second it falls, is no property of a
/// way to send.
/// </remarks>
internal readonly record struct LinkQuality(double Goodput, TimeSpan P99)
{
    /// <summary>Measures the seconds of some spans; what was sent in a second counts in it.</summary>
    public static LinkQuality Of(IEnumerable<IReadOnlyList<Arrival>> links, IEnumerable<Span> spans)
    {
        var seconds = spans.SelectMany(span => span.Seconds()).ToList();
        var slices = links
            .SelectMany(link => seconds.Select(second => link.Where(a => second.Holds(a.Stamp)).ToList()))
            .ToList();
        return slices.Count == 0
            ? default
            : new LinkQuality(
                slices.Average(slice => slice.Count),
                Quantiles.Median(slices.Select(P99Of).OfType<TimeSpan>()) ?? default);
    }

    private static TimeSpan? P99Of(List<Arrival> slice) => Quantiles.P99(slice.Select(arrival => arrival.Latency));
}

/// <summary>Percentiles by the nearest rank, and medians.</summary>
internal static class Quantiles
{
    /// <summary>The 99th percentile; null: there is nothing.</summary>
    public static TimeSpan? P99(IEnumerable<TimeSpan> values)
    {
        var sorted = values.Order().ToList();
        return sorted.Count == 0 ? null : sorted[(int)Math.Ceiling(0.99 * sorted.Count) - 1];
    }

    /// <summary>The median, the smaller of two in the middle; null: there is nothing.</summary>
    public static TimeSpan? Median(IEnumerable<TimeSpan> values)
    {
        var sorted = values.Order().ToList();
        return sorted.Count == 0 ? null : sorted[(sorted.Count - 1) / 2];
    }
}

/// <summary>A length of time between two moments of the machine's clock.</summary>
/// <param name="From">Its first moment.</param>
/// <param name="To">The first moment after it.</param>
internal readonly record struct Span(TimeSpan From, TimeSpan To)
{
    /// <summary>How long it is.</summary>
    public TimeSpan Length => To - From;

    /// <summary>Whether a moment lies in it.</summary>
    public bool Holds(TimeSpan moment) => From <= moment && moment < To;

    /// <summary>The whole seconds in it, from its beginning.</summary>
    public IEnumerable<Span> Seconds()
    {
        var second = TimeSpan.FromSeconds(1);
        for (var from = From; from + second <= To; from += second)
            yield return new Span(from, from + second);
    }
}
