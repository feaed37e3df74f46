using System.Globalization;
using System.Net.Http.Headers;
using System.Net.NetworkInformation;
using System.Text.Json;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The demo as its user starts it: four replicas in a process of their own.</summary>
internal sealed class Demo : IAsyncDisposable
{
    private readonly ChildProcess _process;
    private readonly HttpClient _http = new() { Timeout = Await.Limit };

    private readonly string _file;

    private Demo(ChildProcess process, Uri url, string file) => (_process, Url, _file) = (process, url, file);

    /// <summary>Where node-1 serves HTTP.</summary>
    public Uri Url { get; }

    /// <summary>The URL of node-1's dashboard.</summary>
    public Uri Page => new(Url, "/circuits");

    /// <summary>The link that the demo prints with the token in it.</summary>
    public Uri Link =>
        new(_process.Output.Single(line => line.StartsWith("control:", StringComparison.Ordinal))[9..].Trim());

    public string Token => Link.Fragment["#token=".Length..];

    /// <summary>
    /// Returns the first of some free ports. Another test's demo could take the default ports while this demo restarts.
    /// </summary>
    public static int UnusualPort(int count = 4)
    {
        var taken = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
            .Select(listener => listener.Port).ToHashSet();
        return Enumerable.Range(14_080, 1000).First(first => !taken.Overlaps(Enumerable.Range(first, count)));
    }

    /// <summary>Starts the demo. Circuits stay open long enough to be observed on a slow machine.</summary>
    public static async Task<Demo> StartAsync(bool control, int? port = null)
    {
        var file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.conf");
        await File.WriteAllTextAsync(file, "creto.circuit-breaker.timeout = 10s");
        string[] where = port is { } first ? ["--http-port", first.ToString(CultureInfo.InvariantCulture)] : [];
        string[] what = control ? ["--control"] : [];
        var process = CretoTool.Start(
            ["--plain", "--tour", "none", "--duration", "infinite", "--config", file, .. where, .. what]);
        var url = await process.UrlAsync();
        await process.SaysAsync("ends:");
        return new Demo(process, url, file);
    }

    /// <summary>Injects a fault through the panel's endpoint.</summary>
    public async Task FaultAsync(string node, string act)
    {
        using var answer = await PostAsync($"/api/circuit-panel/{node}/{act}", Token);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Writes a value through a node, again and again until the group has committed it.</summary>
    public async Task CommitAsync(int node)
    {
        var url = new UriBuilder(Url) { Port = Url.Port + node - 1, Path = "/kv/a" }.Uri;
        for (var isCommitted = false; !isCommitted;)
        {
            using var value = new StringContent("1");
            using var answer = await _http.PutAsync(url, value);
            isCommitted = answer.IsSuccessStatusCode;
        }
    }

    public async Task<HttpResponseMessage> PostAsync(string path, string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(Url, path));
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return await _http.SendAsync(request);
    }

    /// <summary>Waits until node-1's API reports this state for its circuit to a peer.</summary>
    public Task StateAsync(string peer, string state) => Await.ThatAsync(
        () => JsonElement.Parse(_http.GetStringAsync(new Uri(Url, "/api/circuits")).Result)
            .GetProperty("circuits").EnumerateArray()
            .Any(one => one.GetProperty("peer").GetString() == peer && one.GetProperty("state").GetString() == state),
        $"the circuit to {peer} is {state}");

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        File.Delete(_file);
        return _process.DisposeAsync();
    }
}
