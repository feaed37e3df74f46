using System.Collections.Immutable;
using System.Globalization;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Nodes;

namespace CretoAkka.Node.Demo;

/// <summary>A run at one moment. Immutable.</summary>
/// <param name="Elapsed">The time since the start of the run.</param>
/// <param name="Committed">Writes acknowledged.</param>
/// <param name="Reads">Reads answered.</param>
/// <param name="CommitLatency">The highest of the clients' median write latencies, or null without samples.</param>
/// <param name="Nodes">Each node, in order.</param>
internal sealed record RunSnapshot(
    TimeSpan Elapsed, long Committed, long Reads, TimeSpan? CommitLatency, ImmutableArray<NodeSnapshot> Nodes)
{
    /// <summary>The faults that the tour has begun.</summary>
    public IReadOnlyList<FaultReport> Faults { get; init; } = [];

    /// <summary>A one-line summary of the completed writes and reads.</summary>
    public string Headline => string.Create(
        CultureInfo.InvariantCulture,
        $"{Committed} writes committed (median {Cells.Time(CommitLatency)}), {Reads} reads");

    public static async Task<RunSnapshot> TakeAsync(
        Cluster cluster, ImmutableArray<BuiltInClient> clients, TimeSpan elapsed) => new(
        elapsed,
        cluster.Counters.Committed,
        cluster.Counters.Reads,
        clients.Select(client => client.Median).Max(),
        [.. await Task.WhenAll(cluster.Nodes.Select(NodeSnapshot.TakeAsync))]);
}

/// <summary>A node at one moment. Immutable.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Executed">The last executed sequence number, or null if the node is down.</param>
/// <param name="Peers">The node's statistics for each peer.</param>
/// <param name="Quorum">The node's isolation budget and its use, or null if the node is down.</param>
internal sealed record NodeSnapshot(
    string Name, long? Executed, IReadOnlyList<PeerSnapshot> Peers, QuorumStats? Quorum)
{
    public static async Task<NodeSnapshot> TakeAsync(ReplicaNode node)
    {
        var system = node.System;
        var status = system is null ? null : await system.StatusAsync();
        return new NodeSnapshot(node.Name, status?.Executed, PeerSnapshot.Of(node), system?.Circuits.GetQuorum());
    }
}

/// <summary>One node's current statistics for one peer.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Stats">The statistics of the peer's circuit.</param>
/// <param name="LatencyP50">The median latency, or null without samples.</param>
/// <param name="LatencyP99">The 99th percentile, or null without samples.</param>
/// <param name="Timeout">The timeout of the session.</param>
/// <param name="Messages">The statistics of messages sent to the peer.</param>
internal sealed record PeerSnapshot(
    string Peer,
    CircuitStats Stats,
    TimeSpan? LatencyP50,
    TimeSpan? LatencyP99,
    TimeSpan Timeout,
    MessageStats Messages)
{
    public int Queued => Messages.Queued;

    /// <summary>Whether a session is established.</summary>
    public bool Session => Messages.IsEstablished;

    /// <summary>Returns a snapshot of each of the node's peers, or an empty list if the node is down.</summary>
    public static IReadOnlyList<PeerSnapshot> Of(ReplicaNode node)
    {
        if (node.System is not { } system)
            return [];
        return [.. node.Spec.Peers.Select(peer => Of(system.Circuits, peer))];
    }

    private static PeerSnapshot Of(PeerCircuits circuits, string peer)
    {
        var (latency, messages) = (circuits.GetLatencyStats(peer), circuits.GetMessages(peer));
        return new PeerSnapshot(
            peer,
            circuits.GetStats(peer),
            latency.Samples > 0 ? latency.P50 : null,
            latency.Samples > 0 ? latency.P99 : null,
            circuits.FindPeer(peer)?.SessionTimeout ?? latency.Timeout,
            messages);
    }
}
