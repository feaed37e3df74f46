using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace CretoAkka.TestSupport;

/// <summary>Runs the tool <c>creto</c> as a child process.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private static readonly string Executable = BuildOutput.Of("CretoAkka.Node");

    private readonly System.Diagnostics.Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _error = new();

    private NodeProcess(ProcessStartInfo start)
    {
        _process = new System.Diagnostics.Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => AddLine(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => AddLine(_error, line.Data);
        CtrlC.Allow();
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public IReadOnlyCollection<string> Output => _output;

    public IReadOnlyCollection<string> Error => _error;

    /// <summary>The last line of standard output, as JSON.</summary>
    public JsonElement Summary => JsonDocument.Parse(_output.Last()).RootElement;

    public bool HasExited => _process.HasExited;

    /// <summary>All output of the process, for the message of a failed assertion.</summary>
    public string AllOutput => string.Join('\n', _output.Concat(_error));

    public static NodeProcess Start(params string[] arguments) => StartIn(Path.GetTempPath(), home: null, arguments);

    /// <summary>Starts the tool in a working directory, and optionally with another home directory.</summary>
    public static NodeProcess StartIn(string folder, string? home, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet")
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        start.ArgumentList.Add(Executable);
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        // The tool must ignore the user's settings for web servers and cultures.
        start.Environment["ASPNETCORE_URLS"] = "http://127.0.0.1:1";
        start.Environment["LANG"] = "de_DE.UTF-8";
        if (home is not null)
            start.Environment["HOME"] = start.Environment["USERPROFILE"] = start.Environment["APPDATA"] =
                start.Environment["LOCALAPPDATA"] = home;
        return new NodeProcess(start);
    }

    /// <summary>Starts the tool through a shell that closes its standard input.</summary>
    public static NodeProcess StartWithoutInput(params string[] arguments)
    {
        var start = new ProcessStartInfo("sh")
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetTempPath(),
        };
        string[] command = ["-c", "exec dotnet \"$@\" <&-", "sh"];
        foreach (var argument in (string[])[.. command, Executable, .. arguments])
            start.ArgumentList.Add(argument);
        return new NodeProcess(start);
    }

    public async Task WriteAsync(string input)
    {
        await _process.StandardInput.WriteAsync(input);
        _process.StandardInput.Close();
    }

    /// <summary>Waits for the first word of the output, which is the URL of the first node.</summary>
    public async Task<Uri> UrlAsync()
    {
        await Await.ThatAsync(() => !_output.IsEmpty || _process.HasExited, "the process says its URL", Limit);
        Assert.False(_output.IsEmpty, $"The process has ended: {AllOutput}");
        return new Uri(_output.First().Split(' ')[0]);
    }

    public Task SaysAsync(string what, TimeSpan? limit = null) => Await.ThatAsync(
        () => _output.Any(line => line.Contains(what, StringComparison.Ordinal)) || _process.HasExited,
        $"the process says '{what}'",
        limit ?? Limit);

    public async Task<int> ExitAsync()
    {
        using var limit = new CancellationTokenSource(Limit);
        await _process.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    /// <summary>Sends SIGINT, as Ctrl-C does.</summary>
    public void Interrupt() => Assert.Equal(0, Kill(_process.Id, 2));

    /// <summary>Sends SIGTERM.</summary>
    public void Terminate() => Assert.Equal(0, Kill(_process.Id, 15));

    /// <summary>Sends SIGSTOP. The process stops running, but its sockets stay open.</summary>
    public void Hang() => Assert.Equal(0, Kill(_process.Id, OperatingSystem.IsMacOS() ? 17 : 19));

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() => Assert.Equal(0, Kill(_process.Id, OperatingSystem.IsMacOS() ? 19 : 18));

    /// <summary>Sends SIGKILL, and waits until the process has ended.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"process {_process.Id}");

    private static void AddLine(ConcurrentQueue<string> lines, string? line)
    {
        if (line is not null)
            lines.Enqueue(line);
    }

    [DllImport("libc", EntryPoint = "kill", ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int process, int signal);
}
