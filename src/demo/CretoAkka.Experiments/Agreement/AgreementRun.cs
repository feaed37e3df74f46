using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>The raw data of a run in which one backup is silent and an operator isolates another.</summary>
internal sealed record AgreementRun
{
    public required Way Way { get; init; }

    /// <summary>The baseline period before the fault.</summary>
    public required Measures.Span Usual { get; init; }

    public required Measures.Span Fault { get; init; }

    /// <summary>The primary's report.</summary>
    public required ReplicaReport Report { get; init; }

    /// <summary>The requests that each of <see cref="AgreementGroup.Speaking"/> executed.</summary>
    public required ImmutableArray<IReadOnlyList<Arrival>> Executed { get; init; }

    public static async Task<AgreementRun> GoAsync(Way way, FaultPlan plan, CancellationToken cancellation)
    {
        await using var fleet = await ReplicaFleet.StartAsync(
            new() { Name = "", Way = way }, cancellation);
        var primary = fleet[AgreementGroup.Primary];
        await primary.GoAsync(cancellation);
        await Task.Delay(plan.WarmUp, cancellation);
        var usual = MachineClock.Now;
        await Task.Delay(plan.Usual, cancellation);

        fleet[AgreementGroup.Silent].Hang();
        await primary.OrderAsync($"force-open {AgreementGroup.CutOff}", cancellation);
        var begins = MachineClock.Now;
        await Task.Delay(plan.Fault, cancellation);
        var ends = MachineClock.Now;
        await primary.OrderAsync($"reset {AgreementGroup.CutOff}", cancellation);
        fleet[AgreementGroup.Silent].Resume();

        await Task.Delay(plan.Settle, cancellation);
        return new AgreementRun
        {
            Way = way,
            Usual = new(usual, begins),
            Fault = new(begins, ends),
            Report = await primary.StopReplicaAsync(cancellation),
            Executed =
            [
                .. await Task.WhenAll(
                    AgreementGroup.Speaking.Select(name => fleet[name].ArrivalsAsync(cancellation))),
            ],
        };
    }
}

/// <summary>Four replicas in processes of their own.</summary>
internal sealed class ReplicaFleet : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, WorkerProcess> _replicas = [];

    private ReplicaFleet()
    {
    }

    public WorkerProcess this[string name] => _replicas[name];

    /// <summary>Starts the replicas, and makes them known to each other.</summary>
    /// <param name="like">The template for all replicas. Its name, group and secret are replaced.</param>
    /// <param name="cancellation">Cancels the startup.</param>
    public static async Task<ReplicaFleet> StartAsync(WorkerSpec like, CancellationToken cancellation)
    {
        var fleet = new ReplicaFleet();
        try
        {
            // Anyone who can read the secret can sign as any replica, but it is valid only for this run.
            var secret = Convert.ToHexString(RandomNumberGenerator.GetBytes(32));
            await Task.WhenAll(AgreementGroup.Names.Select(async name =>
                fleet._replicas[name] = await WorkerProcess.StartAsync(SpecOf(name, like, secret), cancellation)));
            foreach (var name in AgreementGroup.Names)
                await fleet[name].OrderAsync($"join {JsonSerializer.Serialize(fleet.PeersOf(name))}", cancellation);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_replicas.Values.Select(replica => replica.DisposeAsync().AsTask()));

    private IEnumerable<PeerAddress> PeersOf(string name) => AgreementGroup.Names
        .Where(other => other != name)
        .Select(other => _replicas[other].Address);

    private static WorkerSpec SpecOf(string name, WorkerSpec like, string secret) =>
        like with { Name = name, Group = [.. AgreementGroup.Names], Secret = secret };
}
