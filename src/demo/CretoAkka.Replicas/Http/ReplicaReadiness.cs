using System.Globalization;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Nodes;
using static CretoAkka.Replicas.Actors.ReplicaProtocol;

namespace CretoAkka.Replicas.Http;

/// <summary>Checks that a node's replica responds, votes, and is not far behind the others.</summary>
internal static class ReplicaReadiness
{
    /// <summary>Returns one sentence that explains why the replica is not ready, or null if it is ready.</summary>
    public static async Task<string?> WhyNotAsync(ReplicaNode node, NodeSystem system) =>
        WhyNot(node.Name, await system.ProgressAsync());

    /// <summary>Checks the progress that a replica reported. Null progress means that it did not respond.</summary>
    internal static string? WhyNot(string name, ReplicaProgress? progress) => progress switch
    {
        null => $"the replica of {name} does not answer.",
        { Mode: ReplicaMode.Recovering } => $"{name} has lost its data, so it does not vote until none of its lost "
            + "votes can matter. At most f replicas may lose their data at once.",
        // A lag of up to one checkpoint interval only means that messages are in flight.
        var (_, executed, elsewhere) when elsewhere - executed > ReplicaSettings.Default.CheckpointInterval =>
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name} is at sequence number {executed}, and others at {elsewhere}. It is catching up."),
        _ => null,
    };
}
