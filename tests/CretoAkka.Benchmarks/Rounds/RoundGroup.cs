using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Remote;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Rounds;

/// <summary>The nodes that run one kind of round. They are connected by Akka.Remote over real sockets.</summary>
internal sealed class RoundGroup(RoundShape shape, RoundSide side) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    // The acknowledgements that follow the last round belong to its cost.
    private static readonly TimeSpan LastAcks = TimeSpan.FromMilliseconds(60);

    private readonly List<ActorSystem> _systems = [];
    private readonly List<IActorRef> _replicas = [];
    private IActorRef _asked = ActorRefs.Nobody;

    public RoundShape Shape => shape;

    private bool HasCircuits => side.HasFlag(RoundSide.ThroughCircuits);

    public async Task Start()
    {
        var serializer = side.HasFlag(RoundSide.DefaultSerializer) ? "" : RemotePair.Serializer;
        var transport = side.HasFlag(RoundSide.OnSockets) ? RemotePair.Sockets : RemotePair.DotNetty;
        var hocon = string.Join('\n', RemotePair.Quiet, serializer, transport);
        var config = HasCircuits
            ? CretoConfiguration.Reference.WithText(hocon, "round").ToConfig()
            : ConfigurationFactory.ParseString(hocon);
        for (var node = 0; node < shape.Nodes; node++)
        {
            _systems.Add(ActorSystem.Create($"node-{node}", config));
            _replicas.Add(_systems[node].ActorOf(RoundReplica.Props(), "replica"));
            if (HasCircuits)
                PeerCircuits.Get(_systems[node]);
        }
        for (var node = 0; node < shape.Nodes; node++)
        {
            var peers = await Task.WhenAll(PeersOf(node).Select(peer => Reach(node, peer)));
            await _replicas[node].Ask(new RoundReplica.Join(shape, peers, IsTimed: node == 0), Timeout);
            _asked = node == 0 ? peers[0] : _asked;
        }
    }

    /// <summary>Runs rounds for a while, and returns the cost of one.</summary>
    public async Task<RoundCost> Run(TimeSpan length)
    {
        var (cpu, bytes) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(precise: true));
        var senders = shape.Pattern == RoundPattern.AllToAll ? shape.Nodes : 1;
        var run = new RoundRun(length, senders);
        await (shape.Pattern == RoundPattern.Ask ? Ask(run) : Tell(run, senders));
        await Task.Delay(LastAcks);
        double rounds = run.Durations.Count;
        return new(
            MedianInterval.Of(run.Durations.Select(duration => duration.TotalMicroseconds)).Median,
            (Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / rounds,
            (GC.GetTotalAllocatedBytes(precise: true) - bytes) / rounds);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var system in _systems)
            // Akka logs the end of a connection as an error.
            system.EventStream.SetLogLevel((Akka.Event.LogLevel)int.MaxValue);
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
    }

    private async Task Ask(RoundRun run)
    {
        for (var round = 0; !run.IsOver; round++)
        {
            run.BeginRound();
            await _asked.Ask<Proposal>(RoundReplica.Request(round), Timeout);
            run.EndRound();
            await Task.Delay(shape.Pause);
        }
    }

    private Task Tell(RoundRun run, int senders)
    {
        foreach (var replica in _replicas.Take(senders))
            replica.Tell(run);
        return run.Ended.WaitAsync(Timeout);
    }

    private IEnumerable<int> PeersOf(int node) => node == 0 || shape.Pattern == RoundPattern.AllToAll
        ? Enumerable.Range(0, shape.Nodes).Where(peer => peer != node)
        : [0];

    private async Task<IActorRef> Reach(int node, int peer)
    {
        var path = _replicas[peer].Path
            .ToStringWithAddress(((ExtendedActorSystem)_systems[peer]).Provider.DefaultAddress);
        var remote = await _systems[node].ActorSelection(path).ResolveOne(Timeout);
        if (!HasCircuits)
            return remote;
        var circuits = PeerCircuits.Get(_systems[node]);
        circuits.AddPeer(_systems[peer].Name, path);
        return circuits.GetActor(_systems[peer].Name);
    }
}
