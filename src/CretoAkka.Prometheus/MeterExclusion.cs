using System.Diagnostics.Metrics;
using System.Reflection;
using CretoAkka.Diagnostics;
using Prometheus;
using Client = Prometheus.Metrics;

namespace CretoAkka.Prometheus;

/// <summary>
/// Stops prometheus-net from adding the circuits' .NET meter to its default registry, because
/// <see cref="PrometheusCircuitMetrics"/> already exports the same values.
/// </summary>
/// <remarks>
/// <para>
/// prometheus-net has one configuration for all meters. Each call of <c>ConfigureMeterAdapter</c> replaces that
/// configuration, and the first scrape reads it. This class wraps the configuration in one that also filters out the
/// circuits' meter. The application may later replace that wrapper with its own configuration, so this class checks
/// just before the first scrape and wraps again if needed.
/// </para>
/// <para>
/// prometheus-net has no public API to read the configuration or to run code before it is applied, so this class uses
/// private fields. If a later version renames them, the last call of <c>ConfigureMeterAdapter</c> wins, and a filter
/// that the application set earlier is lost.
/// </para>
/// </remarks>
internal static class MeterExclusion
{
    private static readonly FieldInfo? Configuration = typeof(Client).GetField(
        "_configureMeterAdapterOptions", BindingFlags.NonPublic | BindingFlags.Static);

    private static readonly FieldInfo? FirstScrape = typeof(CollectorRegistry).GetField(
        "_beforeFirstCollectCallback", BindingFlags.NonPublic | BindingFlags.Instance);

    private static readonly Lock Changing = new();
    private static Action<MeterAdapterOptions>? _extended;
    private static Action? _beforeFirstScrape;

    /// <summary>Excludes the meter, if the default registry has not been scraped yet.</summary>
    public static void Apply()
    {
        lock (Changing)
        {
            Extend();
            if (FirstScrape?.GetValue(Client.DefaultRegistry) is not Action start || start == _beforeFirstScrape)
                return;
            _beforeFirstScrape = () =>
            {
                Extend();
                start();
            };
            FirstScrape.SetValue(Client.DefaultRegistry, _beforeFirstScrape);
        }
    }

    private static void Extend()
    {
        var configured = Configuration?.GetValue(null) as Action<MeterAdapterOptions>;
        if (configured is not null && configured == _extended)
            return;
        _extended = options =>
        {
            configured?.Invoke(options);
            var filter = options.InstrumentFilterPredicate;
            options.InstrumentFilterPredicate = instrument => !IsOurs(instrument) && filter(instrument);
        };
        Client.ConfigureMeterAdapter(_extended);
    }

    private static bool IsOurs(Instrument instrument) => instrument.Meter.Name == CircuitTelemetry.Name;
}
