using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.TestKit.Xunit2;

namespace CretoAkka.Tests.Clustering;

/// <summary>A cluster whose nodes accept only session messages and Akka.Cluster's own messages.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
public sealed class FilteredClusterTests : TestKit
{
    private const string Local = """
        akka {
          loglevel = ERROR
          stdout-loglevel = OFF
          actor.provider = cluster
          remote {
            log-remote-lifecycle-events = off
            dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
          }
          cluster {
            gossip-interval = 200ms
            leader-actions-interval = 200ms
            periodic-tasks-initial-delay = 200ms
            log-info = off
            failure-detector.heartbeat-interval = 200ms
            failure-detector.implementation-class = "CretoAkka.Tests.Clustering.Answered, CretoAkka.Tests"
            downing-provider-class = ""
            run-coordinated-shutdown-when-down = off
          }
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    private static readonly Config Filtered = ConfigurationFactory.ParseString(FirstSnippet()).WithFallback(Local);

    private readonly ActorSystem[] _systems =
        [.. Enumerable.Range(0, 3).Select(_ => ActorSystem.Create("filtered", Filtered))];

    [Fact]
    public void With_the_settings_of_the_page_on_security_members_join_and_answer_heartbeats()
    {
        var clusters = Array.ConvertAll(_systems, Cluster.Get);
        Assert.True(Filtered.GetBoolean("akka.remote.untrusted-mode"));
        Assert.Equal(["creto"], Filtered.GetStringList("akka.remote.dot-netty.tcp.applied-adapters"));

        foreach (var cluster in clusters)
            cluster.JoinSeedNodes([clusters[0].SelfAddress]);

        foreach (var cluster in clusters)
            AwaitAssert(
                () => Assert.Equal(3, cluster.State.Members.Count(member => member.Status == MemberStatus.Up)),
                Patience);
        // Each member has a detector for every other member. Akka.Cluster fakes a detector's first heartbeat.
        AwaitAssert(() => Assert.Equal(3 * 2, Answered.All.Count(detector => detector.Heartbeats > 3)), Patience);
    }

    private static string FirstSnippet() => WorkingCopy.Read("docs/network.md").Split("```hocon")[1].Split("```")[0];

    protected override void AfterAll()
    {
        foreach (var system in _systems)
            Shutdown(system);
        base.AfterAll();
    }
}

/// <summary>A failure detector that only counts the answers to heartbeats.</summary>
public sealed class Answered : FailureDetector
{
    private int _heartbeats;

    /// <summary>Akka calls this constructor by reflection, so it needs these parameters.</summary>
    public Answered(Config config, EventStream events) => All.Add(this);

    public static ConcurrentBag<Answered> All { get; } = [];

    public int Heartbeats => Volatile.Read(ref _heartbeats);

    public override bool IsAvailable => true;

    public override bool IsMonitoring => true;

    public override void HeartBeat() => Interlocked.Increment(ref _heartbeats);
}
