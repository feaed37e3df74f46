using CretoAkka.Configuration;
using CretoAkka.Diagnostics;
using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>
/// Exports the circuits of one actor system to a prometheus-net registry. Pass it to
/// <see cref="PeerCircuits.ExportTo"/>. docs/monitoring.md lists the metrics. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// The series of a new peer appear with the next scrape, and disappear when the peer is removed. States and counters
/// are read during a scrape and cost nothing between scrapes.
/// </para>
/// <para>
/// The first <see cref="MetricsSettings.MaxPeers"/> peers get their own series. Further peers, and any peer named
/// <c>other</c>, share the series with <c>peer_id="other"</c>. A shared counter is the sum over all these peers,
/// including removed ones. The shared state is the worst current state (open, then half-open, then closed), so an alert
/// on open circuits covers these peers too. All other shared gauges are sums or maximums.
/// </para>
/// <para>
/// Only the first <see cref="MetricsSettings.DetailedPeers"/> peers get their own series for every metric. The
/// remaining peers up to <see cref="MetricsSettings.MaxPeers"/> get their own series for the metrics that alerts need,
/// and use <c>peer_id="other"</c> for all other metrics, including latencies.
/// </para>
/// <para>
/// If a call has a trace, its latency carries the trace id as an exemplar, which scrapes in the OpenMetrics format
/// return.
/// </para>
/// <para>
/// The meter of <see cref="CircuitTelemetry"/> has the same values, so
/// <see cref="Create(CollectorRegistry, MetricsSettings)"/> stops prometheus-net from adding that meter to its default
/// registry. A filter that the application sets with <c>Metrics.ConfigureMeterAdapter</c>, before or after, still
/// applies. Create the export before the first scrape, because prometheus-net chooses its meters at that time.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// var circuits = PeerCircuits.Get(ActorSystem.Create("node"));
/// var registry = Prometheus.Metrics.DefaultRegistry;
/// circuits.ExportTo(PrometheusCircuitMetrics.Create(registry, circuits.Settings.Metrics));
/// </code>
/// </example>
public sealed class PrometheusCircuitMetrics : ICircuitMetrics, IDisposable
{
    /// <summary>The value of <c>peer_id</c> for the series that peers without their own series share.</summary>
    public const string SharedLabel = MeteredPeers.Others;

    private static readonly string[] Outcomes = [.. Enum.GetValues<QuorumOutcome>().Select(MetricWords.Of)];

    private readonly Lock _lock = new();
    private readonly MeteredPeers _peers;
    private readonly PeerSeries _series;
    private readonly MetricTable<NodeFacts> _nodeMetrics;
    private readonly Histogram _latency;
    private readonly Dictionary<string, LatencySeries> _latencies = new(StringComparer.Ordinal);
    private readonly Histogram _quorumAsks;
    private readonly RegistryClaim _claim;
    private volatile NodeSeries? _node;
    private volatile bool _isEnabled;

    private PrometheusCircuitMetrics(
        CollectorRegistry registry, MetricsSettings settings, CircuitMetric<PeerFacts>[] ofPeers)
    {
        if (settings.MaxPeers < 0)
            throw new ArgumentException("MaxPeers is negative; expected 0 or more.", nameof(settings));
        // If metrics are off, use a private registry that is never scraped. That avoids a second code path.
        if (settings.Enabled)
            MeterExclusion.Apply();
        else
            registry = global::Prometheus.Metrics.NewCustomRegistry();
        var factory = global::Prometheus.Metrics.WithCustomRegistry(registry);
        _isEnabled = settings.Enabled;
        _peers = new(settings, ofPeers);
        _series = new(_peers, new(factory, ofPeers, [PeerCatalogue.PeerLabel]));
        _nodeMetrics = new(factory, NodeCatalogue.All, [], isSilent: true);
        _latency = LatencySeries.Register(factory);
        _quorumAsks = factory.CreateHistogram(
            "circuit_breaker_quorum_ask_duration_seconds", "Seconds until a call of AskQuorum ended, by outcome.",
            ["outcome"], new() { Buckets = PeerCatalogue.Buckets });
        _claim = RegistryClaim.Acquire(registry, this);
    }

