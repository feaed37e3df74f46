using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Xml.Linq;

namespace CretoAkka.Mutation;

/// <summary>Keeps one <see cref="TestHost"/> running for each project, and runs one test at a time.</summary>
internal sealed class HostPool(Workspace workspace) : IDisposable
{
    private static readonly XElement[] Variables =
        [.. XDocument.Load("tests/tests.runsettings").Descendants("EnvironmentVariables").Elements()];

    private readonly Dictionary<string, (Process Process, string[] Tests)> _hosts = new(StringComparer.Ordinal);

    /// <summary>Why the last test has not passed.</summary>
    public string LastFailure { get; private set; } = "";

    /// <summary>Handles some items on all processors, with a pool for each.</summary>
    public static Task ForEachAsync<T>(Workspace workspace, IEnumerable<T> items, Func<HostPool, T, Task> handle)
    {
        var queue = new ConcurrentQueue<T>(items);
        return Task.WhenAll(Enumerable.Range(0, Environment.ProcessorCount).Select(async _ =>
        {
            using var pool = new HostPool(workspace);
            while (queue.TryDequeue(out var item))
                await handle(pool, item);
        }));
    }

    public async Task<string[]> ListAsync(string project) => (await GetAsync(project)).Tests;

    /// <summary>Runs a test with a mutant, or without one to measure its coverage. Null if it does not pass.</summary>
    public async Task<Test?> RunAsync(string project, string test, Mutant? mutant, TimeSpan limit)
    {
        var host = (await GetAsync(project)).Process;
        try
        {
            await host.StandardInput.WriteLineAsync($"{test}\t{mutant?.Key}");
            if ((await host.StandardOutput.ReadLineAsync().WaitAsync(limit))?.Split('\t')
                is [var hasPassed, var detail, .. var keys])
            {
                LastFailure = detail;
                if (!bool.Parse(hasPassed))
                    return null;
                var duration = TimeSpan.FromSeconds(double.Parse(detail, CultureInfo.InvariantCulture));
                return new(project, test, duration, keys.ToHashSet(StringComparer.Ordinal));
            }
        }
        catch (Exception e) when (e is TimeoutException or IOException)
        {
            // The host is stopped below.
        }
        LastFailure = "It hangs, or has ended its process.";
        Stop(project);
        return null;
    }

    public void Stop(string project)
    {
        if (!_hosts.Remove(project, out var host))
            return;
        host.Process.Kill(entireProcessTree: true);
        host.Process.WaitForExit();
        host.Process.Dispose();
    }

    /// <summary>Stops all hosts. The next test starts a new one.</summary>
    public void Dispose() => _hosts.Keys.ToList().ForEach(Stop);

    private async Task<(Process Process, string[] Tests)> GetAsync(string project)
    {
        if (_hosts.TryGetValue(project, out var host))
            return host;
        var process = Process.Start(StartInfo(project))!;
        process.BeginErrorReadLine(); // Discards the stack of a mutant that crashes.
        var tests = await process.StandardOutput.ReadLineAsync()
            ?? throw new ToolException($"The tests of {project} do not start.");
        return _hosts[project] = (process, tests.Split('\t'));
    }

    private ProcessStartInfo StartInfo(string project)
    {
        string[] arguments =
        [
            "exec", "--depsfile", $"{project}.deps.json", "--runtimeconfig", $"{project}.runtimeconfig.json",
            Path.GetFileName(typeof(TestHost).Assembly.Location), TestHost.Command, project, .. workspace.Libraries,
        ];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = workspace.FolderOf(project),
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // A mutant may allocate without end. The number is hexadecimal.
            Environment = { ["DOTNET_GCHeapHardLimit"] = "100000000", ["TMPDIR"] = workspace.Scratch },
        };
        foreach (var variable in Variables)
            start.Environment[variable.Name.LocalName] = variable.Value;
        if (OperatingSystem.IsLinux())
            start.KillOnParentExit = true;
        return start;
    }
}
