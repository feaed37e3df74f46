using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>An actor system with peers and the library's default settings.</summary>
internal sealed class MeasuredNode : IAsyncDisposable
{
    private const int PeerCount = 1_000;
    private const int Spare = 1_000;

    private static readonly Config Quiet =
        ConfigurationFactory.ParseString("akka.loglevel = ERROR\nakka.stdout-loglevel = ERROR");

    /// <summary>Starts a node whose peers are used only for calls. Its peer limit leaves room for more.</summary>
    public MeasuredNode(int peers = PeerCount, int maxPeers = 0)
    {
        var settings = CretoSettings.Reference with { MaxPeers = Math.Max(peers + Spare, maxPeers) };
        System = QuietSystem("measured", new PeerCircuitsSetup { Settings = settings });
        Circuits = PeerCircuits.Get(System);
        for (var i = 0; i < peers; i++)
            Circuits.AddPeer(Peer(i));
    }

    public ActorSystem System { get; }

    public PeerCircuits Circuits { get; }

    /// <summary>Creates an actor system that logs only errors.</summary>
    public static ActorSystem QuietSystem(string name, params Setup[] setups) => ActorSystem.Create(
        name, ActorSystemSetup.Create([BootstrapSetup.Create().WithConfig(Quiet), .. setups]));

    /// <summary>Waits until an actor has handled all messages that were sent to it so far.</summary>
    public static Task<ActorIdentity> DrainMailbox(IActorRef actor) =>
        actor.Ask<ActorIdentity>(new Identify(0), TimeSpan.FromMinutes(5));

    /// <summary>Waits until every peer has latency statistics.</summary>
    public async Task AwaitLatencyStats()
    {
        foreach (var peer in Circuits.GetPeers().Select(report => report.Peer))
        {
            while (Circuits.GetLatencyStats(peer).Samples == 0)
                await DrainMailbox(Circuits.Supervisor);
        }
    }

    public static PeerId Peer(int number) => FormattableString.Invariant($"node-{number}");

    public async ValueTask DisposeAsync() => await System.Terminate();
}
