using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace CretoAkka.EndToEnd.Tests.Samples;

/// <summary>A built sample, as a user starts it.</summary>
internal sealed class SampleProcess : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();

    private SampleProcess(ProcessStartInfo start)
    {
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Keep(line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(line.Data);
        CtrlC.Allow();
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>All that it has said, standard error too.</summary>
    public IReadOnlyCollection<string> Output => _output;

    /// <summary>Starts a sample by its name, or a variant of one by the full path of its assembly.</summary>
    public static SampleProcess Start(string sample, params string[] arguments) =>
        Start(sample, environment: [], arguments);

    public static SampleProcess Start(string sample, Dictionary<string, string> environment, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet")
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // A host watches every folder below this one, which takes seconds in a crowded temporary folder.
            WorkingDirectory = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "samples")).FullName,
        };
        start.ArgumentList.Add(Path.IsPathRooted(sample) ? sample : BuildOutput.Of($"samples/{sample}"));
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        return new SampleProcess(start);
    }

    public bool HasSaid(string what) => _output.Any(line => line.Contains(what, StringComparison.Ordinal));

    public Task SaysAsync(string what) => ThatAsync(() => HasSaid(what), $"says '{what}'");

    public Task SaysOrEndsAsync(string what) =>
        ThatAsync(() => HasSaid(what) || _process.HasExited, $"says '{what}' or ends");

    /// <summary>Waits until a bare node has delivered so many messages to a peer whose circuit is closed.</summary>
    public Task DeliversAsync(string peer, int messages) => ThatAsync(
        () => _output.Any(line => line.Split(' ') is [var to, "Closed:", var number, "delivered,", ..]
            && to == peer && int.Parse(number, CultureInfo.InvariantCulture) >= messages),
        $"delivers {messages} messages to {peer}");

    public async Task ThatAsync(Func<bool> condition, string what)
    {
        var started = Stopwatch.GetTimestamp();
        await Await.ThatAsync(
            () => condition() || _process.HasExited || Stopwatch.GetElapsedTime(started) > Limit, what, 2 * Limit);
        Assert.True(condition(), $"It never {what}:\n{string.Join('\n', _output)}");
    }

    public async Task<int> ExitAsync()
    {
        using var limit = new CancellationTokenSource(Limit);
        await _process.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    /// <summary>Ctrl-C.</summary>
    public void Interrupt() => Assert.Equal(0, Kill(_process.Id, 2));

    /// <summary>Sends a signal, as the command kill does.</summary>
    public void Signal(int number) => Assert.Equal(0, Kill(_process.Id, number));

    /// <summary>Stops it in the middle of whatever it does: it hangs, and its connections stay open.</summary>
    public void Freeze() => Assert.Equal(0, Kill(_process.Id, 19));

    /// <summary>Lets a frozen one go on.</summary>
    public void Resume() => Assert.Equal(0, Kill(_process.Id, 18));

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void Keep(string? line)
    {
        if (line is not null)
            _output.Enqueue(line);
    }

    [DllImport("libc", EntryPoint = "kill", ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int process, int signal);
}
