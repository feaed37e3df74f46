using System.Collections.Concurrent;
using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace CretoAkka.Http.Tests;

public sealed class CheckTraceTests : HttpTest
{
    [Fact]
    public async Task Requests_are_traced_and_health_checks_are_not()
    {
        var exporter = new UrlExporter();
        using var tracing = Sdk.CreateTracerProviderBuilder()
            .AddSource("System.Net.Http")
            .AddProcessor(new SimpleActivityExportProcessor(exporter))
            .Build();
        using var client = Client(new() { HealthCheckPath = "/health" });

        await client.GetAsync("/status/200");
        await CheckAsync(times: 3);
        await client.GetAsync("/status/204");

        Assert.Equal(3, Server.Count("/health"));
        Assert.Equal(
            ["/status/200", "/status/204"],
            exporter.Urls.Where(Server.Address.IsBaseOf).Select(url => url.AbsolutePath));
    }

    private sealed class UrlExporter : BaseExporter<Activity>
    {
        public ConcurrentQueue<Uri> Urls { get; } = [];

        public override ExportResult Export(in Batch<Activity> batch)
        {
            foreach (var activity in batch)
            {
                if (activity.GetTagItem("url.full") is string url)
                    Urls.Enqueue(new(url));
            }
            return ExportResult.Success;
        }
    }
}
