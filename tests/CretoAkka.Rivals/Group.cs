using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace CretoAkka.Rivals;

/// <summary>The two processes of one row: one for the leader, and one for all followers.</summary>
internal sealed class Group(string row, int followers) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("creto-rivals-");
    private Process? _leader;
    private Process? _followers;

    /// <summary>How long both processes had compiled at the end of the latest run.</summary>
    public TimeSpan CompileTime { get; private set; }

    public async Task StartAsync()
    {
        var cluster = new Cluster(row, FreePorts(followers + 1), _folder.FullName);
        cluster.CreateCredentials();
        await ReadAsync(_followers = Start(new(cluster, IsLeader: false)));
        await ReadAsync(_leader = Start(new(cluster, IsLeader: true)));
    }

    /// <summary>Runs rounds, and checks that each follower has got exactly their entries.</summary>
    public async Task<Report> TimeAsync(Load load, TimeSpan length)
    {
        var run = new Run(load, length);
        var (sent, received) = (await AskAsync(_leader!, run), await AskAsync(_followers!, run));
        if (received.Entries.Length != followers || received.Entries.Any(got => got != sent.Entries[0]))
            throw new InvalidDataException($"{row} has sent {sent.Entries[0]}, but a follower has got other entries.");
        CompileTime = sent.CompileTime + received.CompileTime;
        return sent;
    }

    public void Dispose()
    {
        foreach (var process in new[] { _leader, _followers }.OfType<Process>())
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
        _folder.Delete(recursive: true);
    }

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        int[] ports = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(listener => listener.Dispose());
        return ports;
    }

    private static Process Start(Role role)
    {
        string[] arguments = [typeof(Group).Assembly.Location, Worker.Command, JsonSerializer.Serialize(role)];
        return Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
    }

    private async Task<Report> AskAsync(Process process, Run run)
    {
        await process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(run));
        return JsonSerializer.Deserialize<Report>(await ReadAsync(process))!;
    }

    private async Task<string> ReadAsync(Process process) =>
        await process.StandardOutput.ReadLineAsync() ?? throw new IOException($"A process of {row} has ended.");
}
