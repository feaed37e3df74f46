using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using CretoAkka.Configuration;
using CretoAkka.Diagnostics;
using Client = Prometheus.Metrics;

namespace CretoAkka.Prometheus.Tests;

/// <summary>The application's own choice of meters, which prometheus-net adds to its default registry.</summary>
[Trait("Rule", "names")]
public sealed class MeterFilterTests
{
    [Theory]
    [InlineData(nameof(Scenarios.FilterFirst))]
    [InlineData(nameof(Scenarios.ExportFirst))]
    [InlineData(nameof(Scenarios.ExportFirstAndOtherDefaults))]
    public async Task The_applications_filter_applies_beside_that_of_the_circuits_in_either_order(string scenario)
    {
        using var wanted = new Meter("Wanted");
        using var unwanted = new Meter("Unwanted");
        using var ours = new Meter(CircuitTelemetry.Name);
        foreach (var meter in (Meter[])[wanted, unwanted, ours])
            meter.CreateObservableCounter("requests", static () => 1);

        var scrape = await FreshClient.RunAsync(scenario);

        Assert.Contains("\nwanted_requests 1\n", scrape, StringComparison.Ordinal);
        Assert.DoesNotContain("unwanted_requests", scrape, StringComparison.Ordinal);
        Assert.DoesNotContain("cretoakka_requests", scrape, StringComparison.Ordinal);
    }

    /// <summary>Runs an application's startup, and then its first scrape.</summary>
    internal static class Scenarios
    {
        public static Task<string> FilterFirst()
        {
            Configure();
            Export();
            return ScrapeAsync();
        }

        public static Task<string> ExportFirst()
        {
            Export();
            Configure();
            return ScrapeAsync();
        }

        public static Task<string> ExportFirstAndOtherDefaults()
        {
            Configure();
            Export();
            Client.SuppressDefaultMetrics(new() { SuppressProcessMetrics = true });
            return ScrapeAsync();
        }

        private static void Configure() => Client.ConfigureMeterAdapter(
            options => options.InstrumentFilterPredicate = instrument => instrument.Meter.Name != "Unwanted");

        private static void Export() => PrometheusCircuitMetrics.Create(
            Client.NewCustomRegistry(), new MetricsSettings { Enabled = true, MaxPeers = 1 });

        private static async Task<string> ScrapeAsync()
        {
            using var stream = new MemoryStream();
            await Client.DefaultRegistry.CollectAndExportAsTextAsync(stream);
            return Encoding.UTF8.GetString(stream.ToArray());
        }
    }

    /// <summary>
    /// Loads fresh copies of the client and the exporter. The client's default registry is static, so each copy has
    /// only one first scrape.
    /// </summary>
    private sealed class FreshClient() : AssemblyLoadContext(nameof(FreshClient))
    {
        private static readonly HashSet<string> Fresh =
        [
            .. new[] { typeof(Client), typeof(PrometheusCircuitMetrics), typeof(Scenarios) }
                .Select(type => type.Assembly.GetName().Name!),
        ];

        public static Task<string> RunAsync(string scenario)
        {
            var here = typeof(Scenarios);
            var there = new FreshClient().LoadFromAssemblyPath(here.Assembly.Location).GetType(here.FullName!)!;
            return (Task<string>)there.GetMethod(scenario)!.Invoke(null, null)!;
        }

        protected override Assembly? Load(AssemblyName name) => Fresh.Contains(name.Name!)
            ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, name.Name + ".dll"))
            : null;
    }
}
