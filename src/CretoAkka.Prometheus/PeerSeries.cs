using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>
/// The series of a set of metrics for one peer label. The series are cached, because looking one up costs several times
/// as much as setting its value.
/// </summary>
internal sealed class PeerSeries
{
    private readonly CircuitFamilies _families;
    private readonly int[] _lines;
    private readonly string[] _labels;
    private readonly ICollectorChild[] _series;
    private bool _isRegistered;

    /// <summary>Prepares the series. <see cref="Register"/> creates them.</summary>
    public PeerSeries(CircuitFamilies families, int[] lines, string label)
    {
        _families = families;
        _lines = lines;
        _labels = [label];
        _series = new ICollectorChild[lines.Length];
    }

    /// <summary>Adds the series of new peers to the registry. Call it before <see cref="Publish"/>.</summary>
    /// <remarks>
    /// The series are created metric by metric, the order in which a scrape reads them. This keeps series that are read
    /// together close together in memory.
    /// </remarks>
    public static void Register(IEnumerable<PeerSeries?> peers)
    {
        var added = peers.OfType<PeerSeries>().Where(peer => !peer._isRegistered).ToList();
        for (var i = 0; added.Exists(peer => i < peer._lines.Length); i++)
        {
            foreach (var peer in added.Where(peer => i < peer._lines.Length))
                peer._series[i] = peer._families.Peers.Series(peer._lines[i], peer._labels);
        }
        added.ForEach(peer => peer._isRegistered = true);
    }

    /// <summary>Writes the given values to the series of this peer label.</summary>
    /// <param name="values">The values of all metrics, in the order of the catalogue.</param>
    public void Publish(double[] values)
    {
        for (var i = 0; i < _lines.Length; i++)
        {
            // Skip counters that are still 0, which most counters are.
            var line = _lines[i];
            if (values[line] > 0 || !_families.Values.IsCounter(line))
                MetricTable<PeerFacts>.Publish(_series[i], values[line]);
        }
    }

    public void Remove() => _families.Peers.Remove(_labels);
}

/// <summary>The latency histograms of one peer label: one each for successes, failures and timeouts.</summary>
internal sealed class LatencySeries : IPeerMetrics
{
    private readonly Histogram _latency;
    private readonly string _label;
    private readonly Histogram.Child _succeeded;
    private readonly Histogram.Child _failed;
    private readonly Histogram.Child _timedOut;

    /// <summary>Creates the empty histograms.</summary>
    public LatencySeries(Histogram latency, string label)
    {
        _latency = latency;
        _label = label;
        _succeeded = latency.WithLabels(label, "success");
        _failed = latency.WithLabels(label, "failure");
        _timedOut = latency.WithLabels(label, "timeout");
    }

    public void Observe(TimeSpan latency, LatencyStatus status)
    {
        var series = status switch
        {
            LatencyStatus.Success => _succeeded,
            LatencyStatus.Failure => _failed,
            _ => _timedOut,
        };
        series.Observe(latency.TotalSeconds);
    }

    public void Remove()
    {
        _latency.RemoveLabelled(_label, "success");
        _latency.RemoveLabelled(_label, "failure");
        _latency.RemoveLabelled(_label, "timeout");
    }
}

/// <summary>The series of the node's own metrics, which have no peer label.</summary>
/// <remarks>
/// A registry cannot delete a series without labels; it can only hide the series. A hidden counter keeps its value. If
/// another node later uses the same registry, the counter therefore starts at that old value, and the new node's counts
/// are added to it.
/// </remarks>
internal sealed class NodeSeries(ICollectorChild[] series, Func<NodeFacts> facts)
{
    private readonly Lock _lock = new();
    private readonly double[] _before = [.. series.Select(one => (one as Counter.Child)?.Value ?? 0)];
    private bool _removed;

    public void Publish()
    {
        var now = facts();
        lock (_lock)
        {
            for (var i = 0; i < series.Length && !_removed; i++)
                MetricTable<NodeFacts>.Publish(series[i], NodeCatalogue.All[i].Read(now) + _before[i]);
        }
    }

    public void Remove()
    {
        lock (_lock)
        {
            _removed = true;
            foreach (var one in series)
                ((ChildBase)one).Unpublish();
        }
    }
}
