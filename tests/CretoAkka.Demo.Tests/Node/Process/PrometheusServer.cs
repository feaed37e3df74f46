using System.Globalization;
using System.Net;
using System.Text.Json;
using CretoAkka.Replicas.Http;

namespace CretoAkka.Node.Tests.Process;

/// <summary>A test that needs a Prometheus server (Debian package <c>prometheus</c>).</summary>
/// <remarks>Skipped if Prometheus is missing, unless CI=true.</remarks>
internal sealed class PrometheusFactAttribute : FactAttribute
{
    public PrometheusFactAttribute()
    {
        if (Promtool.OnPath("prometheus") is null && Environment.GetEnvironmentVariable("CI") != "true")
            Skip = "prometheus is not on PATH (Debian: apt-get install prometheus).";
    }
}

/// <summary>A Prometheus server with the documented configuration and rules. Only the scraped ports differ.</summary>
internal sealed class PrometheusServer : IAsyncDisposable
{
    private const int FirstOfDocuments = HttpPorts.DefaultFirst;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("prometheus-");
    private readonly HttpClient _http = new() { Timeout = Await.Limit };
    private readonly ChildProcess _process;

    /// <summary>Starts a server that scrapes four nodes on consecutive ports.</summary>
    /// <param name="firstPort">The port of the first node.</param>
    /// <param name="moreJobs">Further entries of <c>scrape_configs</c>.</param>
    public PrometheusServer(int firstPort, string moreJobs = "")
    {
        int port;
        using (var free = HttpPorts.TakeFree(1, from: 29_090))
            port = free.First;
        Url = new Uri(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}"));
        File.WriteAllText(PathOf("prometheus.yml"), Configuration(firstPort) + moreJobs);
        File.Copy(Of("rules.yml"), PathOf("rules.yml"));
        _process = new(
            Promtool.OnPath("prometheus") ?? throw new FileNotFoundException("prometheus is not on PATH."),
            [
                "--config.file", PathOf("prometheus.yml"), "--storage.tsdb.path", PathOf("data"),
                "--web.listen-address", Url.Authority, "--log.level", "error",
            ]);
    }

    private Uri Url { get; }

    /// <summary>Returns the path of a file in docs/monitoring.</summary>
    public static string Of(string file) => WorkingCopy.PathOf($"docs/monitoring/{file}");

    public Task ReadyAsync() => _process.ThatAsync(() => IsReadyAsync().Result, "gets ready");

    /// <summary>Counts the series that a query returns now.</summary>
    public async Task<int> CountAsync(string query) => (await SeriesAsync(query)).Length;

    /// <summary>Returns the labels of each series that a query returns now.</summary>
    public async Task<Dictionary<string, string>[]> SeriesAsync(string query)
    {
        var answer = await _http.GetStringAsync(new Uri(Url, "/api/v1/query?query=" + Uri.EscapeDataString(query)));
        using var json = JsonDocument.Parse(answer);
        var result = json.RootElement.GetProperty("data").GetProperty("result").EnumerateArray();
        return [.. result.Select(series => series.GetProperty("metric").Deserialize<Dictionary<string, string>>()!)];
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private static string Configuration(int firstPort)
    {
        var text = File.ReadAllText(Of("prometheus.yml"));
        for (var i = 3; i >= 0; i--)
        {
            var written = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{FirstOfDocuments + i}\n");
            Assert.Contains(written, text, StringComparison.Ordinal);
            text = text.Replace(written, string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{firstPort + i}\n"),
                StringComparison.Ordinal);
        }
        return text;
    }

    private async Task<bool> IsReadyAsync()
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(Url, "/-/ready"));
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false; // The server is not listening yet.
        }
    }

    private string PathOf(string file) => Path.Combine(_folder.FullName, file);
}
