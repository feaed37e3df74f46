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

/// <summary>What one way went through while a backup was silent and another one isolated by an operator.</summary>
internal sealed record AgreementRun
{
    /// <summary>The way.</summary>
    public required Way Way { get; init; }

    /// <summary>Requests before it.</summary>
    public required Measures.Span Usual { get; init; }

    /// <summary>While it lasted.</summary>
    public required Measures.Span Fault { get; init; }

    /// <summary>What the primary has to say.</summary>
    public required ReplicaReport Report { get; init; }

    /// <summary>What each of <see cref="AgreementGroup.Speaking"/> executed.</summary>
    public required ImmutableArray<IReadOnlyList<Arrival>> Executed { get; init; }

    /// <summary>Goes through it.</summary>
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

    /// <summary>A replica.</summary>
    public WorkerProcess this[string name] => _replicas[name];

    /// <summary>Starts the replicas, and makes them known to each other.</summary>
    /// <param name="like">What all of them are, but for their names, their group and its secret.</param>
    /// <param name="cancellation">Ends everything.</param>
    public static async Task<ReplicaFleet> StartAsync(WorkerSpec like, CancellationToken cancellation)
    {
        var fleet = new ReplicaFleet();
        try
        {
            // Whoever can read it can sign as any replica: it is worth as much as the run, and ends with it.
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
