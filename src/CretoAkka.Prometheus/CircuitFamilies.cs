using System.Diagnostics;
using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>The circuit metrics on one registry.</summary>
/// <remarks>
/// Each peer has the metrics of <see cref="PeerCatalogue.All"/>, labelled <c>peer_id</c>, and the histogram
/// <c>circuit_breaker_latency</c> in seconds, labelled <c>peer_id</c> and <c>status</c>. The node has those of
/// <see cref="NodeCatalogue.All"/>.
/// </remarks>
internal sealed class CircuitFamilies
{
    // The buckets range from the latency within one rack to 60 s, twice the default maximum timeout. A call that ends
    // at its deadline therefore does not fall into the +Inf bucket.
    private static readonly double[] Buckets =
        [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

    private static readonly string[] LatencyLabels = [PeerCatalogue.PeerLabel, "status"];

    public CircuitFamilies(CollectorRegistry registry, IReadOnlyList<CircuitMetric<PeerFacts>> ofPeers)
    {
        var metrics = global::Prometheus.Metrics.WithCustomRegistry(registry);
        Peers = new(metrics, ofPeers, [PeerCatalogue.PeerLabel]);
        Basics = Peers.Lines(areDetails: false);
        Details = Peers.Lines(areDetails: true);
        All = [.. Basics, .. Details];
        Values = new(ofPeers);
        Node = new(metrics, NodeCatalogue.All, [], isSilent: true);
        Latency = metrics.CreateHistogram(
            "circuit_breaker_latency",
            "Seconds until a call ended or a session's marker was acknowledged, by outcome.",
            LatencyLabels,
            new HistogramConfiguration { Buckets = Buckets, ExemplarBehavior = Exemplars.Behavior });
        QuorumAsks = metrics.CreateHistogram(
            "circuit_breaker_quorum_ask_duration_seconds",
            "Seconds until a call of AskQuorum ended, by outcome.",
            ["outcome"],
            new HistogramConfiguration { Buckets = Buckets });
    }

    /// <summary>The metrics of peers. Their first label is the peer.</summary>
    public MetricTable<PeerFacts> Peers { get; }

    /// <summary>
    /// The catalogue indexes of the basic metrics, for which every peer up to <c>metrics.max-peers</c>
    /// has its own series.
    /// </summary>
    public int[] Basics { get; }

    /// <summary>
    /// The catalogue indexes of the detail metrics, for which only the first
    /// <c>metrics.detailed-peers</c> peers have their own series.
    /// </summary>
    public int[] Details { get; }

    /// <summary>The catalogue indexes of all peer metrics.</summary>
    public int[] All { get; }

    /// <summary>Calculates the values of the peer metrics.</summary>
    public Values Values { get; }

    /// <summary>The metrics of the node.</summary>
    public MetricTable<NodeFacts> Node { get; }

    public Histogram Latency { get; }

    public Histogram QuorumAsks { get; }
}

/// <summary>Attaches the trace id of a traced call to its latency sample, as an exemplar.</summary>
internal static class Exemplars
{
    // An exemplar that has not been scraped yet is replaced at most once per interval, because writing an exemplar
    // costs more than recording the latency.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static readonly ExemplarBehavior Behavior = new()
    {
        DefaultExemplarProvider = static (_, _) => Activity.Current is { IdFormat: ActivityIdFormat.W3C }
            ? Exemplar.FromTraceContext()
            : Exemplar.None,
        NewExemplarMinInterval = Interval,
    };
}
