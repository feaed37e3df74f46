using System.Collections.Immutable;

namespace CretoAkka.Wire;

/// <summary>What a process says of itself as a node of an Akka.Cluster.</summary>
/// <param name="Uid">The number by which the cluster tells the processes at one address apart.</param>
/// <param name="Roles">The roles of the node.</param>
internal sealed record ClusterIdentity(long Uid, ImmutableHashSet<string> Roles);
