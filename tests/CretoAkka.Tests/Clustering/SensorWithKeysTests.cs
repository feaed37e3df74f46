using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using CretoAkka.Clustering;
using CretoAkka.Configuration;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Clustering;

/// <summary>Node a has signing keys and lists b. Processes without a key come up in its cluster.</summary>
[Trait("Rule", "authentication")]
public sealed class SensorWithKeysTests : ClusterTest
{
    private const string Listed = "akka.tcp://net@127.0.0.1:1/user/replica";

    [Theory]
    [InlineData(null, null)]
    [InlineData(false, false)]
    [InlineData(true, null)]
    [InlineData(null, true)]
    [InlineData(true, true)]
    public async Task The_cluster_supplies_only_what_is_asked_for_and_the_start_names_the_rest(
        bool? adds, bool? declares)
    {
        var options = adds is null ? new ClusterSensorOptions() : new() { AddsPeers = adds.Value };
        var (node, log) = StartWithKeys(declares is null ? options : options with { DeclaresMembers = declares.Value });

        await Cluster.Get(node).JoinAsync(Cluster.Get(node).SelfAddress);
        await Await.ThatAsync(() => Cluster.Get(node).SelfMember.Status == MemberStatus.Up, "the node is up");
        await ReportAsync(new ClusterEvent.MemberUp(Cluster.Get(node).SelfMember.CopyUp(1)), to: node);
        await ReportUpAsync(Node("b"), to: node);
        await ReportUpAsync(Node("x"), to: node);

        Assert.Equal(adds == true, PeerCircuits.Get(node).FindPeer("b")!.Address != Listed);
        Assert.Equal(adds == true, PeerCircuits.Get(node).FindPeer("x")?.Address is not null);
        Assert.Equal(declares == true ? ["a", "b", "x"] : [], MembersOf(node));
        Assert.Equal(adds is null, Says("adds no peers, .* ClusterSensorOptions.AddsPeers to false"));
        Assert.Equal(declares is null, Says("declares no members, .* ClusterSensorOptions.DeclaresMembers to false"));

        bool Says(string pattern) => log.Messages.Any(
            line => System.Text.RegularExpressions.Regex.IsMatch($"{line}", pattern, default, Patience));
    }

    private (ActorSystem Node, RecordingRef Log) StartWithKeys(ClusterSensorOptions options)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = WARNING, loggers = [], cluster.roles = ["creto-id:a"] }
            creto { node = a, circuit-breaker.peers.b.address = "{{Listed}}" }
            """).WithFallback(Clustered);
        var node = ActorSystem.Create("net", BootstrapSetup.Create()
            .WithConfig(RemoteProtection.Above(config).WithFallback(config))
            .And(new PeerCircuitsSetup { Authenticator = AuthenticNetworkTest.Of("a") }));
        Systems.Add(node);
        var log = new RecordingRef(node);
        node.EventStream.Subscribe(log, typeof(Warning));
        ClusterSensor.Start(node, options);
        return (node, log);
    }
}
