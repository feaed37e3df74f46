using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using CretoAkka.Dashboard;
using CretoAkka.Hosting;
using CretoAkka.Node.Operators;
using CretoAkka.Prometheus;
using CretoAkka.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Prometheus;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>Serves a virtual node over HTTP, and reads everything that an operator can see of it.</summary>
internal sealed class OperatorViews(WebApplication app, CollectorRegistry registry) : IAsyncDisposable
{
    public static async Task<OperatorViews> StartAsync(VirtualNode node)
    {
        var registry = global::Prometheus.Metrics.NewCustomRegistry();
        node.Circuits.ExportTo(PrometheusCircuitMetrics.Create(registry, node.Circuits.Settings.Metrics));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore().AddSingleton(node.System).AddSingleton(node.Time)
            .AddHealthChecks().AddCircuitBreakers();
        var app = builder.Build();
        app.MapCircuitDashboard().AllowAnonymous();
        await app.StartAsync();
        return new OperatorViews(app, registry);
    }

    public async Task<OperatorReading> ReadAsync()
    {
        using var scrape = new MemoryStream();
        await registry.CollectAndExportAsTextAsync(scrape);
        var health = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return new(
            Encoding.UTF8.GetString(scrape.ToArray()).Split('\n'),
            JsonNode.Parse(await RunToolAsync(json: true))!,
            (await RunToolAsync(json: false)).Split(Environment.NewLine),
            health.Status,
            health.Entries.Single().Value.Description!);
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private async Task<string> RunToolAsync(bool json)
    {
        await using var output = new StringWriter();
        await new PeersRun(new([NodeUrl.TryParse(app.Urls.Single())!], [], json), output, output)
            .RunAsync(default);
        return output.ToString();
    }
}

internal sealed record OperatorReading(
    string[] Scrape, JsonNode Json, string[] Table, HealthStatus Health, string HealthText)
{
    /// <summary>Sums the series of a metric that have all of these label values.</summary>
    public double Metric(string name, params string[] values) => Scrape
        .Where(line => line.StartsWith($"circuit_breaker_{name}{{", StringComparison.Ordinal))
        .Where(line => values.All(value => line.Contains($"\"{value}\"", StringComparison.Ordinal)))
        .Select(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture))
        .Aggregate((sum, value) => sum + value);

    public JsonNode JsonOf(string peer) =>
        Json["circuits"]!.AsArray().Single(circuit => (string?)circuit!["peer"] == peer)!;

    public string Cell(string peer, string heading) =>
        Table.Single(row => row.StartsWith($"{peer} ", StringComparison.Ordinal))
            [Table[1].IndexOf(heading, StringComparison.Ordinal)..].Split("  ")[0];
}
