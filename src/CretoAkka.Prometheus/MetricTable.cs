using CretoAkka.Metrics;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>The metrics of one catalogue on one registry.</summary>
/// <param name="factory">Creates metrics on the registry.</param>
/// <param name="catalogue">The metrics to register.</param>
/// <param name="common">The labels that every metric gets before its own, such as <c>peer_id</c>.</param>
/// <param name="isSilent">Whether a series is absent before its first value, instead of showing 0.</param>
internal sealed class MetricTable<TFacts>(
    IMetricFactory factory, IReadOnlyList<CircuitMetric<TFacts>> catalogue, string[] common, bool isSilent = false)
{
    private readonly Func<string[], ICollectorChild>[] _families =
        [.. catalogue.Select(metric => Register(factory, metric, common, isSilent))];

    public IReadOnlyList<CircuitMetric<TFacts>> Catalogue { get; } = catalogue;

    /// <summary>Returns the series of the metric with the given catalogue index.</summary>
    public ICollectorChild Series(int line, params string[] labels) => _families[line](Labels(line, labels));

    /// <summary>Sets the value of a series. A null value hides a gauge until it has a value again.</summary>
    public static void Publish(ICollectorChild series, double? value)
    {
        switch (series, value)
        {
            case (Counter.Child counter, { } count):
                counter.IncTo(count);
                break;
            case (Gauge.Child gauge, { } now):
                gauge.Set(now);
                break;
            case (Gauge.Child gauge, null):
                gauge.Unpublish();
                break;
        }
    }

    // Series without further labels share the caller's array, which saves one array per series.
    private string[] Labels(int line, string[] first) => Catalogue[line].Labels is { Count: > 0 } labels
        ? [.. first, .. labels.Select(label => label.Value)]
        : first;

    private static Func<string[], ICollectorChild> Register(
        IMetricFactory factory, CircuitMetric<TFacts> metric, string[] first, bool isSilent)
    {
        string[] labels = [.. first, .. metric.Labels.Select(label => label.Name)];
        if (metric.Kind == MetricKind.Gauge)
            return factory.CreateGauge(metric.Name, metric.Help, labels, new() { SuppressInitialValue = isSilent })
                .WithLabels;
        return factory.CreateCounter(
            metric.Name, metric.Help, labels,
            new() { SuppressInitialValue = isSilent, ExemplarBehavior = ExemplarBehavior.NoExemplars() }).WithLabels;
    }
}
