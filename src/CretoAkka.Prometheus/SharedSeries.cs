using CretoAkka.Metrics;

namespace CretoAkka.Prometheus;

/// <summary>A peer that is exported. Immutable.</summary>
/// <param name="Reading">Reads its values.</param>
/// <param name="Series">Its own series; null: it shares all of them.</param>
/// <param name="Latency">Its own latencies; null: it shares them, and all details.</param>
internal sealed record ExportedPeer(PeerFactsReader Reading, PeerSeries? Series, LatencySeries? Latency)
{
    public void Remove()
    {
        Series?.Remove();
        Latency?.Remove();
    }
}

/// <summary>
/// The series that several peers share: some peers share all their series, others only the details. Used under the lock
/// of its owner.
/// </summary>
/// <remarks>
/// The series are created for the first peer that needs them and stay after the last has left: if they came back at 0,
/// the counters would decrease.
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

    /// <summary>Keeps the counts of a peer that has left.</summary>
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

    /// <summary>Starts adding up the values of the peers that currently share series.</summary>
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

    /// <summary>Sets the series to the results.</summary>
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

    // Created only when a counter restarts, which is rare.
    private double[]? _before;
    private double[]? _final;

    // The non-zero counters of the last reading. Most counters stay at 0, so this takes less memory than an array.
    private readonly List<(int Index, double Value)> _counted = [];

    /// <summary>Returns the values, usually in the given array.</summary>
    public double[] Read(double[] buffer)
    {
        // The values are read inside the lock. Otherwise two scrapes could store them in the wrong order, which would
        // look like a circuit that restarted.
        lock (_lock)
            return _final ?? ApplyReading(values.Of(facts(), buffer));
    }

    /// <summary>Reads the values a last time. Later calls return the same values.</summary>
    public double[] Finish()
    {
        lock (_lock)
            return _final = Read(values.None());
    }

    // If a counter is lower than before, it has restarted.
    private double[] ApplyReading(double[] now)
    {
        foreach (var (place, last) in _counted)
        {
            if (now[place] < last)
                (_before ??= values.None())[place] += last;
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
