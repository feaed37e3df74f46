using Akka.Actor;

namespace CretoAkka.Testing.Tests;

/// <summary>Runs five members through broadcasts, Asks and faults, and lists every frame and event in order.</summary>
internal static class History
{
    private static readonly string[] Names = ["a", "b", "c", "d", "e"];
    private static readonly TimeSpan Phase = TimeSpan.FromSeconds(3);

    private static readonly string Hocon = $$"""
        creto.session.detours = on
        creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1, d = 1, e = 1 } }
        {{string.Join('\n', Names.Select(name => $"creto.circuit-breaker.peers.{name}.address = \"{VirtualNode.AddressOf(name)}\""))}}
        """;

    public static string Of(int seed, string hocon = "")
    {
        using var network = new VirtualNetwork { Seed = seed, Hocon = Hocon };
        Array.ForEach(Names, Start);
        network.Pass(Phase);
        network.Wire("a", "b").IsCut = true;
        network.Nodes["c"].IsPaused = true;
        network.Pass(Phase);
        Start("d");
        network.Nodes["c"].IsPaused = false;
        network.Pass(Phase);
        return string.Join('\n', network.Log.Select(entry => $"{entry.At} {entry.Node} {entry.To} {entry.What}"));

        void Start(string name) =>
            network.Start(name, hocon: hocon, replica: node => Props.Create(() => new Member(node, network)));
    }

    private sealed class Member : ReceiveActor, IWithTimers
    {
        public Member(VirtualNode node, VirtualNetwork network)
        {
            foreach (var peer in Names.Where(name => name != node.Name))
                Context.ActorOf(Props.Create(() => new Asker(node.Circuits.GetActor(peer))), peer);
            Receive<bool>(_ =>
            {
                node.Circuits.Broadcast($"vote of {node.Name}");
                foreach (var child in Context.GetChildren())
                    child.Tell("ask");
            });
            Receive<int>(question => Sender.Tell(question));
            Receive<string>(text => network.Record(node.Name, $"got {text}"));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("round", true, TimeSpan.FromMilliseconds(225));
    }

    private sealed class Asker : ReceiveActor
    {
        public Asker(IActorRef peer) => ReceiveAsync<string>(async _ =>
        {
            Task answer = peer.Ask<int>(1, Timeout.InfiniteTimeSpan);
            await answer.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            Context.Parent.Tell($"answer of {Self.Path.Name}: {answer.Status}");
        });
    }
}
