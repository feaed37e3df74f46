using System.Diagnostics;
using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>The latency histograms of one peer label: one each for successes, failures and timeouts.</summary>
internal sealed class LatencySeries(Histogram latency, string label) : IPeerMetrics
{
    private static readonly string[] Statuses = [.. Enum.GetValues<LatencyStatus>().Select(MetricWords.Of)];

    // Attaches the trace id of a traced call to its sample. That costs more than recording the latency, so an exemplar
    // that has not been scraped yet is replaced at most once a second.
    private static readonly ExemplarBehavior Exemplars = new()
    {
        DefaultExemplarProvider = static (_, _) => Activity.Current is { IdFormat: ActivityIdFormat.W3C }
            ? Exemplar.FromTraceContext()
            : Exemplar.None,
        NewExemplarMinInterval = TimeSpan.FromSeconds(1),
    };

    private readonly Histogram.Child[] _series = [.. Statuses.Select(status => latency.WithLabels(label, status))];

    /// <summary>Registers the metric of which these are series.</summary>
    public static Histogram Register(IMetricFactory factory) => factory.CreateHistogram(
        "circuit_breaker_latency",
        "Seconds until a call ended or a session's marker was acknowledged, by outcome.",
        [PeerCatalogue.PeerLabel, "status"],
        new() { Buckets = PeerCatalogue.Buckets, ExemplarBehavior = Exemplars });

    public void Observe(TimeSpan span, LatencyStatus status) => _series[(int)status].Observe(span.TotalSeconds);

    public void Remove() => Array.ForEach(_series, series => series.Remove());
}
