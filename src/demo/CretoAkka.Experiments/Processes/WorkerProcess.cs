using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.Json;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Processes;

/// <summary>A child process that runs this executable as a worker of an experiment. Not thread-safe.</summary>
internal sealed class WorkerProcess : IAsyncDisposable
{
    /// <summary>The command by which an experiment starts its own processes.</summary>
    public const string Command = "experiment-worker";

    // The assembly that implements the command. It is in the same directory as this assembly.
    private const string Tool = "CretoAkka.Node";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(3);

    private readonly Process _process;
    private readonly WorkerSpec _spec;

    private WorkerProcess(WorkerSpec spec)
    {
        _spec = spec;
        _process = Process.Start(StartInfo(spec))
            ?? throw new ExperimentException("A process of the experiment does not start.");
    }

    public PeerAddress Address { get; private set; } = new("", 0);

    /// <summary>Starts a worker and waits until it is reachable.</summary>
    public static async Task<WorkerProcess> StartAsync(WorkerSpec spec, CancellationToken cancellation)
    {
        var worker = new WorkerProcess(spec);
        try
        {
            var ready = await worker.AnswerAsync<WorkerReady>(cancellation);
            worker.Address = new PeerAddress(spec.Name, spec.PublicPort ?? ready.Port);
            return worker;
        }
        catch
        {
            await worker.DisposeAsync();
            throw;
        }
    }

    /// <summary>Begins the traffic.</summary>
    public Task GoAsync(CancellationToken cancellation) => AskAsync<WorkerReady>("go", cancellation);

    /// <summary>Samples the sender's state after a forced garbage collection.</summary>
    public Task<SenderSample> SampleAsync(CancellationToken cancellation) =>
        AskAsync<SenderSample>("sample", cancellation);

    /// <summary>Ends the traffic.</summary>
    public Task<SenderReport> StopAsync(CancellationToken cancellation) => AskAsync<SenderReport>("stop", cancellation);

    /// <summary>Sends a command whose only reply is an acknowledgement.</summary>
    public Task OrderAsync(string line, CancellationToken cancellation) => AskAsync<WorkerReady>(line, cancellation);

    /// <summary>Stops a replica's request stream and returns its report.</summary>
    public Task<ReplicaReport> StopReplicaAsync(CancellationToken cancellation) =>
        AskAsync<ReplicaReport>("stop", cancellation);

    /// <summary>The view that a replica is in or has moved to.</summary>
    public async Task<long> ViewAsync(CancellationToken cancellation) =>
        (await AskAsync<ViewReport>("view", cancellation)).View;

    /// <summary>Returns the messages that a receiver handled, or the requests that a replica executed.</summary>
    public async Task<IReadOnlyList<Arrival>> ArrivalsAsync(CancellationToken cancellation)
    {
        var file = Path.GetTempFileName();
        try
        {
            var report = await AskAsync<ReceiverReport>($"write {file}", cancellation);
            return ArrivalLog.Read(file, report.Arrivals);
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Suspends the process.</summary>
    public void Hang() => ProcessSignals.Stop(_process);

    public void Resume() => ProcessSignals.Continue(_process);

    /// <summary>Kills the process without a graceful shutdown.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Closes the process's input, and kills the process if it does not exit in time.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.StandardInput.Close();
            using var limit = new CancellationTokenSource(Farewell);
            try
            {
                await _process.WaitForExitAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                await KillAsync();
            }
        }
        _process.Dispose();
    }

    /// <summary>Writes a line to the process, and reads its answer.</summary>
    public async Task<T> AskAsync<T>(string line, CancellationToken cancellation)
    {
        await _process.StandardInput.WriteLineAsync(line.AsMemory(), cancellation);
        await _process.StandardInput.FlushAsync(cancellation);
        return await AnswerAsync<T>(cancellation);
    }

    private async Task<T> AnswerAsync<T>(CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Patience);
        try
        {
            if (await _process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
                return JsonSerializer.Deserialize<T>(line)!;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new ExperimentException($"The process {_spec.Name} of the experiment does not answer.");
        }
        throw new ExperimentException($"The process {_spec.Name} of the experiment ended unexpectedly.");
    }

    // Reuse this process's path only if it is the tool's executable. Otherwise run the tool's DLL with dotnet.
    private static ProcessStartInfo StartInfo(WorkerSpec spec)
    {
        var self = Environment.ProcessPath;
        var byDotnet = self is null
            || !Path.GetFileNameWithoutExtension(self).Equals(Tool, StringComparison.Ordinal);
        var start = new ProcessStartInfo(byDotnet ? "dotnet" : self!)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        if (OperatingSystem.IsLinux())
            start.KillOnParentExit = true; // A suspended worker would never see the end of its input.
        if (byDotnet)
            start.ArgumentList.Add(Path.Combine(AppContext.BaseDirectory, $"{Tool}.dll"));
        start.ArgumentList.Add(Command);
        start.ArgumentList.Add(spec.ToText());
        return start;
    }
}

/// <summary>Suspends and resumes processes on systems that have POSIX signals.</summary>
internal static class ProcessSignals
{
    /// <summary>The error message for systems without signals.</summary>
    public const string Unsupported = "experiments need signals to stop processes, which this system lacks.";

    [UnsupportedOSPlatformGuard("windows")]
    public static bool AreSupported => OperatingSystem.IsLinux() || OperatingSystem.IsMacOS();

    /// <summary>Suspends a process. Its sockets stay open.</summary>
    // PosixSignal has no name for SIGSTOP.
    public static void Stop(Process process) => Send(process, (PosixSignal)(OperatingSystem.IsMacOS() ? 17 : 19));

    public static void Continue(Process process) =>
        Send(process, AreSupported ? PosixSignal.SIGCONT : throw new ExperimentException(Unsupported));

    private static void Send(Process process, PosixSignal signal)
    {
        if (!process.Signal(signal))
            throw new ExperimentException("The experiment cannot stop or continue a process, because it has ended.");
    }
}
