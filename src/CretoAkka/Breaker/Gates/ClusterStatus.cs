using Akka.Actor;
using CretoAkka.Wire;

namespace CretoAkka.Gates;

/// <summary>What a cluster sensor tells the circuits about this node's place in its cluster. Thread-safe.</summary>
/// <param name="isExpected">Whether a sensor will start later, so that the node is not ready until then.</param>
internal sealed class ClusterStatus(bool isExpected)
{
    /// <summary>Whether this node takes its peers or members from a cluster of which it is not a member.</summary>
    public volatile bool IsOutside = isExpected;

    /// <summary>Whether this node has taken over its name, but cannot come up until a process is downed.</summary>
    public volatile bool IsWeaklyUp;

    /// <summary>Whether a sensor adds the nodes of the cluster as peers.</summary>
    public bool AddsPeers => Sensor is not null;

    /// <summary>The sensor that adds the nodes of the cluster as peers, or null if there is none.</summary>
    public volatile IActorRef? Sensor;

    /// <summary>What this node says of itself. Null if it has no sensor, or has begun to leave the cluster.</summary>
    public volatile ClusterIdentity? Self;
}
