using System.Diagnostics.Metrics;
using CretoAkka.Configuration;
using CretoAkka.Metrics;

namespace CretoAkka.Diagnostics;

/// <summary>
/// Exposes the circuits of one actor system as instruments of a .NET meter. Latencies are recorded as they occur;
/// everything else is read when a listener asks. Thread-safe.
/// </summary>
internal sealed class CircuitMeter : IDisposable
{
    // The same buckets as in the export to Prometheus, so that the two can be compared.
    private static readonly double[] Buckets =
        [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

    private readonly Meter _meter;
    private readonly Histogram<double> _latency;
    private readonly Histogram<double> _quorumAsks;
    private readonly MeteredPeers _peers;

    /// <summary>Creates all instruments.</summary>
    /// <param name="node">The name of this node.</param>
    /// <param name="instance">The name of the instance of circuits. If empty, the meter has no instance tag.</param>
    /// <param name="settings">
    /// The metrics settings. They limit how many peers get a tag value of their own; all other peers share one tag
    /// value.
    /// </param>
    /// <param name="facts">Returns the metrics of the node as a whole.</param>
    public CircuitMeter(string node, string instance, MetricsSettings settings, Func<NodeFacts> facts)
    {
        _peers = new MeteredPeers(settings);
        _meter = new Meter(new MeterOptions(CircuitTelemetry.Name)
        {
            Version = CircuitTelemetry.Source.Version,
            Tags = instance.Length == 0
                ? [new(CircuitTelemetry.NodeTag, node)]
                : [new(CircuitTelemetry.NodeTag, node), new(CircuitTelemetry.InstanceTag, instance)],
        });
        _latency = _meter.CreateHistogram(
            "circuit_breaker.latency", "s", "Time until a call ended or a session's marker was acknowledged.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = Buckets });
        _quorumAsks = _meter.CreateHistogram(
            "circuit_breaker.quorum_ask_duration", "s", "Time until a call of AskQuorum ended.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = Buckets });
        foreach (var series in PeerCatalogue.All.Index().GroupBy(line => line.Item.Name))
        {
            int[] lines = [.. series.Select(line => line.Index)];
            Make(series.First().Item, () => _peers.Measure(lines));
        }
        foreach (var series in NodeCatalogue.All.GroupBy(metric => metric.Name))
        {
            CircuitMetric<NodeFacts>[] metrics = [.. series];
            Make(metrics[0], () => Measure(metrics, facts()));
        }
    }

    /// <summary>Adds a peer.</summary>
    public PeerMeter Add(PeerId peer, Func<PeerFacts> facts) => new(_latency, _peers.Add(peer, facts));

    /// <summary>Removes a peer.</summary>
    public void Remove(PeerId peer) => _peers.Remove(peer);

    public void ObserveQuorumAsk(TimeSpan duration, QuorumOutcome outcome)
    {
        if (_quorumAsks.Enabled)
            _quorumAsks.Record(duration.TotalSeconds, KeyValuePair.Create("outcome", (object?)MetricWords.Of(outcome)));
    }

    public void Dispose() => _meter.Dispose();

    private void Make<TFacts>(CircuitMetric<TFacts> metric, Func<IEnumerable<Measurement<double>>> read)
    {
        var name = NameOf(metric.Name);
        if (metric.Kind == MetricKind.Counter)
            _meter.CreateObservableCounter(name, read, metric.Unit, metric.Help);
        else
            _meter.CreateObservableGauge(name, read, metric.Unit, metric.Help);
    }

    private static IEnumerable<Measurement<double>> Measure(CircuitMetric<NodeFacts>[] metrics, NodeFacts facts)
    {
        foreach (var metric in metrics)
        {
            if (metric.Read(facts) is { } value)
                yield return new(value, metric.Tags());
        }
    }

    // Converts a Prometheus name to the name of a .NET instrument, which has no suffix for the unit or the kind.
    private static string NameOf(string metric)
    {
        var name = metric.Replace("circuit_breaker_", "circuit_breaker.", StringComparison.Ordinal);
        foreach (var suffix in (string[])["_total", "_seconds"])
        {
            if (name.EndsWith(suffix, StringComparison.Ordinal))
                name = name[..^suffix.Length];
        }
        return name;
    }
}

/// <summary>
/// The peers of one meter. Thread-safe. To limit cardinality, only the first <c>max-peers</c> peers get series of their
/// own, and only the first <c>detailed-peers</c> of those get their own series of the detail metrics too. All other
/// measurements are merged into the series tagged <see cref="Others"/>. A merged counter keeps the counts of removed
/// peers, so it never decreases.
/// </summary>
internal sealed class MeteredPeers(MetricsSettings settings)
{
    /// <summary>The tag value for all peers that have no value of their own.</summary>
    public const string Others = "other";

    private static readonly IReadOnlyList<CircuitMetric<PeerFacts>> Catalogue = PeerCatalogue.All;

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, MeteredPeer> _peers = [];
    private readonly double[] _departed = new double[Catalogue.Count];
    private readonly int[] _members = new int[Enum.GetValues<Share>().Length];
    private Share _maxShare = Share.Nothing;

    /// <summary>Which series a peer shares with other peers.</summary>
    private enum Share
    {
        Nothing = 0,
        Details,
        Everything,
    }

    /// <summary>Adds a peer, and returns the tag value for its latency histogram.</summary>
    public string Add(PeerId peer, Func<PeerFacts> facts)
    {
        lock (_lock)
        {
            Remove(peer);
            var share = ShareOfNext(peer);
            _peers[peer] = new(peer.Value, facts, share);
            _members[(int)share]++;
            _maxShare = (Share)Math.Max((int)_maxShare, (int)share);
            return share == Share.Nothing ? peer.Value : Others;
        }
    }

    /// <summary>Removes a peer.</summary>
    public void Remove(PeerId peer)
    {
        lock (_lock)
        {
            if (!_peers.Remove(peer, out var left))
                return;
            _members[(int)left.Share]--;
            if (left.Share == Share.Nothing)
                return;
            var last = left.MetricsSnapshot();
            foreach (var (i, metric) in Catalogue.Index())
            {
                if (metric.Kind == MetricKind.Counter && left.Shares(metric))
                    _departed[i] += metric.Read(last) ?? 0;
            }
        }
    }

    /// <summary>
    /// Returns the measurements of all peers for the metrics whose indexes in <c>PeerCatalogue.All</c> are given in
    /// <paramref name="lines"/>.
    /// </summary>
    public IEnumerable<Measurement<double>> Measure(int[] lines)
    {
        MeteredPeer[] peers;
        double[] departed;
        Share maxShare;
        lock (_lock)
        {
            peers = [.. _peers.Values];
            departed = [.. _departed];
            maxShare = _maxShare;
        }
        var shared = new double?[lines.Length];
        foreach (var peer in peers)
        {
            var now = peer.MetricsSnapshot();
            foreach (var (i, line) in lines.Index())
            {
                var metric = Catalogue[line];
                var value = metric.Read(now) ?? 0;
                if (!peer.Shares(metric))
                    yield return Of(line, peer.Name, value);
                else
                    shared[i] = shared[i] is { } others ? metric.Merge(others, value) : value;
            }
        }
        foreach (var (i, line) in lines.Index())
        {
            if (maxShare == Share.Everything || (maxShare == Share.Details && Catalogue[line].IsDetail))
                yield return Of(line, Others, (shared[i] ?? 0) + departed[line]);
        }
    }

    private Share ShareOfNext(PeerId peer)
    {
        var own = _members[(int)Share.Nothing] + _members[(int)Share.Details];
        if (own >= settings.MaxPeers || peer.Value == Others)
            return Share.Everything;
        return _members[(int)Share.Nothing] < settings.DetailedPeers ? Share.Nothing : Share.Details;
    }

    private static Measurement<double> Of(int line, string peer, double value) => new(
        value, Catalogue[line].Tags().Prepend(KeyValuePair.Create(PeerCatalogue.PeerLabel, (object?)peer)));

    private sealed record MeteredPeer(string Name, Func<PeerFacts> MetricsSnapshot, Share Share)
    {
        public bool Shares(CircuitMetric<PeerFacts> metric) =>
            Share == Share.Everything || (Share == Share.Details && metric.IsDetail);
    }
}

/// <summary>Records the latencies of one peer in the meter. Thread-safe; allocates nothing.</summary>
/// <param name="latency">The histogram of the meter.</param>
/// <param name="label">The value of the peer tag on each measurement.</param>
internal sealed class PeerMeter(Histogram<double> latency, string label)
{
    private static readonly KeyValuePair<string, object?>[] Statuses =
    [
        .. Enum.GetValues<LatencyStatus>()
            .Select(status => KeyValuePair.Create("status", (object?)MetricWords.Of(status))),
    ];

    private readonly KeyValuePair<string, object?> _peer = new(PeerCatalogue.PeerLabel, label);

    /// <summary>Whether a listener records latencies.</summary>
    public bool IsEnabled => latency.Enabled;

    /// <summary>Records the latency of a call.</summary>
    public void Observe(TimeSpan span, LatencyStatus status)
    {
        if (latency.Enabled)
            latency.Record(span.TotalSeconds, _peer, Statuses[(int)status]);
    }
}
