using CretoAkka.Quorums;

namespace CretoAkka.Dashboard.Json;

/// <summary>The state of a node, as JSON.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Instance">The instance name of these circuits. Empty for the unnamed instance.</param>
/// <param name="Instances">The names of all instances on the node, including this instance.</param>
/// <param name="Running">
/// Whether the node is up. If false, the instances, the quorum and the circuits are empty.
/// </param>
/// <param name="Time">The time of the reading, by the wall clock of the node.</param>
/// <param name="Quorum">The state of the membership, or null if no members are declared.</param>
/// <param name="Circuits">The state of each circuit, sorted by peer.</param>
internal sealed record NodeJson(
    string Node,
    string Instance,
    string[] Instances,
    bool Running,
    DateTimeOffset Time,
    QuorumJson? Quorum,
    CircuitJson[] Circuits)
{
    /// <summary>One sentence that says whom the node reaches and needs, and who is missing.</summary>
    public required string Headline { get; init; }

    /// <summary>The node's groups, or null if it has none. With groups, the declared members raise no alert.</summary>
    public GroupsJson? Groups { get; init; }

    /// <summary>Whether the node's own network is the likely cause of its missing quorum.</summary>
    public bool SeemsCutOff { get; init; }

    /// <summary>The sentence that explains <see cref="SeemsCutOff"/>, or null.</summary>
    public string? Advice => SeemsCutOff ? $"{QuorumWords.CutOff}." : null;

    /// <summary>Why the host is not ready, or null.</summary>
    public string? NotReady { get; init; }

    /// <summary>The location of the runbook for this node.</summary>
    public required string Runbook { get; init; }

    /// <summary>The path at which the page is mapped. The node serves a copy of the runbook below it.</summary>
    public required string Page { get; init; }
}
