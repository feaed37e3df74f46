using System.Globalization;
using System.Text;
using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Two nodes in one process. Each node appears to the other as many different peers, each with a session.
/// </summary>
internal sealed class NodePair : IAsyncDisposable
{
    private const int MaxPeers = 4_000;

    private readonly ArrivalCounter _arrivals = new(defaultChunk: 100);
    private readonly PeerCircuits _a;
    private readonly PeerCircuits _b;

    public NodePair() => (_a, _b) = (Start("a"), Start("b"));

    /// <summary>The actor system that is terminated last.</summary>
    public ActorSystem System => _b.ActorSystem;

    /// <summary>Gives both nodes this many peers, and waits until all sessions are established.</summary>
    public async Task Connect(int peers)
    {
        for (var i = 1; i <= peers; i++)
        {
            _a.Connect(Name("b", i), "/user/target", new RenamingConnection(_b, Name("a", 0), Name("a", i)));
            _b.Connect(Name("a", i), "/user/target", new RenamingConnection(_a, Name("b", 0), Name("b", i)));
        }
        for (var i = 1; i <= peers; i++)
        {
            while (!_a.GetMessages(Name("b", i)).IsEstablished || !_b.GetMessages(Name("a", i)).IsEstablished)
                await MeasuredNode.DrainMailbox(_a.Supervisor);
        }
    }

    /// <summary>Sends a message to every peer of both nodes, and waits until all have arrived.</summary>
    public async Task SendToAll(int peers)
    {
        await _arrivals.SendAll(peers, i => _a.Send(Name("b", i + 1), "vote"));
        await _arrivals.SendAll(peers, i => _b.Send(Name("a", i + 1), "vote"));
    }

    public async ValueTask DisposeAsync()
    {
        await _a.ActorSystem.Terminate();
        await _b.ActorSystem.Terminate();
    }

    private PeerCircuits Start(string name)
    {
        var settings = CretoSettings.Reference with { Node = Name(name, 0), MaxPeers = MaxPeers };
        var system = MeasuredNode.QuietSystem(name, new PeerCircuitsSetup { Settings = settings });
        system.ActorOf(_arrivals.Receiver(), "target");
        return PeerCircuits.Get(system);
    }

    private static string Name(string node, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{node}-node-{number:00000}");

    /// <summary>Delivers a node's frames under the name of one of the peers that the node simulates.</summary>
    private sealed class RenamingConnection(PeerCircuits to, string from, string peer) : IPeerConnection
    {
        private readonly byte[] _from = Encoding.UTF8.GetBytes(from);
        private readonly byte[] _peer = Encoding.UTF8.GetBytes(peer);

        public void Send(ReadOnlyMemory<byte> frame)
        {
            var copy = frame.ToArray();
            if (copy.AsSpan().IndexOf(_from) is >= 0 and var at)
                _peer.CopyTo(copy.AsSpan(at));
            to.Receive(peer, copy);
        }
    }
}
