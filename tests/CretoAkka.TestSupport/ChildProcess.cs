using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace CretoAkka.TestSupport;

/// <summary>A process that a test starts. Its output is recorded, and disposing kills it with its children.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private readonly System.Diagnostics.Process _process;
    private readonly ConcurrentQueue<string> _output = [];
    private readonly ConcurrentQueue<string> _error = [];
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Task _ended;

    public ChildProcess(string program, IEnumerable<string> arguments, Action<ProcessStartInfo>? configure = null)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows())
            start.KillOnParentExit = true;
        configure?.Invoke(start);
        _process = new() { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Record(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => Record(_error, line.Data);
        CtrlC.Allow();
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        _ended = _process.WaitForExitAsync();
    }

    /// <summary>The longest wait for a line or for the exit.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromMinutes(3);

    public IReadOnlyCollection<string> Output => _output;

    public IReadOnlyCollection<string> Error => _error;

    /// <summary>The lines of both streams, in the order of their arrival.</summary>
    public IReadOnlyCollection<string> Lines => _lines;

    /// <summary>Standard output and then standard error, as one text.</summary>
    public string AllOutput => string.Join('\n', _output.Concat(_error));

    /// <summary>Whether the process has ended, and all its output is recorded.</summary>
    public bool HasExited => _ended.IsCompleted;

    public bool HasSaid(string what, int skip = 0) =>
        _lines.Skip(skip).Any(line => line.Contains(what, StringComparison.Ordinal));

    /// <summary>Waits for a line with this text, after skipping some lines.</summary>
    public Task SaysAsync(string what, TimeSpan? limit = null, int skip = 0) =>
        ThatAsync(() => HasSaid(what, skip), $"says '{what}'", limit);

    /// <summary>Waits for a condition. Fails with the output if the process ends or the limit passes first.</summary>
    public async Task ThatAsync(Func<bool> condition, string what, TimeSpan? limit = null)
    {
        var started = Stopwatch.GetTimestamp();
        bool IsOver() => HasExited || Stopwatch.GetElapsedTime(started) > (limit ?? Limit);
        await Await.ThatAsync(() => condition() || IsOver(), what, TimeSpan.MaxValue);
        Assert.True(condition(), $"The process never {what}:\n{AllOutput}");
    }

    public Task TypeAsync(string line) => _process.StandardInput.WriteLineAsync(line);

    /// <summary>Writes the whole standard input, and closes it.</summary>
    public async Task WriteAsync(string input)
    {
        await _process.StandardInput.WriteAsync(input);
        _process.StandardInput.Close();
    }

    public async Task<int> ExitAsync()
    {
        await _ended.WaitAsync(Limit);
        return _process.ExitCode;
    }

    public void Signal(PosixSignal signal) => Assert.True(_process.Signal(signal), "The process has ended.");

    /// <summary>Sends SIGINT, as Ctrl-C does.</summary>
    public void Interrupt() => Signal(PosixSignal.SIGINT);

    /// <summary>Sends SIGTERM.</summary>
    public void Terminate() => Signal(PosixSignal.SIGTERM);

    /// <summary>Sends SIGSTOP. The process stops running, but its sockets stay open.</summary>
    public void Hang() => Signal((PosixSignal)(OperatingSystem.IsMacOS() ? 17 : 19));

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() =>
        Signal(OperatingSystem.IsWindows() ? throw new PlatformNotSupportedException() : PosixSignal.SIGCONT);

    /// <summary>Sends SIGKILL, and waits until the process has ended.</summary>
    public async Task KillAsync()
    {
        if (!HasExited)
            _process.Kill(entireProcessTree: true); // "dotnet run" starts the program as its own child.
        await _ended.WaitAsync(Limit);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private void Record(ConcurrentQueue<string> stream, string? line)
    {
        if (line is null)
            return;
        stream.Enqueue(line);
        _lines.Enqueue(line);
    }
}
