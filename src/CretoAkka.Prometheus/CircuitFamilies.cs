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
    // The buckets range from a call within one rack to twice the longest default timeout (30 s), so that a call that
    // ends at its deadline does not fall into the +Inf bucket.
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
    }

    /// <summary>The metrics of peers. Their first label is the peer.</summary>
    public MetricTable<PeerFacts> Peers { get; }

    /// <summary>The lines of <see cref="Peers"/> for which every peer has a series, up to the limit.</summary>
    public int[] Basics { get; }

    /// <summary>All other lines of <see cref="Peers"/>.</summary>
    public int[] Details { get; }

    /// <summary>All lines of <see cref="Peers"/>.</summary>
    public int[] All { get; }

    /// <summary>Calculates the values of the peer metrics.</summary>
    public Values Values { get; }

    /// <summary>The metrics of the node.</summary>
    public MetricTable<NodeFacts> Node { get; }

    public Histogram Latency { get; }
}

/// <summary>Adds the trace id of a call to its latency, as an exemplar, where the call has a trace.</summary>
internal static class Exemplars
{
    // An exemplar that has not been scraped yet is replaced at most once in this time, because writing one costs more
    // than counting.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static readonly ExemplarBehavior Behavior = new()
    {
        DefaultExemplarProvider = static (_, _) => Activity.Current is { IdFormat: ActivityIdFormat.W3C }
            ? Exemplar.FromTraceContext()
            : Exemplar.None,
        NewExemplarMinInterval = Interval,
    };
}
