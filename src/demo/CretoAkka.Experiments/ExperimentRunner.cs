using CretoAkka.Experiments.Agreement;
using CretoAkka.Experiments.CutLinks;
using CretoAkka.Experiments.Faults;
using CretoAkka.Experiments.LongLinks;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Tables;
using CretoAkka.Experiments.Workers;
using CretoAkka.Replicas.Output;
using Spectre.Console;

namespace CretoAkka.Experiments;

/// <summary>Runs experiments, and provides the entry point of their worker processes.</summary>
/// <param name="terminal">The terminal for the progress bar, or null if there is none.</param>
internal sealed class ExperimentRunner(IAnsiConsole? terminal = null) : IExperimentCommands
{
    /// <inheritdoc/>
    public async Task<int> RunAsync(
        ExperimentOptions options, TextWriter output, TextWriter error, CancellationToken cancellation)
    {
        if (!ProcessSignals.AreSupported)
        {
            await error.WriteLineAsync($"error: {ProcessSignals.Unsupported}", CancellationToken.None);
            return ExitStatus.Failed;
        }
        try
        {
            var outcome = await RunAsync(options, new RunProgress(terminal, error, TimeProvider.System), cancellation);
            await output.WriteAsync(TableText.Of(outcome.Table), CancellationToken.None);
            if (options.Out is { } directory)
                ExperimentFiles.Write(directory, ExperimentNames.Of(options.Kind), outcome);
            foreach (var fault in outcome.Table.Faults())
                await error.WriteLineAsync(fault, CancellationToken.None);
            return outcome.Table.Faults().Any() ? ExitStatus.Failed : ExitStatus.Done;
        }
        catch (OperationCanceledException)
        {
            await error.WriteLineAsync("error: interrupted.", CancellationToken.None);
            return ExitStatus.Failed;
        }
        catch (Exception e) when (e is ExperimentException or IOException)
        {
            await error.WriteLineAsync($"error: {e.Message}", CancellationToken.None);
            return ExitStatus.Failed;
        }
    }

    /// <inheritdoc/>
    public async Task<int> WorkAsync(string spec, TextWriter output, TextWriter error)
    {
        // Ctrl-C reaches the whole process group. Ignore it here, because the parent stops this process.
        Console.CancelKeyPress += static (_, pressed) => pressed.Cancel = true;
        try
        {
            var worker = WorkerSpec.Parse(spec);
            if (worker.Profile is not null)
                return await new LoadWorker(worker, Console.In, output).RunAsync();
            if (worker.Group.IsEmpty)
                return await new Worker(worker, Console.In, output).RunAsync();
            await using var replica = new ReplicaWorker(worker, Console.In, output);
            return await replica.RunAsync();
        }
        catch (ExperimentException e)
        {
            await error.WriteLineAsync($"error: {e.Message}");
            return ExitStatus.Failed;
        }
    }

    private static Task<ExperimentResult> RunAsync(
        ExperimentOptions options, RunProgress progress, CancellationToken cancellation)
    {
        var plan = options.Quick ? FaultPlan.Quick
            : options.Kind == ExperimentKind.RestartedPeer ? FaultPlan.FullButBackInTime
            : FaultPlan.Full;
        if (options.Kind == ExperimentKind.ForcedOpen)
            return new AgreementExperiment(plan, progress).RunAsync(cancellation);
        if (options.Kind == ExperimentKind.HungPrimary)
            return new HungPrimaryExperiment(options.Quick ? HungPrimaryPlan.Quick : HungPrimaryPlan.Full, progress)
                .RunAsync(cancellation);
        if (options.Kind == ExperimentKind.LongLink)
            return new LongLinkExperiment(options.Quick ? LongLinkPlan.Quick : LongLinkPlan.Full, progress)
                .RunAsync(cancellation);
        if (options.Kind == ExperimentKind.CutLink)
            return new CutLinkExperiment(options.Quick, progress).RunAsync(cancellation);
        var (fault, table) = Of(options.Kind);
        return new FaultExperiment(fault, plan, table, options.Seed, progress).RunAsync(cancellation);
    }

    private static (Func<IFault> Fault, Func<FaultPlan, ThreeWays, ResultTable> Table) Of(ExperimentKind kind) =>
        kind switch
        {
            ExperimentKind.KilledPeer => (() => new Death(hasSuccessor: false), DeadPeerTables.Killed),
            ExperimentKind.RestartedPeer => (() => new Death(hasSuccessor: true), DeadPeerTables.Restarted),
            ExperimentKind.SlowPeer => (() => WorseLink.Slow, LinkTables.Slow),
            ExperimentKind.FlappingPeer => (() => new FlappingLink(), LinkTables.Flapping),
            ExperimentKind.OneWayCut => (() => WorseLink.Cut, LinkTables.Cut),
            _ => (() => new Hang(), HungPeerTable.Of),
        };
}

/// <summary>The <c>experiment</c> command and its worker command. Each returns the exit status.</summary>
internal interface IExperimentCommands
{
    /// <summary>Runs an experiment and prints its table.</summary>
    Task<int> RunAsync(
        ExperimentOptions options, TextWriter output, TextWriter error, CancellationToken cancellation);

    /// <summary>Runs as a worker process of an experiment.</summary>
    /// <param name="spec">The worker's specification, as JSON.</param>
    /// <param name="output">Receives the replies.</param>
    /// <param name="error">Receives error messages.</param>
    Task<int> WorkAsync(string spec, TextWriter output, TextWriter error);
}
