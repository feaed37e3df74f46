using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.RandomFaults;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Nodes that use <see cref="PeerCircuits.GetActor(PeerId)"/>, with default settings and no traits.</summary>
internal sealed class CircuitNetwork(CretoConfiguration defaults, Layout layout) : Network(defaults, layout)
{
    private readonly Dictionary<char, PeerCircuits> _circuits = [];

    // The generation that each circuit had when the round began. It was closed then, and a trip starts a new one.
    private readonly ConcurrentDictionary<(char From, char To), long> _closedGeneration = [];
    private long _roundBegan;

    public override char NodeOf(IActorRef sender, char receiver) => PeerCircuits.PeerOf(sender)?.Value[0] ?? receiver;

    public override async Task StopAsync(Death death)
    {
        await base.StopAsync(death);
        foreach (var node in ActorName.Nodes.Where(node => death.IsNoticed && IsAlive(node)))
            await Await.ThatAsync(() => !Stats(node, death.Node).IsClosed, $"{node} cuts {death.Node} off", Deadline);
    }

    public override async Task BeginRoundAsync()
    {
        foreach (var link in Links)
            _closedGeneration[link] = await ClosedGenerationAsync(link.From, link.To);
        Volatile.Write(ref _roundBegan, Stopwatch.GetTimestamp());
    }

    // No target is ever missing, and none confirms its messages. A target can be stuck only in a very slow round.
    public override bool WasBlocked(char from, char to) => from != to && (HasTripped(from, to)
        || Stopwatch.GetElapsedTime(Volatile.Read(ref _roundBegan)) >= _circuits[to].Settings.Session.StuckTimeout);

    public override bool MayRefuse(char from, char to, CircuitOpenException refusal) =>
        PeersAt(to).Contains(refusal.Peer) && refusal.State == CircuitState.Open && HasTripped(from, to);

    public override Task WaitUntilClosedAsync(char from, char to) => ClosedGenerationAsync(from, to);

    protected override void OnStarted()
    {
        foreach (var node in ActorName.Nodes)
            _circuits[node] = PeerCircuits.Get(SystemOf(node));
    }

    protected override async Task<IActorRef> ConnectAsync(char from, ActorName to, string address)
    {
        var circuits = _circuits[from];
        if (Layout == Layout.ByPath && to != to.Target)
            return circuits.GetActor(PeerOf(to), $"/user/{to.LocalName}");
        circuits.AddPeer(PeerOf(to), address);
        await Await.ThatAsync(() => circuits.GetMessages(PeerOf(to)).IsEstablished, $"{from} finds {to}", Deadline);
        return circuits.GetActor(PeerOf(to));
    }

    private PeerId PeerOf(ActorName actor) => Layout == Layout.AsPeers ? $"{actor}" : $"{actor.Node}";

    private IEnumerable<PeerId> PeersAt(char node) => ActorName.AllOf(node).Select(PeerOf).Distinct();

    // Sums up all circuits from one node to another.
    private (bool IsClosed, long Generation) Stats(char from, char to)
    {
        var all = PeersAt(to).Select(_circuits[from].GetStats).ToList();
        return (all.TrueForAll(stats => stats.State == CircuitState.Closed), all.Sum(stats => stats.Generation));
    }

    private bool HasTripped(char from, char to) =>
        !_closedGeneration.TryGetValue((from, to), out var generation) || Stats(from, to).Generation != generation;

    private async Task<long> ClosedGenerationAsync(char from, char to)
    {
        (bool IsClosed, long Generation) stats = default;
        await Await.ThatAsync(() => (stats = Stats(from, to)).IsClosed, $"{from} reaches {to} again", Deadline);
        return stats.Generation;
    }
}
