using CretoAkka.Metrics;

namespace CretoAkka.Prometheus;

/// <summary>Calculates one value for each metric of a peer, in the order of the catalogue. Thread-safe.</summary>
internal sealed class Values(IReadOnlyList<CircuitMetric<PeerFacts>> catalogue)
{
    private readonly CircuitMetric<PeerFacts>[] _catalogue = [.. catalogue];
    private readonly bool[] _counters = [.. catalogue.Select(metric => metric.Kind == MetricKind.Counter)];

    public double[] None() => new double[_catalogue.Length];

    /// <summary>Fills an array with the values of a peer, and returns the array.</summary>
    // Uses a loop instead of LINQ, which would allocate for every peer in every scrape.
    public double[] Of(PeerFacts facts, double[] values)
    {
        for (var i = 0; i < values.Length; i++)
            values[i] = _catalogue[i].Read(facts) ?? 0;
        return values;
    }

    public bool IsCounter(int index) => _counters[index];

    /// <summary>
    /// Returns a copy of the values, in which each counter is increased by its entry in <paramref name="before"/>.
    /// </summary>
    public double[] Raise(double[] values, double[] before) =>
        [.. values.Select((value, i) => IsCounter(i) ? value + before[i] : value)];

    /// <summary>
    /// Returns a copy of the values in which all basic metrics are 0, so that only the detail metrics remain.
    /// </summary>
    public double[] DetailsOf(double[] values) =>
        [.. values.Select((value, i) => _catalogue[i].IsDetail ? value : 0)];

    /// <summary>Merges one more peer's values into the totals, and returns the totals.</summary>
    /// <param name="merged">The totals so far, which are updated in place. Null for the first peer.</param>
    /// <param name="values">The values of the peer.</param>
    public double[] Merge(double[]? merged, double[] values)
    {
        if (merged is null)
            return [.. values];
        for (var i = 0; i < merged.Length; i++)
            merged[i] = _catalogue[i].Merge(merged[i], values[i]);
        return merged;
    }
}
