using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Replication;

/// <summary>What never changes about a replica. A part that has only this cannot reach the other parts.</summary>
/// <param name="Id">The replica's name.</param>
/// <param name="Self">Its index in the group.</param>
/// <param name="Group">The replica group.</param>
/// <param name="Settings">The replica's limits.</param>
/// <param name="Verifier">Knows the keys of the replicas and of all authorized clients.</param>
internal sealed record ReplicaContext(
    string Id, int Self, ReplicaGroup Group, ReplicaSettings Settings, IVerifier Verifier);
