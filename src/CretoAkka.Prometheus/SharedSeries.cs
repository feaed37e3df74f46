using CretoAkka.Metrics;

namespace CretoAkka.Prometheus;

/// <summary>A peer that is exported. Immutable.</summary>
/// <param name="Reading">Reads the peer's values.</param>
/// <param name="Series">The peer's own series. Null if the peer uses the shared series for all metrics.</param>
/// <param name="Latency">
/// The peer's own latency histograms. Null if the peer uses the shared series for its latencies and all detail metrics.
/// </param>
internal sealed record ExportedPeer(PeerFactsReader Reading, PeerSeries? Series, LatencySeries? Latency)
{
    public void Remove()
    {
        Series?.Remove();
        Latency?.Remove();
    }
}

/// <summary>
/// The series with <c>peer_id="other"</c>. Some peers use them for all metrics, other peers only for the detail
/// metrics. Not thread-safe: <see cref="PrometheusCircuitMetrics"/> holds its lock while using this object.
/// </summary>
/// <remarks>
/// The series are created for the first peer that needs them, and are kept after the last such peer has left. If they
/// were recreated at 0, their counters would appear to decrease.
/// </remarks>
internal sealed class SharedSeries(CircuitFamilies families)
{
    private const string Label = PrometheusCircuitMetrics.SharedLabel;

    private PeerSeries? _basics;
    private PeerSeries? _details;
    private LatencySeries? _latency;
    private double[] _departed = families.Values.None();

    /// <summary>Creates the shared series that the peer needs, and returns its latency recorder.</summary>
    public IPeerMetrics Join(ExportedPeer peer)
    {
        if (peer.Series is null)
            _basics ??= new PeerSeries(families, families.Basics, Label);
        _details ??= new PeerSeries(families, families.Details, Label);
        return _latency ??= new LatencySeries(families.Latency, Label);
    }

    /// <summary>
    /// Adds the final counters of a removed peer to the totals, so that the shared counters do not decrease.
    /// </summary>
    public void Leave(ExportedPeer peer)
    {
        var last = peer.Reading.Finish();
        _departed = families.Values.Raise(_departed, peer.Series is null ? last : families.Values.DetailsOf(last));
    }

    public void Remove()
    {
        _basics?.Remove();
        _details?.Remove();
        _latency?.Remove();
        (_basics, _details, _latency) = (null, null, null);
        _departed = families.Values.None();
    }

    /// <summary>
    /// Returns an empty accumulator, to which one scrape adds the values of the peers that share series.
    /// </summary>
    public SharedValues Start()
    {
        PeerSeries.Register([_basics, _details]);
        return new(families.Values, _basics, _details, _departed);
    }
}

/// <summary>Adds up the values of the peers that share series, for one scrape.</summary>
internal sealed class SharedValues(Values values, PeerSeries? basics, PeerSeries? details, double[] departed)
{
    private double[]? _ofBasics;
    private double[]? _ofDetails;

    /// <summary>Adds the values of one peer.</summary>
    public void Add(double[] ofPeer, bool onlyDetails)
    {
        if (!onlyDetails)
            _ofBasics = values.Merge(_ofBasics, ofPeer);
        _ofDetails = values.Merge(_ofDetails, ofPeer);
    }

    /// <summary>Writes the totals to the shared series.</summary>
    public void Publish()
    {
        basics?.Publish(values.Raise(_ofBasics ?? values.None(), departed));
        details?.Publish(values.Raise(_ofDetails ?? values.None(), departed));
    }
}

/// <summary>Reads the values of one peer, in the order of the catalogue. Counters never decrease.</summary>
internal sealed class PeerFactsReader(Values values, Func<PeerFacts> facts)
{
    private readonly Lock _lock = new();

    // For each counter, the total that it had reached before it restarted at 0. Null until a counter restarts, which is
    // rare.
    private double[]? _before;
    private double[]? _final;

    // The non-zero counters of the last reading. Most counters stay at 0, so this takes less memory than an array.
    private readonly List<(int Index, double Value)> _counted = [];

    /// <summary>
    /// Returns the current values. The result is usually <paramref name="buffer"/> itself, but may be another array.
    /// </summary>
    public double[] Read(double[] buffer)
    {
        // Read the values inside the lock. Otherwise, with two concurrent scrapes, the older reading could be applied
        // after the newer one, and its lower counters would be mistaken for a restart.
        lock (_lock)
            return _final ?? ApplyReading(values.Of(facts(), buffer));
    }

    /// <summary>
    /// Reads the values for the last time. Later calls of <see cref="Read"/> return these final values.
    /// </summary>
    public double[] Finish()
    {
        lock (_lock)
            return _final = Read(values.None());
    }

    // A counter that is lower than in the last reading has restarted. Its earlier count is added to all later readings.
    private double[] ApplyReading(double[] now)
    {
        foreach (var (index, last) in _counted)
        {
            if (now[index] < last)
                (_before ??= values.None())[index] += last;
        }
        _counted.Clear();
        for (var i = 0; i < now.Length; i++)
        {
            if (now[i] > 0 && values.IsCounter(i))
                _counted.Add((i, now[i]));
        }
        return _before is null ? now : values.Raise(now, _before);
    }
}
