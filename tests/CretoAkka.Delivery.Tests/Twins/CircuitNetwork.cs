using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Node.Tests;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Nodes that use <see cref="PeerCircuits.GetActor(PeerId)"/>, with default settings and no traits.</summary>
internal sealed class CircuitNetwork(CretoConfiguration defaults) : Network(defaults)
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
            await Await.ThatAsync(() => !IsClosed(Stats(node, death.Node)), $"{node} cuts {death.Node} off", Deadline);
    }

    public override async Task BeginRoundAsync()
    {
        foreach (var link in Links)
            _closedGeneration[link] = (await ClosedStatsAsync(link.From, link.To)).Generation;
        Volatile.Write(ref _roundBegan, Stopwatch.GetTimestamp());
    }

    // No target is ever missing, and none confirms its messages. A target can be stuck only in a very slow round.
    public override bool WasBlocked(char from, char to) => from != to && (HasTripped(from, to)
        || Stopwatch.GetElapsedTime(Volatile.Read(ref _roundBegan)) >= _circuits[to].Settings.Session.StuckTimeout);

    public override bool MayRefuse(char from, char to, CircuitOpenException refusal) =>
        refusal.Peer == PeerOf(to) && refusal.State == CircuitState.Open && HasTripped(from, to);

    public override Task WaitUntilClosedAsync(char from, char to) => ClosedStatsAsync(from, to);

    protected override void OnStarted()
    {
        foreach (var node in ActorName.Nodes)
            _circuits[node] = PeerCircuits.Get(SystemOf(node));
    }

    protected override async Task<IActorRef> ConnectAsync(char from, char to, string address)
    {
        var circuits = _circuits[from];
        circuits.AddPeer(PeerOf(to), address);
        await Await.ThatAsync(() => circuits.GetMessages(PeerOf(to)).IsEstablished, $"{from} finds {to}", Deadline);
        return circuits.GetActor(PeerOf(to));
    }

    private static PeerId PeerOf(char node) => node.ToString();

    private static bool IsClosed(CircuitStats stats) => stats.State == CircuitState.Closed;

    private CircuitStats Stats(char from, char to) => _circuits[from].GetStats(PeerOf(to));

    private bool HasTripped(char from, char to) =>
        !_closedGeneration.TryGetValue((from, to), out var generation) || Stats(from, to).Generation != generation;

    private async Task<CircuitStats> ClosedStatsAsync(char from, char to)
    {
        CircuitStats stats = default;
        await Await.ThatAsync(() => IsClosed(stats = Stats(from, to)), $"{from} reaches {to} again", Deadline);
        return stats;
    }
}
