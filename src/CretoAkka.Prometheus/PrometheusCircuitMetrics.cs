using System.Runtime.CompilerServices;
using CretoAkka.Configuration;
using CretoAkka.Diagnostics;
using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>
/// Exports the circuits of one actor system to a prometheus-net registry. Pass it to
/// <see cref="PeerCircuits.ExportTo"/>. The metrics are listed in <see cref="PeerCatalogue"/> and
/// <see cref="NodeCatalogue"/>. Thread-safe.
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
/// Counters never decrease, even if the statistics of a circuit restart. If a call has a trace, its latency carries the
/// trace id as an exemplar, which scrapes in the OpenMetrics format return.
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
    public const string SharedLabel = "other";

    private static readonly string[] Outcomes = [.. Enum.GetValues<QuorumOutcome>().Select(MetricWords.Of)];

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, ExportedPeer> _peers = [];
    private readonly CircuitFamilies _families;
    private readonly SharedSeries _shared;
    private readonly RegistryClaim _claim;
    private readonly int _maxPeers;
    private readonly int _maxDetailed;
    private ExportedPeer[]? _snapshot;
    private NodeSeries? _node;
    private int _own; // Peers with series of their own.
    private int _detailed; // Peers with all series of their own.
    private bool _isEnabled;

    private PrometheusCircuitMetrics(
        CollectorRegistry registry, MetricsSettings settings, IReadOnlyList<CircuitMetric<PeerFacts>> ofPeers)
    {
        _isEnabled = settings.Enabled;
        _maxPeers = settings.MaxPeers;
        _maxDetailed = settings.DetailedPeers;
        _families = new CircuitFamilies(registry, ofPeers);
        _shared = new SharedSeries(_families);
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
        return Start(registry, settings, PeerCatalogue.All);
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
    /// The metrics to export for each peer, by their names in <see cref="PeerCatalogue"/>, such as
    /// <c>circuit_breaker_state</c>. The latency histogram and the metrics of the node are always exported. Dashboards
    /// and alerts find no data for a metric that you leave out. <see cref="MetricsSettings.DetailedPeers"/> is ignored:
    /// every peer that has its own series gets all selected metrics.
    /// </param>
    /// <exception cref="ArgumentException">
    /// A name is not in the catalogue, or <see cref="MetricsSettings.MaxPeers"/> is negative.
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
                $"A peer has no metric '{unknown}'; expected a name of PeerCatalogue, such as circuit_breaker_state.",
                nameof(ofPeers));
        }
        return Start(
            registry,
            settings with { DetailedPeers = int.MaxValue },
            [.. PeerCatalogue.All.Where(metric => ofPeers.Contains(metric.Name))]);
    }

    /// <summary>Sets the function that reads the metrics of the node. A later call replaces the function.</summary>
    /// <param name="facts">
    /// Returns the current values of the node's metrics. The function is called on the scraping thread, and must not
    /// wait for a thread that calls this object.
    /// </param>
    public void AddNode(Func<NodeFacts> facts)
    {
        lock (_lock)
        {
            _node?.Remove();
            _node = new NodeSeries([.. NodeCatalogue.All.Select((_, line) => _families.Node.Series(line))], facts);
        }
    }

    /// <inheritdoc/>
    public void ObserveQuorumAsk(TimeSpan duration, QuorumOutcome outcome)
    {
        if (_isEnabled)
            _families.QuorumAsks.WithLabels(Outcomes[(int)outcome]).Observe(duration.TotalSeconds);
    }

    /// <summary>
    /// Adds the series of a peer. If the peer already has series, they are removed and start again at 0.
    /// </summary>
    /// <param name="peer">
    /// The peer, whose name becomes the label <c>peer_id</c>. Characters that a label cannot hold are escaped.
    /// </param>
    /// <param name="facts">
    /// Returns the current values of the peer's metrics. The function is called on the scraping thread, and must not
    /// wait for a thread that calls this object.
    /// </param>
    /// <returns>The object that records the peer's latencies.</returns>
    public IPeerMetrics Add(PeerId peer, Func<PeerFacts> facts)
    {
        ArgumentNullException.ThrowIfNull(facts);
        var reading = new PeerFactsReader(_families.Values, facts);
        lock (_lock)
        {
            if (!_isEnabled)
                return NoMetrics.Instance;
            Leave(peer);
            var exported = Export(peer, reading);
            _peers.Add(peer, exported);
            Count(exported, 1);
            return exported.Latency ?? _shared.Join(exported);
        }
    }

    /// <summary>
    /// Removes the series of a peer, if there are any. Latencies that are recorded afterwards are lost.
    /// </summary>
    public void Remove(PeerId peer)
    {
        lock (_lock)
            Leave(peer);
    }

    /// <summary>
    /// Removes all series and releases the registry for another export. Peers that are added later are ignored.
    /// </summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isEnabled = false;
            foreach (var peer in _peers.Values)
                peer.Remove();
            _peers.Clear();
            _own = 0;
            _detailed = 0;
            _snapshot = null;
            _shared.Remove();
            Array.ForEach(Outcomes, outcome => _families.QuorumAsks.RemoveLabelled(outcome));
            _node?.Remove();
            _node = null;
        }
        _claim.Release(this);
    }

    private static PrometheusCircuitMetrics Start(
        CollectorRegistry registry, MetricsSettings settings, IReadOnlyList<CircuitMetric<PeerFacts>> ofPeers)
    {
        if (settings.MaxPeers < 0)
            throw new ArgumentException("MaxPeers is negative; expected 0 or more.", nameof(settings));
        if (settings.Enabled)
            MeterExclusion.Apply();
        // If metrics are off, use a private registry that is never scraped. That avoids a second code path.
        return new PrometheusCircuitMetrics(
            settings.Enabled ? registry : global::Prometheus.Metrics.NewCustomRegistry(), settings, ofPeers);
    }

    // The first peers get their own series for all metrics, later peers only for the basic metrics, and peers beyond
    // MaxPeers use the shared series.
    private ExportedPeer Export(PeerId peer, PeerFactsReader reading)
    {
        if (_own == _maxPeers || peer.Value == SharedLabel)
            return new ExportedPeer(reading, null, null);
        var label = LabelValue.Of(peer);
        return _detailed < _maxDetailed
            ? new ExportedPeer(reading, new(_families, _families.All, label), new(_families.Latency, label))
            : new ExportedPeer(reading, new(_families, _families.Basics, label), null);
    }

    private void Leave(PeerId peer)
    {
        if (!_peers.Remove(peer, out var left))
            return;
        Count(left, -1);
        left.Remove();
        if (left.Latency is null)
            _shared.Leave(left);
    }

    private void Count(ExportedPeer peer, int change)
    {
        _own += peer.Series is null ? 0 : change;
        _detailed += peer.Latency is null ? 0 : change;
        _snapshot = null;
    }

    // Statistics are read outside the lock. A scrape therefore blocks Add and Remove only while it creates the series
    // of new peers.
    internal void Collect()
    {
        ExportedPeer[] peers;
        SharedValues shared;
        lock (_lock)
        {
            if (_snapshot is null)
                PeerSeries.Register(_peers.Values.Select(peer => peer.Series));
            peers = _snapshot ??= [.. _peers.Values];
            shared = _shared.Start();
        }
        var buffer = _families.Values.None();
        foreach (var peer in peers)
        {
            var values = peer.Reading.Read(buffer);
            peer.Series?.Publish(values);
            if (peer.Latency is null)
                shared.Add(values, onlyDetails: peer.Series is not null);
        }
        shared.Publish();
        Volatile.Read(ref _node)?.Publish();
    }

    private sealed class NoMetrics : IPeerMetrics
    {
        public static readonly NoMetrics Instance = new();

        public void Observe(TimeSpan latency, LatencyStatus status) { }
    }
}

