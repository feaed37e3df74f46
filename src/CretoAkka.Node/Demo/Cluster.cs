using System.Collections.Immutable;
using Akka.Configuration;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Experiments.Proxies;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Node.Demo;

/// <summary>Four nodes in one process, each with its own actor system behind a proxy that can inject faults.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    /// <summary>The number of nodes, and of consecutive HTTP ports.</summary>
    public const int Size = 4;

    /// <summary>The target of the tour's faults.</summary>
    public const string Victim = "node-4";

    /// <summary>The names of all nodes, in order.</summary>
    public static readonly ImmutableArray<string> Names = ["node-1", "node-2", "node-3", Victim];

    private readonly Keyring _keys;

    private Cluster(Keyring keys, LinkNetwork network, ImmutableArray<ReplicaNode> nodes) =>
        (_keys, Network, Nodes) = (keys, network, nodes);

    /// <summary>The nodes, in order.</summary>
    public ImmutableArray<ReplicaNode> Nodes { get; }

    /// <summary>All nodes except the victim. Only their circuits count in the statistics.</summary>
    public IEnumerable<ReplicaNode> Observers => Nodes.Where(node => node.Name != Victim);

    /// <summary>The proxies.</summary>
    public LinkNetwork Network { get; }

    /// <summary>A record kept outside the replicas to detect lost requests.</summary>
    public required Ledger Ledger { get; init; }

    /// <summary>The counters for the run's summary.</summary>
    public required RunCounters Counters { get; init; }

    /// <summary>Makes the nodes and starts them.</summary>
    /// <param name="config">All settings.</param>
    /// <param name="settings">The settings of the <c>demo</c> section.</param>
    /// <param name="store">Makes an empty store for the replica of this name.</param>
    /// <param name="onEvent">Receives each circuit or quorum event, with the name of the node that raised it.</param>
    public static Cluster Start(
        Config config,
        DemoSettings settings,
        Func<string, IStateMachine> store,
        Action<string, object> onEvent)
    {
        var group = new ReplicaGroup(Names);
        var keys = new Keyring(Names.Concat(Names.SelectMany(ClientNames.Of)));
        var network = new LinkNetwork(Names, seed: 0);
        var addresses = Names.ToDictionary(name => name, name => NodeAddress.Local(network.PublicPort(name)));
        var (ledger, counters) = (new Ledger(), new RunCounters());

        NodeSpec Spec(string name) => new()
        {
            Name = name,
            Listen = NodeAddress.Local(network.Port(name)),
            Addresses = addresses,
            Config = config,
            Group = group,
            Keys = keys,
            Ledger = ledger,
            Gateway = new GatewaySettings { RetryInterval = settings.ClientRetry, Timeout = settings.ClientTimeout },
            Replica = mode => new ReplicaLife(new Replica(
                group, SettingsOf(mode, settings), keys.SignerOf(name), keys, store(name))),
            Registry = global::Prometheus.Metrics.NewCustomRegistry(),
            OnEvent = happened => OnEvent(name, happened),
        };

        void OnEvent(string name, object happened)
        {
            if (happened is CircuitProtocol.CircuitClosed && name != Victim)
                counters.Recover();
            if (Quarantined(happened) is { } peer && name != Victim)
                counters.Quarantine(name, peer);
            onEvent(name, happened);
        }

        ImmutableArray<ReplicaNode> nodes = [.. Names.Select(name => new ReplicaNode(Spec(name), counters))];
        foreach (var node in nodes)
            network.Restore(node.Name, node.Start());
        foreach (var node in nodes)
            node.System!.Join();
        return new Cluster(keys, network, nodes) { Ledger = ledger, Counters = counters };
    }

    // A peer is quarantined as soon as the evidence is reported, even if its circuit is already open. If the isolation
    // budget is spent, that happens later, when a slot is free.
    private static PeerId? Quarantined(object happened) => happened switch
    {
        QuorumProtocol.EvidenceReported { IsQuarantined: true } e => e.Peer,
        CircuitProtocol.CircuitOpened { Cause: TransitionCause.Evidence } e => e.Peer,
        _ => default(PeerId?),
    };

    /// <summary>
    /// Simulates a process crash: resets the node's connections and stops it without notifying peers.
    /// </summary>
    public Task KillAsync(ReplicaNode node)
    {
        Network.Cut(node.Name);
        return node.KillAsync();
    }

    /// <summary>Restarts a killed node on the same public port, with empty state.</summary>
    public async Task RestartAsync(ReplicaNode node)
    {
        Network.Restore(node.Name, await node.RestartAsync());
        node.System!.Join();
    }

    /// <summary>Freezes the link between the first node and the victim in both directions, or repairs it.</summary>
    public void CutLink(bool isCut)
    {
        foreach (var link in new[] { Network[Names[0], Victim], Network[Victim, Names[0]] })
        {
            if (isCut)
                link.Freeze();
            else
                link.Thaw();
        }
    }

    /// <summary>Returns the statuses of the replicas that answer.</summary>
    public async Task<IReadOnlyList<ReplicaProtocol.ReplicaStatus>> StatusesAsync()
    {
        var all = await Task.WhenAll(Nodes.Select(
            node => node.System?.StatusAsync() ?? Task.FromResult<ReplicaProtocol.ReplicaStatus?>(null)));
        return [.. all.OfType<ReplicaProtocol.ReplicaStatus>()];
    }

    /// <summary>Returns the states of the observers' circuits to <paramref name="peer"/>.</summary>
    public IEnumerable<CircuitState> StatesTowards(string peer) => Observers
        .Where(node => node.Name != peer)
        .Select(node => node.System!.Circuits.GetStats(peer).State);

    /// <summary>The message statistics of every observer for each of its peers.</summary>
    public IEnumerable<MessageStats> Messages =>
        from node in Observers
        let circuits = node.System!.Circuits
        from peer in circuits.GetStats().Keys
        select circuits.GetMessages(peer);

    /// <summary>How often an observer would have cut off more than the protocol tolerates.</summary>
    public long IsolationRefused => Observers.Sum(node => node.System!.Circuits.GetQuorum().Refusals);

    /// <summary>The total number of trips at the observers, from the same source as the exported metric.</summary>
    public long Opened => Observers.Sum(node => node.System!.Circuits.GetStats().Values.Sum(stats => stats.Trips));

    public async ValueTask DisposeAsync()
    {
        // A frozen node would block while it waits for its peers to close their connections.
        Network.Thaw(Victim);
        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        await Network.DisposeAsync();
        _keys.Dispose();
    }

    private static ReplicaSettings SettingsOf(ReplicaMode mode, DemoSettings demo) => ReplicaSettings.Default with
    {
        Mode = mode, Incarnation = Random.Shared.NextInt64(1, long.MaxValue), ViewTimeout = demo.ViewTimeout,
    };
}
