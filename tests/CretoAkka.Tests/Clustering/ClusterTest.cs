using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using CretoAkka.Clustering;

namespace CretoAkka.Tests.Clustering;

/// <summary>Tests with real cluster nodes on loopback, each with a sensor.</summary>
public abstract class ClusterTest : TestKit
{
    protected const string Clustered = """
        akka {
          loglevel = ERROR
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.log-remote-lifecycle-events = off
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
          cluster {
            gossip-interval = 200ms
            leader-actions-interval = 200ms
            periodic-tasks-initial-delay = 200ms
            log-info = off
            run-coordinated-shutdown-when-down = off
          }
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """;

    protected static readonly TimeSpan Patience = Await.Limit;

    protected IList<ActorSystem> Systems { get; } = [];

    protected override void AfterAll()
    {
        foreach (var system in Systems)
            Shutdown(system);
        base.AfterAll();
    }

    // The node forms a cluster of its own, so that the test decides which events the other sensor sees, and when.
    protected async Task<Member> ReportUpAsync(ActorSystem node, ActorSystem to, int? upNumber = null)
    {
        var cluster = Cluster.Get(node);
        await cluster.JoinAsync(cluster.SelfAddress);
        await AwaitAssertAsync(() => Assert.Equal(MemberStatus.Up, cluster.SelfMember.Status), Patience);
        await ReportAsync(
            new ClusterEvent.MemberUp(cluster.SelfMember.CopyUp(upNumber ?? Systems.IndexOf(node) + 1)), to);
        return cluster.SelfMember;
    }

    protected static async Task ReportAsync(object change, ActorSystem to)
    {
        var sensor = to.ActorSelection("/user/creto-cluster");
        sensor.Tell(change);
        await sensor.Ask<ActorIdentity>(new Identify(null), Patience);
    }

    // Sends a message from a node that has discovered the receiver before the receiver has discovered it.
    protected async Task GreetAsync(ActorSystem from, ActorSystem to)
    {
        foreach (var node in new[] { from, to })
            node.ActorOf(Props.Create(() => new Relay(TestActor)), "replica");
        await from.ActorSelection("/user/creto-cluster").Ask<ActorIdentity>(new Identify(null), Patience);
        await to.ActorSelection("/user/creto-cluster").Ask<ActorIdentity>(new Identify(null), Patience);
        var (circuits, name) = (PeerCircuits.Get(from), PeerCircuits.Get(to).Self);
        circuits.AddPeer(name, Cluster.Get(to).SelfAddress + "/user/replica");
        circuits.Send(name, "greeting");
        await ExpectMsgAsync("greeting", Patience);
    }

    protected ActorSystem Node(
        string name, bool declares = true, bool followsNobody = false, string more = "", bool adds = true,
        TimeProvider? time = null, bool keepsDowned = true)
    {
        var own = ConfigurationFactory.ParseString(
            $$"""
            akka.cluster.roles = ["creto-id:{{name}}"]
            creto.node = {{name}}
            {{more}}
            """);
        var setup = BootstrapSetup.Create().WithConfig(own.WithFallback(ConfigurationFactory.ParseString(Clustered)));
        var system = ActorSystem.Create("net", setup.And(new PeerCircuitsSetup { Time = time ?? TimeProvider.System }));
        Systems.Add(system);
        var options = new ClusterSensorOptions
        {
            DeclaresMembers = declares, AddsPeers = adds, KeepsDownedMembers = keepsDowned
        };
        ClusterSensor.Start(system, followsNobody ? options with { Name = static _ => null } : options);
        return system;
    }

    protected static IEnumerable<string> PeersOf(ActorSystem node) =>
        PeerCircuits.Get(node).GetStats().Keys.Select(p => p.Value).Order(StringComparer.Ordinal);

    protected static IEnumerable<string> MembersOf(ActorSystem node, string instance = "") =>
        (PeerCircuits.Get(node, instance).GetQuorum().Membership?.Weights.Keys ?? []).Order(StringComparer.Ordinal);

    protected static long EpochOf(ActorSystem node) => PeerCircuits.Get(node).GetQuorum().Membership!.Epoch;

    protected sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef test) => ReceiveAny(m => test.Forward(m));
    }
}
