using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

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
