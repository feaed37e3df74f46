using System.Globalization;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Processes;

namespace CretoAkka.Node.Tests.Process;

/// <summary>Four replicas, each a process with a disk, as <c>cluster init</c> lays them out.</summary>
internal sealed class ReplicaGroupProcesses : IAsyncDisposable
{
    private const int Size = 4;

    // The chosen ports stay free until the processes bind them. Each group searches a different range, so that two
    // groups do not choose the same ports.
    private const int PortsApart = 100;
    private static int _groups;

    private readonly TemporaryDirectory _directory = new();
    private readonly Dictionary<string, ChildProcess> _processes = [];
    private readonly int _firstHttp;

    public ReplicaGroupProcesses()
    {
        using var free = HttpPorts.TakeFree(2 * Size, from: 27_000 + (PortsApart * Interlocked.Increment(ref _groups)));
        _firstHttp = free.First + Size;
        var files = new ClusterFiles(Size, free.First, _firstHttp);
        files.Write(_directory.Path);
        Names = files.Names;
    }

    public IReadOnlyList<string> Names { get; }

    /// <summary>Enables Akka.Cluster alongside the sessions. Call before starting the replicas.</summary>
    public void UseCluster()
    {
        foreach (var name in Names)
            File.AppendAllText(ConfigOf(name), "replica.cluster = on\n");
    }

    /// <summary>Sets the view timeout. Call before starting the replicas.</summary>
    public void UseViewTimeout(string time)
    {
        foreach (var name in Names)
            File.AppendAllText(ConfigOf(name), $"replica.view-timeout = {time}\n");
    }

    public ChildProcess this[string name] => _processes[name];

    public string KeysDirectory => _directory["keys"];

    public string FileOf(string name) => _directory[$"data/{name}/votes.db"];

    public string ConfigOf(string name) => _directory[$"{name}.conf"];

    public Uri UrlOf(string name) => new(string.Create(
        CultureInfo.InvariantCulture, $"http://127.0.0.1:{_firstHttp + Names.ToList().IndexOf(name)}"));

    /// <summary>Starts all replicas, with today's tool unless the assembly of another is given.</summary>
    public async Task StartAsync(string? tool = null)
    {
        foreach (var name in Names)
        {
            string[] arguments = ["replica", "--config", ConfigOf(name)];
            _processes[name] = tool is null ? CretoTool.Start(arguments) : new("dotnet", [tool, .. arguments]);
        }
        foreach (var name in Names)
            Assert.Equal(UrlOf(name), await this[name].UrlAsync());
    }

    /// <summary>Restarts a replica whose process has exited.</summary>
    public async Task RestartAsync(string name)
    {
        await _processes[name].DisposeAsync();
        _processes[name] = CretoTool.Start("replica", "--config", ConfigOf(name));
        Assert.True(UrlOf(name) == await this[name].UrlAsync(), this[name].AllOutput);
    }

    /// <summary>Gives a replica a new key pair, which each process reads at its next start.</summary>
    public async Task ReplaceKeyAsync(string name)
    {
        await using var keys = CretoTool.Start("keys", "--out", _directory["new"]);
        Assert.True(await keys.ExitAsync() == 0, keys.AllOutput);
        foreach (var file in new[] { $"{name}.key", $"{name}.pub" })
            File.Move(_directory[$"new/{file}"], Path.Combine(KeysDirectory, file), overwrite: true);
    }

    /// <summary>Starts clients that send load to all replicas and check the replies.</summary>
    public ChildProcess Load(string duration) => CretoTool.Start(
        ["load", .. Names.SelectMany(name => new[] { "--url", $"{UrlOf(name)}" }), "--keys", KeysDirectory,
            "--duration", duration, "--check"]);

    /// <summary>The output of all processes, for failure messages.</summary>
    public string AllOutput => string.Join('\n', _processes.Select(pair => $"--- {pair.Key}\n{pair.Value.AllOutput}"));

    /// <summary>Reports the status of each replica, for failure messages.</summary>
    public async Task<string> StateAsync(HttpClient http)
    {
        var states = await Task.WhenAll(Names.Select(async name =>
        {
            try
            {
                return await http.GetStringAsync(new Uri(UrlOf(name), "/replica")) + "\n"
                    + await http.GetStringAsync(new Uri(UrlOf(name), "/api/circuits"));
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                return $"{name}: {e.Message}";
            }
        }));
        return $"{AllOutput}\n{string.Join('\n', states)}";
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.Values)
            await process.DisposeAsync();
        _directory.Dispose();
    }
}