/// <summary>
/// An exclusive claim on a registry. Only one export may hold the claim at a time, because two exports would mix up
/// peers with the same name.
/// </summary>
internal sealed class RegistryClaim
{
    private static readonly ConditionalWeakTable<CollectorRegistry, RegistryClaim> Claims = [];

    private PrometheusCircuitMetrics? _holder;

    private RegistryClaim(CollectorRegistry registry)
    {
        // A registry cannot remove a callback, so one permanent callback forwards to whichever export holds the claim.
        registry.AddBeforeCollectCallback(() => Volatile.Read(ref _holder)?.Collect());
    }

    /// <summary>
    /// Acquires the claim. The holder's Collect is called before each scrape, until the claim is released.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another export holds the claim.</exception>
    public static RegistryClaim Acquire(CollectorRegistry registry, PrometheusCircuitMetrics holder)
    {
        var claim = Claims.GetValue(registry, static r => new RegistryClaim(r));
        if (Interlocked.CompareExchange(ref claim._holder, holder, null) is not null)
            throw new InvalidOperationException(
                "This registry already exports circuits: dispose that export first, or use another registry.");
        return claim;
    }

    /// <summary>Releases the claim; does nothing if <paramref name="holder"/> does not hold it.</summary>
    public void Release(PrometheusCircuitMetrics holder) => Interlocked.CompareExchange(ref _holder, null, holder);
}
