using System.Globalization;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Nodes;
using static CretoAkka.Replicas.Actors.ReplicaProtocol;

namespace CretoAkka.Replicas.Http;

/// <summary>Whether a node's replica takes part: it answers, votes, and is not far behind the others.</summary>
internal static class ReplicaReadiness
{
    /// <summary>Why it does not, in one sentence; null: it does.</summary>
    public static async Task<string?> WhyNotAsync(ReplicaNode node, NodeSystem system) =>
        WhyNot(node.Name, await system.ProgressAsync());

    /// <summary>The same of what a replica answered; null: nothing.</summary>
    internal static string? WhyNot(string name, ReplicaProgress? progress) => progress switch
    {
        null => $"the replica of {name} does not answer.",
        { Mode: ReplicaMode.Recovering } => $"{name} has lost its data, so it does not vote until none of its lost "
            + "votes can matter. At most f replicas may lose their data at once.",
        // Within a checkpoint it only has messages in the mail.
        var (_, executed, elsewhere) when elsewhere - executed > ReplicaSettings.Default.CheckpointInterval =>
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name} has executed {executed} places, and others {elsewhere}. It is catching up."),
        _ => null,
    };
}
