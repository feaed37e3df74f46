using System.Net;
using System.Text.Json;

namespace CretoAkka.Node.Tests.Process;

/// <summary>The whole demo in its own process, with HTTP clients.</summary>
[Collection("process")]
public sealed class DemoTests : IDisposable
{
    // On a busy machine, compiling the code of the first handshake can take longer than the demo's limits of 2 s.
    // The tour runs without other tests beside it, and keeps those limits.
    private const string SlowStart = """
        akka.remote.dot-netty.tcp.connection-timeout = 30s
        creto.quorum.local-isolation-window = 30s
        creto.circuit-breaker { request-timeout = 30s, adaptive-timeout { base-timeout = 30s, max-timeout = 30s } }
        """;

    private readonly HttpClient _http = new() { Timeout = Await.Limit };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task A_value_that_is_written_through_one_replica_is_read_through_each()
    {
        using var directory = new TemporaryDirectory();
        var file = directory["slow-start.conf"];
        await File.WriteAllTextAsync(file, SlowStart);
        await using var node = CretoTool.Start("--tour", "none", "--duration", "infinite", "--config", file);
        var urls = Urls(await node.UrlAsync());

        await RetryAsync(() => _http.PutAsync(new Uri(urls[0], "/kv/a"), new StringContent("1")));

        foreach (var url in urls)
            Assert.Equal("1", await RetryAsync(() => _http.GetAsync(new Uri(url, "/kv/a"))));
    }

    [Fact]
    [Trait("Category", "Release")]
    public async Task Without_faults_no_circuit_opens_and_nothing_is_logged()
    {
        using var directory = new TemporaryDirectory();
        var file = directory["slow-start.conf"];
        await File.WriteAllTextAsync(file, SlowStart);
        // No need for --plain: the output is a pipe, not a terminal.
        await using var node = CretoTool.Start("--tour", "none", "--duration", "5s", "--config", file);

        Assert.True(await node.ExitAsync() == 0, node.AllOutput);

        Assert.True(node.Error.All(Pauses.IsWarning), node.AllOutput);
        Assert.Equal(0, Number(node, "opened"));
        Assert.Equal(0, Number(node, "recovered"));
        Assert.True(Number(node, "committed") > 0, node.AllOutput);
        Assert.True(Number(node, "reads") > 0, node.AllOutput);
        Assert.Contains(node.Output, line => line.Contains("s  the run is over", StringComparison.Ordinal));
        Assert.DoesNotContain('\u001b', node.AllOutput);
        Assert.Equal("ok", node.Summary.GetProperty("result").GetString());
    }

    [SignalFact]
    [Trait("Category", "Long")]
    public async Task The_tour_opens_and_closes_every_observers_circuits_and_quarantines_a_liar_while_users_go_on()
    {
        await using var node = CretoTool.Start("--plain", "--duration", "infinite");
        var urls = Urls(await node.UrlAsync());
        await node.SaysAsync("all replicas are healthy");
        await WriteAndReadAsync(urls, "healthy");
        await node.SaysAsync("node-4 hangs:");
        await WriteAndReadAsync(urls.Take(3), "hung");
        await ScrapeAsync(urls);
        await node.SaysAsync("node-4 is killed");
        await WriteAndReadAsync(urls.Take(3), "killed");
        await ScrapeAsync(urls);
        await node.SaysAsync("node-4 lies");
        await WriteAndReadAsync(urls.Take(3), "quarantined");
        await ScrapeAsync(urls);
        await node.SaysAsync("node-1 reaches node-4 via node-");
        await WriteAndReadAsync(urls, "detoured");
        await node.SaysAsync("the detour has ended");
        await node.SaysAsync("the primary node-");
        await node.SaysAsync("writes resume after ");
        await node.SaysAsync("the tour is over; all replicas are healthy");
        await WriteAndReadAsync(urls, "over");
        node.Interrupt();

        Assert.True(await node.ExitAsync() == 0, node.AllOutput);

        var healthy = node.Output.TakeWhile(line => !line.Contains("node-4 hangs:", StringComparison.Ordinal));
        Assert.DoesNotContain(healthy, line => line.Contains("opened because of", StringComparison.Ordinal));
        // If the restarted node-4 connects slowly, it is still on a detour when it lies, and its relays refuse it.
        var warnings = node.Error
            .Where(line => !Pauses.IsWarning(line) && !line.EndsWith(
                "from node-4 are dropped: that member is proven faulty", StringComparison.Ordinal))
            .ToList();
        Assert.NotEmpty(warnings);
        Assert.All(
            warnings,
            line => Assert.Matches("The direct link to node-|seems to have failed|quorum|No other member", line));
        Assert.True(Number(node, "opened") >= 6, node.AllOutput);
        Assert.True(Number(node, "recovered") >= 6, node.AllOutput);
        Assert.True(Number(node, "quarantined") == 3, node.AllOutput);
        Assert.True(Number(node, "trickled") > 0, node.AllOutput);
        Assert.Equal(5, node.Output.Count(line => line.Contains("others noticed it after", StringComparison.Ordinal)));
        Assert.Contains($"{Number(node, "committed")} writes were acknowledged, and 0 were lost.", node.Output);
        Assert.Equal(0, Number(node, "lost"));
        Assert.Equal(0, Number(node, "divergent"));
        Assert.StartsWith("http://127.0.0.1:", node.Output.First(), StringComparison.Ordinal);
    }

