using Akka;
using Akka.Actor;
using Akka.Configuration;
using static ActorRaft.RaftProtocol;

namespace ActorRaft;

/// <summary>The process of one member. It writes while it leads, and prints each commit.</summary>
internal static class Member
{
    public static readonly string[] Names = ["node-1", "node-2", "node-3"];

    public static async Task<ActorSystem> StartAsync(string self, string[] ports, bool isPlain)
    {
        var remoting = $$"""
            akka { loglevel = WARNING, actor.provider = remote, remote.log-remote-lifecycle-events = off }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{PortOf(self)}} }
            """;
        var system = ActorSystem.Create("raft", isPlain
            ? ConfigurationFactory.ParseString($"{remoting}\nakka.remote.retry-gate-closed-for = 1s")
            : RaftCircuits.Settings(self).WithText(remoting, "the sample").ToConfig());
        var raft = system.ActorOf(Raft.Props(TimeSpan.FromSeconds(1), Random.Shared), "raft");
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Writer(raft))), typeof(LeaderChanged));
        // The heartbeats of a node that is stopping would keep the others from electing a new leader.
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "stop-raft", async () =>
        {
            await raft.GracefulStop(TimeSpan.FromSeconds(3));
            return Done.Instance;
        });
        if (isPlain)
            raft.Tell(new Start(await Task.WhenAll(Names.Where(name => name != self).Select(ResolveAsync))));
        else
        {
            RaftAdvisor.Attach(system, raft, Names);
            raft.Tell(new Start(RaftCircuits.Connect(system, Names, AddressOf)));
        }
        Console.WriteLine("is ready");
        return system;

        string PortOf(string name) => ports[Array.IndexOf(Names, name)];

        string AddressOf(string name) => $"akka.tcp://raft@127.0.0.1:{PortOf(name)}/user/raft";

        async Task<IActorRef> ResolveAsync(string name)
        {
            while (true)
            {
                try
                {
                    return await system.ActorSelection(AddressOf(name)).ResolveOne(TimeSpan.FromSeconds(5));
                }
                catch (ActorNotFoundException)
                {
                    await Task.Delay(200); // The peer is still starting.
                }
            }
        }
    }

    private sealed class Writer : ReceiveActor, IWithTimers
    {
        public Writer(IActorRef raft)
        {
            Receive<LeaderChanged>(e => e.Leader.Equals(raft), e =>
            {
                Console.WriteLine($"leads term {e.Term}");
                Timers.StartPeriodicTimer("write", new Write("hello"), TimeSpan.Zero, TimeSpan.FromMilliseconds(40));
            });
            Receive<LeaderChanged>(e =>
            {
                Console.WriteLine($"follows in term {e.Term}");
                Timers.CancelAll();
            });
            Receive<Write>(write => raft.Tell(write));
            Receive<Committed>(commit => Console.WriteLine($"committed entry {commit.Index}"));
            Receive<NoLeader>(_ => Console.WriteLine("has lost the lead"));
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }
}
