using Akka.Actor;
using Akka.Cluster;
using CretoAkka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Akka.Cluster.ClusterEvent;

namespace CretoAkka.Tests.Clustering;

/// <summary>The process of the member b is replaced by one at another address.</summary>
[Trait("Rule", "peers")]
[Trait("Category", "Long")]
public sealed class DeploymentTests : ClusterTest
{
    private const string Members = "creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }";

    [Theory]
    [InlineData(MemberStatus.Exiting)]
    [InlineData(MemberStatus.Down)]
    public async Task A_declared_member_keeps_its_address_queue_and_reference_until_its_successor_is_reported(
        MemberStatus last)
    {
        var (a, old, next) = (Declared("a"), Declared("b"), Declared("b"));
        var member = await ReportUpAsync(old, to: a);
        var reference = PeerCircuits.Get(a).GetActor("b");
        await old.Terminate();
        await ReportRemovedAsync(member, last, to: a);
        reference.Tell("waited");

        await GreetAsync(next, a);
        Assert.Equal(member.Address, AddressOfB(a));
        await ReportUpAsync(next, to: a);

        await ExpectMsgAsync("waited", Patience);
        Assert.Equal(reference, PeerCircuits.Get(a).GetActor("b"));
    }

    [Theory]
    [InlineData(MemberStatus.Exiting)]
    [InlineData(MemberStatus.Down)]
    public async Task A_peer_is_removed_when_it_is_neither_a_member_nor_in_the_cluster(MemberStatus last)
    {
        var (a, b, c) = (Declared("a"), Declared("b"), Declared("c"));
        await ReportRemovedAsync(await ReportUpAsync(c, to: a), last, to: a);
        await ReportAsync(new MemberUp(Cluster.Get(c).SelfMember), to: a);
        await ReportRemovedAsync(await ReportUpAsync(b, to: a), last, to: a);
        Assert.Equal(["b", "c"], PeersOf(a));

        PeerCircuits.Get(a).SetMembership(2, ["a"]);

        await AwaitAssertAsync(() => Assert.Equal(["c"], PeersOf(a)), Patience);
    }

    [Fact]
    public async Task A_downed_node_is_neither_a_member_nor_a_peer_if_the_options_do_not_keep_it()
    {
        var (a, b) = (Node("a", keepsDowned: false), Node("b"));
        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], MembersOf(a)), Patience);

        Cluster.Get(a).Down(Cluster.Get(b).SelfAddress);

        await AwaitAssertAsync(() => Assert.Empty(PeersOf(a)), Patience);
        Assert.Equal(["a"], MembersOf(a));
    }

    [Fact]
    public async Task The_successor_of_a_crashed_process_is_a_member_everywhere_and_degraded_until_that_is_downed()
    {
        const string NoDowning = """
            akka.cluster { downing-provider-class = "", allow-weakly-up-members = 1s }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            """;
        var (a, old) = (Node("a", more: NoDowning), Node("b", more: NoDowning));
        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], MembersOf(a)), Patience);
        await old.Terminate();
        PeerCircuits.Get(a).Send("b", "waited");

        var next = Node("b", more: NoDowning);
        next.ActorOf(Props.Create(() => new Relay(TestActor)), "replica");
        Cluster.Get(next).Join(Cluster.Get(a).SelfAddress);

        await ExpectMsgAsync("waited", Patience);
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], MembersOf(next)), Patience);
        await AwaitHealthAsync(next, HealthStatus.Degraded, "Down the old process");
        Cluster.Get(a).Down(Cluster.Get(old).SelfAddress);
        await AwaitHealthAsync(next, HealthStatus.Healthy, "No peer is cut off");
        Assert.Equal(Cluster.Get(next).SelfAddress, AddressOfB(a));
    }

    private async Task AwaitHealthAsync(ActorSystem node, HealthStatus status, string text)
    {
        await using var services = new ServiceCollection().AddLogging().AddSingleton(node)
            .AddHealthChecks().AddCircuitBreakers().Services.BuildServiceProvider();
        await AwaitAssertAsync(
            async () =>
            {
                var health = (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync())
                    .Entries.Single().Value;
                Assert.Equal(status, health.Status);
                Assert.Contains(text, health.Description, StringComparison.Ordinal);
            },
            Patience);
    }

    private ActorSystem Declared(string name) => Node(name, declares: false, more: Members);

    private static Address AddressOfB(ActorSystem node) =>
        ActorPath.Parse(PeerCircuits.Get(node).FindPeer("b")!.Address!).Address;

    private static async Task ReportRemovedAsync(Member member, MemberStatus last, ActorSystem to)
    {
        await ReportAsync(new MemberRemoved(member.Copy(MemberStatus.Removed), last), to);
        await ReportAsync(
            new Akka.Remote.DisassociatedEvent(Cluster.Get(to).SelfAddress, member.Address, inbound: false), to);
    }
}