    [SignalFact]
    [Trait("Category", "Release")]
    public async Task Ctrl_C_ends_with_the_summary()
    {
        await using var node = CretoTool.Start("--plain", "--tour", "none", "--duration", "infinite");
        var url = await node.UrlAsync();
        await PutAsync(url, "a", "1");

        node.Interrupt();

        Assert.True(await node.ExitAsync() == 0, node.AllOutput);
        Assert.Equal("ok", node.Summary.GetProperty("result").GetString());
    }

    [Fact]
    [Trait("Category", "Release")]
    public async Task Http_says_what_it_cannot_do()
    {
        await using var node = CretoTool.Start("--plain", "--tour", "none", "--duration", "infinite");
        var url = await node.UrlAsync();

        var absent = await _http.GetAsync(new Uri(url, "/kv/nowhere"));
        var large = await _http.PutAsync(new Uri(url, "/kv/a"), new ByteArrayContent(new byte[8 * 1024 + 1]));
        var largest = await _http.PutAsync(new Uri(url, "/kv/a"), new ByteArrayContent(new byte[8 * 1024]));
        var circuits = JsonElement.Parse(await _http.GetStringAsync(new Uri(url, "/api/circuits")));

        Assert.Equal(HttpStatusCode.NotFound, absent.StatusCode);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, large.StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, largest.StatusCode);
        Assert.Equal("live\n", await _http.GetStringAsync(new Uri(url, "/health/live")));
        Assert.Equal("ready\n", await _http.GetStringAsync(new Uri(url, "/health/ready")));
        Assert.Equal(
            ["node-2", "node-3", "node-4"],
            circuits.GetProperty("circuits").EnumerateArray().Select(one => one.GetProperty("peer").GetString()));
    }

    private static Uri[] Urls(Uri first) =>
        [.. Enumerable.Range(0, 4).Select(index => new Uri($"http://127.0.0.1:{first.Port + index}"))];

    // On a busy machine, a replica may give up on a request before the group has answered.
    private static async Task<string> RetryAsync(Func<Task<HttpResponseMessage>> request)
    {
        var body = "";
        await Await.ThatAsync(
            async () =>
            {
                using var response = await request();
                body = await response.Content.ReadAsStringAsync();
                return response.StatusCode < HttpStatusCode.InternalServerError;
            },
            "the replica answers",
            Await.Limit);
        return body;
    }

    private async Task WriteAndReadAsync(IEnumerable<Uri> urls, string value)
    {
        foreach (var url in urls)
        {
            await PutAsync(url, $"user-{url.Port}", value);
            Assert.Equal(value, await _http.GetStringAsync(new Uri(url, $"/kv/user-{url.Port}")));
        }
    }

    private async Task PutAsync(Uri url, string key, string value)
    {
        using var answer = await _http.PutAsync(new Uri(url, $"/kv/{key}"), new StringContent(value));
        Assert.Equal(HttpStatusCode.NoContent, answer.StatusCode);
    }

    private async Task ScrapeAsync(IEnumerable<Uri> urls)
    {
        foreach (var url in urls)
        {
            var text = await _http.GetStringAsync(new Uri(url, "/metrics"));
            Assert.Contains("circuit_breaker_trips_total{peer_id=\"node-", text, StringComparison.Ordinal);
        }
    }

    private static long Number(ChildProcess node, string name) => node.Summary.GetProperty(name).GetInt64();
}
