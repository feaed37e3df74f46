using CretoAkka.Metrics;

namespace CretoAkka.Prometheus;

/// <summary>Calculates one value for each metric of a peer, in the order of the catalogue. Thread-safe.</summary>
internal sealed class Values(IReadOnlyList<CircuitMetric<PeerFacts>> catalogue)
{
    private readonly CircuitMetric<PeerFacts>[] _catalogue = [.. catalogue];
    private readonly bool[] _counters = [.. catalogue.Select(metric => metric.Kind == MetricKind.Counter)];

    public double[] None() => new double[_catalogue.Length];

    /// <summary>Fills an array with the values of a peer, and returns it.</summary>
    // A loop, because a scrape does this for every peer, and a LINQ query would allocate objects for each.
    public double[] Of(PeerFacts facts, double[] values)
    {
        for (var i = 0; i < values.Length; i++)
            values[i] = _catalogue[i].Read(facts) ?? 0;
        return values;
    }

    public bool IsCounter(int place) => _counters[place];

    /// <summary>Returns the values, with <paramref name="before"/> added to the counters.</summary>
    public double[] Raise(double[] values, double[] before) =>
        [.. values.Select((value, i) => IsCounter(i) ? value + before[i] : value)];

    /// <summary>Returns the values of details, and 0 for all others.</summary>
    public double[] DetailsOf(double[] values) =>
        [.. values.Select((value, i) => _catalogue[i].IsDetail ? value : 0)];

    /// <summary>Merges the values of one more peer into those of others, and returns them.</summary>
    /// <param name="merged">The values of the others, which change; null: there are none yet.</param>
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
