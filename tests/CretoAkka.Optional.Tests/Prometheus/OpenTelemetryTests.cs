using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using CretoAkka.Diagnostics;
using CretoAkka.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace CretoAkka.Prometheus.Tests;

/// <summary>The names under which the meter's values arrive in Prometheus by way of OpenTelemetry.</summary>
[Trait("Rule", "names")]
public sealed class OpenTelemetryTests
{
    private const string Latency = "circuit_breaker_latency_seconds";
    private const string Ratio = "_ratio";

    private static readonly string Rules =
        WorkingCopy.Read("docs/monitoring/rules.yml");

    /// <summary>Many exporters treat a gauge with the unit 1 as a ratio, and append "_ratio" to its name.</summary>
    public static IEnumerable<string> Ratios =>
        PeerCatalogue.All.Where(metric => metric.Unit == "1").Select(metric => metric.Name)
            .Concat(NodeCatalogue.All.Where(metric => metric.Unit == "1").Select(metric => metric.Name))
            .Select(name => name + Ratio);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Every_metric_arrives_under_its_name_or_one_that_the_rules_translate()
    {
        using var system = ActorSystem.Create("told", "akka.loglevel = ERROR");
        var circuits = PeerCircuits.Get(system);
        circuits.SetMembership(1, ["told", "a", "b", "c"]);
        circuits.SetGroup("shard", ["told", "a"]);
        var port = FreePort();
        using var exporter = Sdk.CreateMeterProviderBuilder()
            .AddMeter(CircuitTelemetry.Name)
            .AddPrometheusHttpListener(options => (options.Host, options.Port) = ("127.0.0.1", port))
            .Build();
        await circuits.ExecuteAsync("a", static _ => new ValueTask<int>(1));

        using var http = new HttpClient();
        var scrape = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"));

        var names = scrape.Split('\n').Where(line => line.StartsWith("circuit_breaker_", StringComparison.Ordinal))
            .Select(line => line.Split('{', ' ')[0])
            .Select(name => Ratios.Contains(name) ? name[..^Ratio.Length] : name);
        var expected = PeerCatalogue.All.Select(metric => metric.Name)
            .Concat(NodeCatalogue.All.Select(metric => metric.Name))
            .Concat([Latency + "_bucket", Latency + "_sum", Latency + "_count"]);
        Assert.Equal(
            expected.Distinct().Order(StringComparer.Ordinal), names.Distinct().Order(StringComparer.Ordinal));
        await system.Terminate();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Only_the_latency_histogram_of_a_removed_peer_stays()
    {
        using var system = ActorSystem.Create("told", "akka.loglevel = ERROR");
        var (circuits, port) = (PeerCircuits.Get(system), FreePort());
        using var exporter = Sdk.CreateMeterProviderBuilder()
            .AddMeter(CircuitTelemetry.Name)
            .AddPrometheusHttpListener(
                options => (options.Host, options.Port, options.ScrapeResponseCacheDurationMilliseconds) =
                    ("127.0.0.1", port, 0))
            .Build();
        using var http = new HttpClient();
        await circuits.ExecuteAsync("leaver", static _ => new ValueTask<int>(1));
        Assert.Contains("circuit_breaker_success_total", await NamesAsync());

        circuits.RemovePeer("leaver");

        Assert.Equal([Latency + "_bucket", Latency + "_sum", Latency + "_count"], await NamesAsync());

        async Task<IEnumerable<string>> NamesAsync() =>
            (await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics")))
                .Split('\n')
                .Where(line => line.Contains("leaver", StringComparison.Ordinal))
                .Select(line => line.Split('{')[0])
                .Distinct();
    }

    [Fact]
    public void The_rules_give_ratios_the_names_that_alerts_use() => Assert.All(Ratios, name => Assert.Contains(
        $"record: {name[..^Ratio.Length]}\n        expr: {name}\n", Rules, StringComparison.Ordinal));

    private static int FreePort()
    {
        using var socket = new TcpListener(IPAddress.Loopback, 0);
        socket.Start();
        return ((IPEndPoint)socket.LocalEndpoint).Port;
    }
}
