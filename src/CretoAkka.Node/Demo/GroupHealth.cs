using CretoAkka.Pbft.Groups;
using static CretoAkka.Replicas.Actors.ReplicaProtocol;

namespace CretoAkka.Node.Demo;

/// <summary>
/// Whether all replicas vote in one view. Closed circuits do not prove that: in PBFT, a replica that has left a view
/// alone does not vote until the others leave it too.
/// </summary>
/// <param name="statuses">The statuses of the replicas that answered.</param>
internal sealed class GroupHealth(IReadOnlyList<ReplicaStatus> statuses)
{
    /// <summary>The latest view that a replica is in.</summary>
    public long View => statuses.Where(status => status.InView).Select(status => status.View).DefaultIfEmpty().Max();

    public bool IsHealthy => !Absent.Any();

    public string Text => IsHealthy
        ? "all replicas are healthy"
        : FormattableString.Invariant($"view {View} lacks the votes of {string.Join(", ", Absent)}");

    private IEnumerable<string> Absent => Cluster.Names.Except(
        from status in statuses
        where status is { InView: true, Mode: ReplicaMode.Voting } && status.View == View
        select status.Replica);
}
