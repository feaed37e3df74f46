using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Benchmarks.Remote;
using CretoAkka.Configuration;
using CretoAkka.Experiments.Proxies;
using static System.FormattableString;

namespace CretoAkka.Benchmarks.Reads;

/// <summary>Five members in this process, connected by sockets. The first one reads.</summary>
internal sealed class ReadGroup : IAsyncDisposable
{
    public static readonly string[] Names = ["a", "b", "c", "d", "e"];

    private readonly ExtendedActorSystem[] _systems;

    /// <summary>Starts the members.</summary>
    /// <param name="hasCircuits">Whether they use the library.</param>
    /// <param name="network">The proxies between them, if any.</param>
    /// <param name="hocon">Further settings for the library.</param>
    public ReadGroup(bool hasCircuits, LinkNetwork? network = null, string hocon = "")
    {
        _systems = Array.ConvertAll(Names, name => Start(name, hasCircuits, network, hocon));
        Replicas = Array.ConvertAll(
            _systems, system => system.ActorOf(Props.Create(() => new ReadReplica(system.Name)), "replica"));
        foreach (var system in hasCircuits ? _systems : [])
        {
            var circuits = PeerCircuits.Get(system);
            foreach (var other in _systems.Where(other => other != system))
                circuits.AddPeer(other.Name, AddressOf(other));
        }
        if (hasCircuits)
            PeerCircuits.Get(Reader).AddPeer(Reader.Name, Replicas[0]);
    }

    public ActorSystem Reader => _systems[0];

    public IReadOnlyList<IActorRef> Replicas { get; }

    /// <summary>Returns the references through which plain Tells of the reader reach the other members.</summary>
    public Task<IActorRef[]> ResolveOthers() => Task.WhenAll(
        _systems.Skip(1).Select(other => Reader.ActorSelection(AddressOf(other)).ResolveOne(TimeSpan.FromMinutes(1))));

    public async ValueTask DisposeAsync() => await Task.WhenAll(_systems.Select(system => system.Terminate()));

    private static string AddressOf(ExtendedActorSystem system) => $"{system.Provider.DefaultAddress}/user/replica";

    private static ExtendedActorSystem Start(string name, bool hasCircuits, LinkNetwork? network, string hocon)
    {
        var ports = network is null
            ? "port = 0"
            : Invariant($"port = {network.Port(name)}, public-port = {network.PublicPort(name)}");
        var text = $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", {{ports}} }
            {{RemotePair.Sockets}}
            creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1, d = 1, e = 1 } }
            creto.session.flush-timeout = 0s
            {{hocon}}
            """;
        return (ExtendedActorSystem)ActorSystem.Create(
            name,
            hasCircuits
                ? CretoConfiguration.Reference.WithText(text, name).ToConfig()
                : ConfigurationFactory.ParseString(text));
    }
}
