using System.Globalization;
using System.Text;
using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures the CPU time of a node whose peers have sessions but exchange no messages.</summary>
internal static class IdleCases
{
    private const int Many = 1_000;
    private const int Few = 10;
    private const int SlowRounds = 5;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    public static IEnumerable<Comparison> All()
    {
        var plain = Workload.Custom("1,000 plain actors with heartbeats", _ => CpuTimeWithHeartbeats(Many));
        var many = Workload.Custom("1,000 idle peers", _ => CpuTimeWithSessions(Many));
        var few = Workload.Custom("10 idle peers", _ => CpuTimeWithSessions(Few));
        yield return Row(
            "idle/1000-peers", "CPU time per second of a node with 1,000 idle sessions", many, plain, 2.4);
        yield return Row("idle/10-peers", "the same with 10 peers", few, plain, null);
        // The ratio is 1 if the cost grows linearly with the peers, and 2 if it grows quadratically.
        var twice = Workload.Custom("2,000 idle peers", _ => CpuTimeWithSessions(2 * Many));
        yield return Row("idle/growth", "CPU time of 2,000 idle peers, relative to twice that of 1,000", twice, many, 1.4) with
        {
            Bare = few,
            Bound = 1.75,
            Ratio = static (twice, once) => twice / (2 * once),
        };
    }

    private static Comparison Row(string name, string what, Workload ours, Workload theirs, double? recorded) =>
        new(name, what, ours, theirs, recorded)
        {
            Times = 1,
            IsWarmedUp = true,
            MaxRounds = SlowRounds,
            SharesRounds = true,
        };

    private static async Task<double> CpuTimeWithSessions(int peers)
    {
        await using var nodes = new NodePair();
        await nodes.Connect(peers);
        return await ProcessorTimeOfOneNode();
    }

    private static async Task<double> CpuTimeWithHeartbeats(int peers)
    {
        ActorSystem[] nodes = [MeasuredNode.QuietSystem("a"), MeasuredNode.QuietSystem("b")];
        for (var i = 0; i < peers; i++)
        {
            var pair = Array.ConvertAll(nodes, node => node.ActorOf(Props.Create(() => new Heartbeats())));
            pair[0].Tell(pair[1]);
            pair[1].Tell(pair[0]);
        }
        var time = await ProcessorTimeOfOneNode();
        await Task.WhenAll(nodes.Select(node => node.Terminate()));
        return time;
    }

    // Returns nanoseconds of CPU time per second. The process runs two nodes, so its time is halved.
    private static async Task<double> ProcessorTimeOfOneNode()
    {
        await Task.Delay(Period);
        var before = Environment.CpuUsage.TotalTime;
        await Task.Delay(Period);
        return (Environment.CpuUsage.TotalTime - before).TotalNanoseconds / Period.TotalSeconds / 2;
    }

    /// <summary>Pings another actor as often as a session sends heartbeats, and answers pings.</summary>
    private sealed class Heartbeats : UntypedActor, IWithTimers
    {
        public ITimerScheduler Timers { get; set; } = null!;

        protected override void OnReceive(object message)
        {
            if (message is IActorRef peer)
            {
                peer.Tell("ping");
                Timers.StartSingleTimer("heartbeat", peer, CretoSettings.Reference.Session.KeepAlive);
            }
            else if (message is "ping")
                Sender.Tell("pong");
        }
    }

    /// <summary>Two nodes in one process. Each node appears to the other as many different peers.</summary>
    private sealed class NodePair : IAsyncDisposable
    {
        private readonly ActorSystem _a = Node("a");
        private readonly ActorSystem _b = Node("b");

        public async Task Connect(int peers)
        {
            var (a, b) = (PeerCircuits.Get(_a), PeerCircuits.Get(_b));
            foreach (var system in new[] { _a, _b })
                system.ActorOf(new ArrivalCounter(1).Receiver(), "target");
            for (var i = 1; i <= peers; i++)
            {
                a.Connect(Name("b", i), "/user/target", new RenamingConnection(b, Name("a", 0), Name("a", i)));
                b.Connect(Name("a", i), "/user/target", new RenamingConnection(a, Name("b", 0), Name("b", i)));
            }
            for (var i = 1; i <= peers; i++)
            {
                while (!a.GetMessages(Name("b", i)).IsEstablished || !b.GetMessages(Name("a", i)).IsEstablished)
                    await Task.Delay(10);
            }
        }

        public async ValueTask DisposeAsync()
        {
            await _a.Terminate();
            await _b.Terminate();
        }

        private static ActorSystem Node(string name) => MeasuredNode.QuietSystem(name, new PeerCircuitsSetup
        {
            Settings = CretoSettings.Reference with { Node = Name(name, 0), MaxPeers = 4 * Many },
        });

        private static string Name(string node, int number) =>
            string.Create(CultureInfo.InvariantCulture, $"{node}-node-{number:00000}");
    }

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
