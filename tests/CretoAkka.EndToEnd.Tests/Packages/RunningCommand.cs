using System.Collections.Concurrent;
using System.Diagnostics;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>A command that runs until the test ends.</summary>
internal sealed class RunningCommand : IAsyncDisposable
{
    private readonly Process _process;
    private readonly ConcurrentQueue<string> _said = [];

    private RunningCommand(ProcessStartInfo start)
    {
        start.RedirectStandardInput = true; // Some programs end with their input.
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _said.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _said.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public IReadOnlyCollection<string> Output => _said;

    /// <summary>Starts the .NET command line.</summary>
    public static RunningCommand DotNet(string folder, params string[] arguments) =>
        new(Command.Begin(Command.DotNet, folder, arguments));

    /// <summary>Waits for a line with this text, after skipping some lines.</summary>
    public Task SaysAsync(string what, int skip = 0) =>
        SaysAsync(what, line => line.Contains(what, StringComparison.Ordinal), skip);

    /// <summary>Waits for a line that matches, after skipping some lines.</summary>
    public async Task SaysAsync(string what, Func<string, bool> matches, int skip = 0)
    {
        bool HasSaid() => _said.Skip(skip).Any(matches);
        await Await.ThatAsync(() => HasSaid() || _process.HasExited, $"it said '{what}'", Command.Limit);
        if (!HasSaid())
            await _process.WaitForExitAsync().WaitAsync(Command.Limit); // This also waits for its last lines.
        Assert.True(HasSaid(), $"It ended without '{what}':\n{string.Join('\n', _said)}");
    }

    public Task TypeAsync(string line) => _process.StandardInput.WriteLineAsync(line);

    // The command line starts the program as a process of its own.
    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Command.Limit);
        return _process.ExitCode;
    }

    public void Kill() => _process.Kill(entireProcessTree: true);

    public async ValueTask DisposeAsync()
    {
        Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
