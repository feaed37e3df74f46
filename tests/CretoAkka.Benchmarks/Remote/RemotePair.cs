using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Benchmarks.Cases;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>Two actor systems that are connected by sockets. An actor on the receiver counts its messages.</summary>
internal sealed class RemotePair : IAsyncDisposable
{
    public const string Quiet =
        """
        akka.loglevel = ERROR
        akka.stdout-loglevel = ERROR
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """;

    public const string Sockets =
        "akka.remote.dot-netty.tcp.transport-class = \"CretoAkka.Sockets.SocketTransport, CretoAkka.Sockets\"";

    public const string DotNetty =
        "akka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"";

    public const string Serializer =
        """
        akka.actor.serializers.proposal = "CretoAkka.Benchmarks.Remote.ProposalSerializer, CretoAkka.Benchmarks"
        akka.actor.serializers.batch = "CretoAkka.Benchmarks.Remote.BatchSerializer, CretoAkka.Benchmarks"
        akka.actor.serialization-bindings {
          "CretoAkka.Benchmarks.Remote.Batch, CretoAkka.Benchmarks" = batch
          "CretoAkka.Benchmarks.Remote.Proposal, CretoAkka.Benchmarks" = proposal
        }
        """;

    private readonly ActorSystem _sender;
    private readonly ActorSystem _receiver;
    private readonly List<SocketConnection> _sockets = [];

    private RemotePair(bool isSerialized, ArrivalCounter arrivals, Config? defaults = null)
    {
        var config = ConfigurationFactory.ParseString(isSerialized ? Quiet + "\n" + Serializer : Quiet)
            .WithFallback(defaults ?? Config.Empty);
        (_sender, _receiver, Arrivals) =
            (ActorSystem.Create("sender", config), ActorSystem.Create("receiver", config), arrivals);
        PeerCircuits.Get(_receiver);
        Circuits = PeerCircuits.Get(_sender);
    }

    /// <summary>Counts the messages that the receiver gets.</summary>
    public ArrivalCounter Arrivals { get; }

    /// <summary>The sender's circuits. Their only peer is the counting actor.</summary>
    public PeerCircuits Circuits { get; }

    /// <summary>The only peer.</summary>
    public PeerId Peer { get; } = "receiver";

    /// <summary>A plain Akka.Remote reference to the counting actor.</summary>
    public IActorRef Target { get; private set; } = ActorRefs.Nobody;

    /// <summary>An actor on the sender that sends its messages to the counting actor in batches.</summary>
    public IActorRef Packer { get; private set; } = ActorRefs.Nobody;

    /// <summary>Starts both systems, and waits until they are connected.</summary>
    /// <param name="isSerialized">
    /// True to use <see cref="ProposalSerializer"/>, false to use Akka's default serializer.
    /// </param>
    /// <param name="ahead">The number of messages in a chunk. At most two chunks are in flight.</param>
    /// <param name="defaults">Further settings of both nodes.</param>
    public static async Task<RemotePair> Start(bool isSerialized, int ahead, Config? defaults = null)
    {
        var pair = new RemotePair(isSerialized, new ArrivalCounter(ahead), defaults);
        var counter = pair._receiver.ActorOf(pair.Arrivals.Receiver(), "counter");
        var address = ((ExtendedActorSystem)pair._receiver).Provider.DefaultAddress;
        var unpacker = pair._receiver.ActorOf(Props.Create(() => new Batch.Unpacker(counter)), "unpacker");
        pair.Target = await pair.Reach(counter.Path.ToStringWithAddress(address));
        var reached = await pair.Reach(unpacker.Path.ToStringWithAddress(address));
        pair.Packer = pair._sender.ActorOf(Props.Create(() => new Batch.Packer(reached)), "packer");
        pair.Circuits.AddPeer(pair.Peer, counter.Path.ToStringWithAddress(address));
        return pair;
    }

    /// <summary>Starts both systems, with a session over their own socket instead of Akka.Remote.</summary>
    public static RemotePair StartWithSocket(int ahead)
    {
        var pair = new RemotePair(isSerialized: true, new ArrivalCounter(ahead));
        pair._receiver.ActorOf(pair.Arrivals.Receiver(), "counter");
        pair._sockets.AddRange(SocketConnection.Join(pair.Circuits, PeerCircuits.Get(pair._receiver), "/user/counter"));
        return pair;
    }

    private Task<IActorRef> Reach(string path) => _sender.ActorSelection(path).ResolveOne(TimeSpan.FromSeconds(30));

    public async ValueTask DisposeAsync()
    {
        _sockets.ForEach(socket => socket.Dispose());
        // Akka logs the sender's shutdown as an error.
        _receiver.EventStream.SetLogLevel((Akka.Event.LogLevel)int.MaxValue);
        await _sender.Terminate();
        await _receiver.Terminate();
    }
}
