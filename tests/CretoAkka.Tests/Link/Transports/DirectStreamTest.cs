using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Authentication;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Transports;

/// <summary>Nodes on the socket transport, of which a sends numbered entries to b.</summary>
public abstract class DirectStreamTest : RemoteNetworkTest
{
    private readonly Dictionary<string, (byte[] PrivateKey, byte[] PublicKey)> _keys =
        "ab".ToDictionary(name => $"{name}", _ => Ed25519PeerAuthenticator.CreateKeyPair());

    private readonly TemporaryDirectory _folder = new();
    private Authority? _authority;
    private int _throughAkka;

    protected override string Transport => """
        akka.remote.dot-netty.tcp.transport-class = "CretoAkka.Sockets.SocketTransport, CretoAkka.Sockets"
        """;

    /// <summary>The numbers of the entries that have reached a process of b, or -1 for a changed one.</summary>
    protected ConcurrentQueue<int> Arrived { get; private set; } = [];

    /// <summary>The numbers that have come by plain Tell. They are among the <see cref="Arrived"/> too.</summary>
    protected ConcurrentQueue<int> Plain { get; } = [];

    /// <summary>The frames and acknowledgements that Akka.Remote's own actors have received, on any node.</summary>
    protected int ThroughAkka => Volatile.Read(ref _throughAkka);

    protected ConcurrentQueue<string> Warnings { get; } = [];

    protected override void AfterAll()
    {
        base.AfterAll();
        _authority?.Dispose();
        _folder.Dispose();
    }

    protected RemoteNode Start(string name, string protection = "", string hocon = "", int port = 0)
    {
        var node = Node(
            name,
            port,
            by: protection == "keys" ? KeysOf(name) : null,
            peer: TestSettings.Peer with { Session = true },
            more: $$"""
                akka { loglevel = DEBUG, loggers = [] }
                akka.remote { log-received-messages = on, use-passive-connections = off, retry-gate-closed-for = 50ms }
                {{(protection == "tls" ? TlsOf(name) : "")}}
                {{hocon}}
                """,
            probeInterval: Ms(100));
        node.System.EventStream.Subscribe(new RecordingRef(node.System, OnLogged), typeof(LogEvent));
        node.Circuits.RegisterMessage<Entry>();
        var arrived = name == "b" ? Arrived = [] : [];
        node.System.ActorOf(Props.Create(() => new Target(arrived, Plain)), "target");
        return node;
    }

    protected static void Introduce(RemoteNode a, RemoteNode b)
    {
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        b.Circuits.AddPeer("a", a.AddressOf("target"));
    }

    /// <summary>Sends entries one at a time, each after the previous one was acknowledged.</summary>
    protected async Task SendAsync(RemoteNode a, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var (number, delivered) = (Arrived.Count, a.Circuits.GetMessages("b").Ledger.Delivered);
            a.Circuits.Send("b", Entry.Of(number));
            // The ledger is published a little later, so at first it shows nothing pending.
            await Await.ThatAsync(
                () => Arrived.Count > number
                    && a.Circuits.GetMessages("b").Ledger is { Pending: 0 } now && now.Delivered > delivered,
                "the entry arrives");
        }
    }

    private Ed25519PeerAuthenticator KeysOf(string name) =>
        new(_keys[name].PrivateKey, _keys.ToDictionary(key => (PeerId)key.Key, key => key.Value.PublicKey));

    private string TlsOf(string name)
    {
        _authority ??= new(Directory.CreateDirectory(_folder.Path).FullName);
        return $"akka.remote.dot-netty.tcp.enable-ssl = on\n{_authority.Trust}\n{_authority.Issue(name, "127.0.0.1")}";
    }

    private void OnLogged(object logged)
    {
        var text = $"{((LogEvent)logged).Message}";
        if (logged is Warning)
            Warnings.Enqueue(text);
        else if (text.StartsWith("received", StringComparison.Ordinal)
            && (text.Contains("Frame {", StringComparison.Ordinal)
                || text.Contains("Acknowledged {", StringComparison.Ordinal)))
            Interlocked.Increment(ref _throughAkka);
    }

    protected sealed record Entry(int Number, byte[] Data)
    {
        // One entry in a hundred needs several frames.
        public static Entry Of(int number)
        {
            var data = new byte[number % 100 == 99 ? 200_000 : number % 100 * 20];
            new Random(number).NextBytes(data);
            return new(number, data);
        }
    }

    private sealed class Target : ReceiveActor
    {
        public Target(ConcurrentQueue<int> arrived, ConcurrentQueue<int> plain)
        {
            Receive<Entry>(entry =>
                arrived.Enqueue(entry.Data.SequenceEqual(Entry.Of(entry.Number).Data) ? entry.Number : -1));
            Receive<int>(number => Array.ForEach([plain, arrived], numbers => numbers.Enqueue(number)));
            Receive<string>(text => Sender.Tell(text));
        }
    }
}
