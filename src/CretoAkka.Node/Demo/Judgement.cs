using System.Collections.Immutable;
using CretoAkka.Core.Circuits;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Nodes;

namespace CretoAkka.Node.Demo;

/// <summary>Checks a cluster at the end of a run: waits for it to settle, then compares the replicas.</summary>
/// <param name="cluster">The cluster, which must no longer receive writes.</param>
/// <param name="clients">The clients, which must have stopped.</param>
/// <param name="limit">The maximum wait for the cluster to settle.</param>
/// <param name="complain">Receives a message for each failed check.</param>
internal sealed class Judgement(
    Cluster cluster, IReadOnlyCollection<BuiltInClient> clients, TimeSpan limit, Action<string> complain)
{
    /// <summary>Runs the checks and returns the summary of the run.</summary>
    /// <param name="agreed">Whether the replicas agreed on every input operation.</param>
    public async Task<RunSummary> ReachAsync(bool agreed)
    {
        foreach (var client in clients)
            await client.VerifyAsync(CancellationToken.None);
        Findings found = null!;
        await Poll.HoldsAsync(
            async () => (found = await FindAsync(agreed)).IsAtRest, limit, CancellationToken.None);

        var broken = found.BrokenPromises.ToArray();
        foreach (var promise in broken)
            complain(promise);
        var messages = cluster.Messages.ToArray();
        return new RunSummary(
            cluster.Counters.Committed,
            cluster.Counters.Reads,
            cluster.Opened,
            cluster.Counters.Recovered,
            found.Lost,
            found.Divergent,
            messages.Sum(m => m.Ledger.Superseded),
            messages.Sum(m => m.Ledger.Expired),
            messages.Sum(m => m.Trickled),
            cluster.IsolationRefused,
            cluster.Counters.Quarantined,
            broken.Length == 0 ? RunSummary.Ok : RunSummary.Failed);
    }

    private async Task<Findings> FindAsync(bool agreed) => new()
    {
        Replicas = cluster.Nodes.Length,
        Statuses = [.. await cluster.StatusesAsync()],
        OpenCircuits = [.. cluster.Nodes.SelectMany(OpenCircuits)],
        Lost = cluster.Ledger.Lost + clients.Sum(client => client.Wrong),
        Agreed = agreed,
        Unanswered = clients.Count > 0 && clients.All(client => client.IsUnanswered),
    };

    private static IEnumerable<string> OpenCircuits(ReplicaNode node) =>
        from pair in node.System?.Circuits.GetStats() ?? new Dictionary<PeerId, CircuitStats>()
        where pair.Value.State != CircuitState.Closed
        select $"{node.Name} to {pair.Key}";
}

/// <summary>The state of the cluster at the end of a run, and the checks that it fails. Immutable.</summary>
internal sealed record Findings
{
    /// <summary>Replicas that should answer.</summary>
    public required int Replicas { get; init; }

    /// <summary>The statuses of the replicas that answered.</summary>
    public required ImmutableArray<ReplicaProtocol.ReplicaStatus> Statuses { get; init; }

    /// <summary>Circuits that are not closed, as <c>node-1 to node-4</c>.</summary>
    public required ImmutableArray<string> OpenCircuits { get; init; }

    /// <summary>Acknowledged requests that were not executed, plus reads that failed verification.</summary>
    public required long Lost { get; init; }

    /// <summary>Whether the replicas agreed on every input operation.</summary>
    public required bool Agreed { get; init; }

    /// <summary>Whether the built-in clients sent requests, but none ever received a reply.</summary>
    public bool Unanswered { get; init; }

    /// <summary>
    /// The number of divergent replicas: those at the highest executed sequence number that disagree with the largest
    /// group there, and those whose state had to be corrected from a quorum.
    /// </summary>
    public int Divergent
    {
        get
        {
            var furthest = Statuses.Select(status => status.Executed).DefaultIfEmpty().Max();
            var agreed = Statuses.Where(status => status.Executed == furthest)
                .GroupBy(status => (status.State, status.History)).MaxBy(group => group.Count())?.Key;
            return Statuses.Count(status => status.HasDiverged
                || (status.Executed == furthest && (status.State, status.History) != agreed));
        }
    }

    /// <summary>Whether all replicas answer, have caught up and have only closed circuits.</summary>
    public bool IsAtRest => AllAnswer && EquallyFar && OpenCircuits.IsEmpty;

    /// <summary>A message for each failed check.</summary>
    public IEnumerable<string> BrokenPromises
    {
        get
        {
            if (!OpenCircuits.IsEmpty)
                yield return $"some circuits are not closed: {string.Join(", ", OpenCircuits)}.";
            if (!Agreed)
                yield return "the replicas did not agree on an operation in time.";
            if (Unanswered)
                yield return "no operation of the built-in client was answered.";
            if (!AllAnswer)
                yield return "a replica does not answer.";
            if (!EquallyFar)
                yield return "a replica has not caught up.";
            if (Lost > 0)
                yield return "acknowledged writes were lost.";
            if (Divergent > 0)
                yield return "replicas differ in state.";
        }
    }

    private bool AllAnswer => Statuses.Length == Replicas;

    private bool EquallyFar => Statuses.Select(status => status.Executed).Distinct().Count() <= 1;
}