    /// <summary>Creates an export of all metrics to a registry.</summary>
    /// <remarks>
    /// <para>
    /// prometheus-net also exports every .NET meter. This method excludes the circuits' own meter, so call it before
    /// the first scrape.
    /// </para>
    /// </remarks>
    /// <param name="registry">
    /// The registry to export to. A registry can have only one export at a time, so give each actor system in a process
    /// its own registry.
    /// </param>
    /// <param name="settings">Whether anything is exported, and how many peers get series of their own.</param>
    /// <exception cref="ArgumentException"><see cref="MetricsSettings.MaxPeers"/> is negative.</exception>
    /// <exception cref="InvalidOperationException">The registry already has an export that is not disposed.</exception>
    public static PrometheusCircuitMetrics Create(CollectorRegistry registry, MetricsSettings settings)
    {
        ArgumentNullException.ThrowIfNull(registry);
        ArgumentNullException.ThrowIfNull(settings);
        return new(registry, settings, [.. PeerCatalogue.All]);
    }

    /// <summary>
    /// Creates an export of selected metrics only. This saves memory, because every metric needs a series for each
    /// peer.
    /// </summary>
    /// <param name="registry">
    /// The registry to export to. A registry can have only one export at a time, so give each actor system in a process
    /// its own registry.
    /// </param>
    /// <param name="settings">Whether anything is exported, and how many peers get series of their own.</param>
    /// <param name="ofPeers">
    /// The metrics to export for each peer, by their names in a scrape, such as
    /// <c>circuit_breaker_state</c>. The latency histogram and the metrics of the node are always exported. Dashboards
    /// and alerts find no data for a metric that you leave out. <see cref="MetricsSettings.DetailedPeers"/> is ignored:
    /// every peer that has its own series gets all selected metrics.
    /// </param>
    /// <exception cref="ArgumentException">
    /// A name is not that of a metric of peers, or <see cref="MetricsSettings.MaxPeers"/> is negative.
    /// </exception>
    /// <exception cref="InvalidOperationException">The registry already has an export that is not disposed.</exception>
    public static PrometheusCircuitMetrics Create(
        CollectorRegistry registry, MetricsSettings settings, IReadOnlySet<string> ofPeers)
    {
        ArgumentNullException.ThrowIfNull(registry);
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(ofPeers);
        if (ofPeers.FirstOrDefault(name => !PeerCatalogue.All.Any(metric => metric.Name == name)) is { } unknown)
        {
            throw new ArgumentException(
                $"A peer has no metric '{unknown}'; expected a name as in a scrape, such as circuit_breaker_state.",
                nameof(ofPeers));
        }
        return new(
            registry,
            settings with { DetailedPeers = int.MaxValue },
            [.. PeerCatalogue.All.Where(metric => ofPeers.Contains(metric.Name))]);
    }

    /// <summary>
    /// Removes all series and releases the registry for another export. Peers that are added later are ignored.
    /// </summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isEnabled = false;
            foreach (var series in _latencies.Values)
                series.Remove();
            _latencies.Clear();
            Array.ForEach(Outcomes, outcome => _quorumAsks.RemoveLabelled(outcome));
            _node?.Remove();
            _node = null;
        }
        _series.Remove();
        _claim.Release(this);
    }

    void ICircuitMetrics.AddNode(Func<NodeFacts> facts)
    {
        lock (_lock)
        {
            _node?.Remove();
            _node = new([.. NodeCatalogue.All.Select((_, line) => _nodeMetrics.Series(line))], facts);
        }
    }

    void ICircuitMetrics.ObserveQuorumAsk(TimeSpan duration, QuorumOutcome outcome)
    {
        if (_isEnabled)
            _quorumAsks.WithLabels(Outcomes[(int)outcome]).Observe(duration.TotalSeconds);
    }

    IPeerMetrics? ICircuitMetrics.Add(PeerId peer, Func<PeerFacts> facts)
    {
        lock (_lock)
        {
            if (!_isEnabled)
                return null;
            RemoveLatencies(peer);
            var name = _peers.Add(peer, facts).HasDetails ? peer.Value : SharedLabel;
            return _latencies.GetValueOrDefault(name) ?? (_latencies[name] = new(_latency, LabelValue.Of(name)));
        }
    }

    void ICircuitMetrics.Remove(PeerId peer)
    {
        lock (_lock)
        {
            _peers.Remove(peer);
            RemoveLatencies(peer);
        }
    }

    // Takes no lock that Add or Remove needs, so a scrape does not delay them.
    internal void Collect()
    {
        _series.Publish();
        _node?.Publish();
    }

    private void RemoveLatencies(PeerId peer)
    {
        if (peer.Value != SharedLabel && _latencies.Remove(peer.Value, out var series))
            series.Remove();
    }
}
