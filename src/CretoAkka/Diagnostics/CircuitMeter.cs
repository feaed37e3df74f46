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
        _peers = new(settings, [.. PeerCatalogue.All]);
        _meter = new Meter(new MeterOptions(CircuitTelemetry.Name)
        {
            Version = CircuitTelemetry.Source.Version,
            Tags = instance.Length == 0
                ? [new(CircuitTelemetry.NodeTag, node)]
                : [new(CircuitTelemetry.NodeTag, node), new(CircuitTelemetry.InstanceTag, instance)],
        });
        _latency = _meter.CreateHistogram(
            "circuit_breaker.latency", "s", "Time until a call ended or a session's marker was acknowledged.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = PeerCatalogue.Buckets });
        _quorumAsks = _meter.CreateHistogram(
            "circuit_breaker.quorum_ask_duration", "s", "Time until a call of AskQuorum ended.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = PeerCatalogue.Buckets });
        foreach (var series in PeerCatalogue.All.Index().GroupBy(line => line.Item.Name))
        {
            int[] lines = [.. series.Select(line => line.Index)];
            Make(series.First().Item, () => Measure(lines));
        }
        foreach (var series in NodeCatalogue.All.GroupBy(metric => metric.Name))
        {
            CircuitMetric<NodeFacts>[] metrics = [.. series];
            Make(metrics[0], () => Measure(metrics, facts()));
        }
    }

    /// <summary>Adds a peer.</summary>
    public PeerMeter Add(PeerId peer, Func<PeerFacts> facts) =>
        new(_latency, _peers.Add(peer, facts).HasDetails ? peer.Value : MeteredPeers.Others);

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

    private IEnumerable<Measurement<double>> Measure(int[] lines) =>
        from read in _peers.Read(lines)
        from line in lines
        where read.Peer.Has(PeerCatalogue.All[line])
        select new Measurement<double>(
            read.Values[line], PeerCatalogue.All[line].Tags().Prepend(new(PeerCatalogue.PeerLabel, read.Peer.Name)));

    private static IEnumerable<Measurement<double>> Measure(CircuitMetric<NodeFacts>[] metrics, NodeFacts facts) =>
        from metric in metrics
        let value = metric.Read(facts)
        where value is not null
        select new Measurement<double>(value.Value, metric.Tags());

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
