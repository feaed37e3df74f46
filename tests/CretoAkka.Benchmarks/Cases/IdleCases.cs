using System.Globalization;
using System.Text;
using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>What a node does whose peers have sessions, but no messages.</summary>
internal static class IdleCases
{
    private const int Many = 1_000;
    private const int Few = 10;
    private const int LongRounds = 5;

    private static readonly TimeSpan Look = TimeSpan.FromSeconds(2);

    public static IEnumerable<Comparison> All()
    {
        var plain = Work.Figure("1,000 plain actors with heartbeats", _ => BusyWithHeartbeats(Many));
        var many = Work.Figure("1,000 idle peers", _ => Busy(Many));
        var few = Work.Figure("10 idle peers", _ => Busy(Few));
        yield return Row(
            "idle/1000-peers", "node with 1,000 idle peers that have sessions, a second", many, plain, 2.4);
        yield return Row("idle/10-peers", "the same with 10 peers", few, plain, null);
        // It would be 2 if each peer made the others dearer.
        var twice = Work.Figure("2,000 idle peers", _ => Busy(2 * Many));
        yield return Row("idle/growth", "what 2,000 peers add to 10, by twice what 1,000 add", twice, many, 1.4) with
        {
            Bare = few,
            Ratio = static (twice, once) => twice / (2 * once),
        };
    }

    private static Comparison Row(string name, string what, Work ours, Work theirs, double? baseline) =>
        new(name, what, ours, theirs, baseline)
        {
            Times = 1,
            IsWarmedUp = true,
            MostRounds = LongRounds,
            SharesRounds = true,
        };

    private static async Task<double> Busy(int peers)
    {
        await using var nodes = new Neighbours();
        await nodes.Meet(peers);
        return await ProcessorTimeOfOneNode();
    }

    private static async Task<double> BusyWithHeartbeats(int peers)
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

    // In nanoseconds a second, while the process runs two nodes.
    private static async Task<double> ProcessorTimeOfOneNode()
    {
        await Task.Delay(Look);
        var before = Environment.CpuUsage.TotalTime;
        await Task.Delay(Look);
        return (Environment.CpuUsage.TotalTime - before).TotalNanoseconds / Look.TotalSeconds / 2;
    }

    /// <summary>Pings the actor that it is told of, as often as a session does, and answers pings.</summary>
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

    /// <summary>Two nodes in one process. To each of them, the other is as many peers as it should have.</summary>
    private sealed class Neighbours : IAsyncDisposable
    {
        private readonly ActorSystem _a = Node("a");
        private readonly ActorSystem _b = Node("b");

        public async Task Meet(int peers)
        {
            var (a, b) = (PeerCircuits.Get(_a), PeerCircuits.Get(_b));
            foreach (var system in new[] { _a, _b })
                system.ActorOf(new Arrivals(1).Receiver(), "target");
            for (var i = 1; i <= peers; i++)
            {
                a.Connect(Name("b", i), "/user/target", new Cable(b, Name("a", 0), Name("a", i)));
                b.Connect(Name("a", i), "/user/target", new Cable(a, Name("b", 0), Name("b", i)));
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

    /// <summary>Delivers what one node sends, in the name of one of its many.</summary>
    private sealed class Cable(PeerCircuits to, string from, string peer) : IPeerConnection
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
