using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>Writes the values of the peers to their series, at each scrape. Thread-safe.</summary>
/// <remarks>The series are cached, because looking one up costs several times as much as setting its value.</remarks>
internal sealed class PeerSeries(MeteredPeers peers, MetricTable<PeerFacts> table)
{
    private readonly Lock _lock = new();
    private readonly int[] _lines = [.. Enumerable.Range(0, table.Catalogue.Count)];
    private readonly Dictionary<MeteredPeer, (string[] Label, ICollectorChild?[] Lines)> _series = [];
    private bool _isRemoved;

    public void Publish()
    {
        lock (_lock)
        {
            if (_isRemoved)
                return;
            // A peer that is back has the series of its predecessor, so those are removed before it gets its own. The
            // list is read first, because every predecessor of a peer in the list is then marked as removed.
            var current = peers.All();
            Remove(static peer => peer.IsRemoved);
            Add([.. current.Where(peer => !peer.IsRemoved && !_series.ContainsKey(peer))]);
            foreach (var (peer, values) in peers.Read(_lines))
                Publish(_series.GetValueOrDefault(peer).Lines ?? [], values);
        }
    }

    /// <summary>Removes all series for good.</summary>
    public void Remove()
    {
        lock (_lock)
        {
            _isRemoved = true;
            Remove(static _ => true);
        }
    }

    // Skips the counters that are still 0, which most counters are.
    private static void Publish(ICollectorChild?[] series, double[] values)
    {
        for (var i = 0; i < series.Length; i++)
        {
            if (series[i] is { } one && (values[i] > 0 || one is Gauge.Child))
                MetricTable<PeerFacts>.Publish(one, values[i]);
        }
    }

    // The series are created metric by metric, the order in which a scrape reads them. This keeps series that are read
    // together close together in memory.
    private void Add(MeteredPeer[] added)
    {
        foreach (var peer in added)
            _series[peer] = ([LabelValue.Of(peer.Name)], new ICollectorChild?[_lines.Length]);
        foreach (var line in _lines)
        {
            foreach (var peer in added.Where(peer => peer.Has(table.Catalogue[line])))
                _series[peer].Lines[line] = table.Series(line, _series[peer].Label);
        }
    }

    private void Remove(Func<MeteredPeer, bool> isGone)
    {
        foreach (var peer in _series.Keys.Where(isGone).ToList())
        {
            _series.Remove(peer, out var series);
            foreach (var one in series.Lines)
                (one as ChildBase)?.Remove();
        }
    }
}
