using System.Globalization;
using Akka.Configuration;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;
using Prometheus;

namespace CretoAkka.Replicas.Nodes;

/// <summary>The settings and dependencies that all incarnations of a node share. Immutable.</summary>
internal sealed record NodeSpec
{
    /// <summary>The name of the node and of its replica.</summary>
    public required string Name { get; init; }

    /// <summary>Where Akka.Remote listens.</summary>
    public required NodeAddress Listen { get; init; }

    /// <summary>The addresses of all nodes, including this node.</summary>
    public required IReadOnlyDictionary<string, NodeAddress> Addresses { get; init; }

    /// <summary>The configuration, including the <c>creto</c> and <c>akka</c> sections.</summary>
    public required Config Config { get; init; }

    /// <summary>Overrides all other configuration.</summary>
    public Config Overlay { get; init; } = Config.Empty;

    public required ReplicaGroup Group { get; init; }

    /// <summary>The keys of replicas and clients.</summary>
    public required INodeKeys Keys { get; init; }

    /// <summary>The independent record of executed and acknowledged requests.</summary>
    public required Ledger Ledger { get; init; }

    public required GatewaySettings Gateway { get; init; }

    /// <summary>
    /// Creates the replica's next incarnation. The mode determines whether a replica without a store may vote
    /// immediately.
    /// </summary>
    public required Func<ReplicaMode, ReplicaLife> Replica { get; init; }

    /// <summary>Holds the replies for external clients.</summary>
    public ReplyDesk Desk { get; init; } = ReplyDesk.Closed;

    /// <summary>The registry for the node's metrics, kept across restarts.</summary>
    public required CollectorRegistry Registry { get; init; }

    /// <summary>Receives circuit and quorum events. Called on an actor's thread.</summary>
    public required Action<object> OnEvent { get; init; }

    /// <summary>The other nodes.</summary>
    public IEnumerable<string> Peers => Group.Replicas.Where(name => name != Name);

    /// <summary>
    /// The actor system name that all nodes share, as Akka.Cluster requires. If null, each system is named after its
    /// node.
    /// </summary>
    public string? SharedSystem { get; init; }

    /// <summary>The name of this node's actor system.</summary>
    public string SystemName => SharedSystem ?? Name;

    /// <summary>The path of a node's replica.</summary>
    public string AddressOf(string node) => $"akka.tcp://{SharedSystem ?? node}@{Addresses[node]}/user/replica";
}

/// <summary>The Akka.Remote address of a node.</summary>
/// <param name="Host">A name or an address.</param>
/// <param name="Port">1 to 65535.</param>
internal sealed record NodeAddress(string Host, int Port)
{
    /// <summary>Creates a loopback address.</summary>
    public static NodeAddress Local(int port) => new("127.0.0.1", port);

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
