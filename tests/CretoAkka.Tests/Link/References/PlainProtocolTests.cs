using ActorRaft;
using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Transport;
using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.References;

/// <summary>A protocol that was written for Akka.Remote, over real Akka.Remote on loopback.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
public sealed class PlainProtocolTests : RemoteNetworkTest
{
    private const string Filter = """
        akka.remote {
          untrusted-mode = on
          adapters.creto = "CretoAkka.Sessions.RemoteFilter,CretoAkka"
          dot-netty.tcp.applied-adapters = ["trttl", "creto"]
        }
        """;

    private const string Throttle = """akka.remote.dot-netty.tcp.applied-adapters = ["trttl"]""";

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(60);
    private static readonly string[] Names = ["a", "b", "c"];

    // So long that no heartbeat repairs a loss during a test.
    private static readonly TimeSpan NoTimeout = TimeSpan.FromDays(1);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task An_election_and_a_log_run_with_only_the_lookup_changed_and_survive_a_hung_follower(
        bool overCircuits, bool isProtected)
    {
        var (nodes, replicas) = await StartAsync(overCircuits, isProtected);
        string[] commands = [.. Enumerable.Range(0, 20).Select(i => $"{i}")];

        await ElectAsync(replicas[0]);
        foreach (var (i, command) in commands[..10].Index())
            Assert.Equal(new Committed(i + 2, command), await replicas[0].Ask<Committed>(new Write(command), Wait));
        await AwaitLogAsync(replicas[1], commands[..10]);
        await AwaitLogAsync(replicas[2], commands[..10]);
        await SetAsync(nodes[2], nodes[..2], Blackhole.Instance);
        // The follower forwards these to the leader, and the leader's reply must find the client.
        foreach (var (i, command) in commands[10..].Index())
            Assert.Equal(new Committed(i + 12, command), await replicas[1].Ask<Committed>(new Write(command), Wait));

        Assert.Equal(commands, await ReadAsync(await FindAsync(nodes[0], nodes[1], overCircuits)));
        // Akka.Remote has lost the messages to the follower, and no heartbeat makes the leader send them again.
        if (!overCircuits)
            return;
        await AwaitAssertAsync(() => Assert.Equal(CircuitState.Open, nodes[0].Circuits.GetState("c")), Wait);
        await SetAsync(nodes[2], nodes[..2], Unthrottled.Instance);
        await AwaitLogAsync(replicas[2], commands);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_reaches_a_follower_by_detour_when_its_link_to_the_leader_is_cut(bool isProtected)
    {
        var (nodes, replicas) = await StartAsync(overCircuits: true, isProtected, detours: true);
        string[] commands = [.. Enumerable.Range(0, 20).Select(i => $"{i}")];
        await ElectAsync(replicas[0]);
        await SetAsync(nodes[2], nodes[..1], Blackhole.Instance);

        // The follower forwards these to the leader, so they and their replies take the detour too.
        await replicas[0].Ask<Committed>(new Write(commands[0]), Wait);
        await AwaitLogAsync(replicas[2], commands[..1]);
        foreach (var command in commands[1..])
            await replicas[2].Ask<Committed>(new Write(command), Wait);

        await AwaitLogAsync(replicas[2], commands);
        await AwaitAssertAsync(
            () => Assert.Equal("b", nodes[0].Circuits.GetPeers().Single(peer => peer.Peer == "c").Via?.Value), Wait);
    }

    private async Task<(RemoteNode[] Nodes, IActorRef[] Replicas)> StartAsync(
        bool overCircuits, bool isProtected, bool detours = false)
    {
        var keys = Names.ToDictionary(name => name, _ => Ed25519PeerAuthenticator.CreateKeyPair());
        var known = keys.ToDictionary(pair => new PeerId(pair.Key), pair => pair.Value.Item2);
        var nodes = Array.ConvertAll(Names, name => Node(
            name,
            by: isProtected ? new Ed25519PeerAuthenticator(keys[name].Item1, known) : null,
            more: isProtected ? Filter : Throttle,
            detours: detours));
        var replicas = Array.ConvertAll(
            nodes, node => node.System.ActorOf(Raft.Props(NoTimeout, new Random(1)), "replica"));
        Array.ForEach(nodes, node => node.Circuits.RegisterMessages(typeof(Raft).Assembly));
        if (detours)
            Array.ForEach(nodes, node => node.Circuits.SetMembership(1, known.Keys));
        foreach (var (node, replica) in nodes.Zip(replicas))
        {
            var peers = await Task.WhenAll(
                nodes.Where(other => other != node).Select(other => FindAsync(node, other, overCircuits)));
            replica.Tell(new Start(peers));
        }
        return (nodes, replicas);
    }

    private static async Task<IActorRef> FindAsync(RemoteNode from, RemoteNode to, bool overCircuits)
    {
        var address = to.AddressOf("replica");
        if (!overCircuits)
            return await from.System.ActorSelection(address).ResolveOne(Wait);
        from.Circuits.AddPeer(to.System.Name, address);
        return from.Circuits.GetActor(to.System.Name);
    }

    private static Task<bool[]> SetAsync(RemoteNode node, RemoteNode[] others, ThrottleMode mode) =>
        Task.WhenAll(others.Select(other =>
            ((IRemoteActorRefProvider)((ExtendedActorSystem)node.System).Provider).Transport.ManagementCommand(
                new SetThrottle(other.Address.WithProtocol("akka"), ThrottleTransportAdapter.Direction.Both, mode))));

    private static async Task<string[]> ReadAsync(IActorRef replica) =>
        [.. (await replica.Ask<LogContents>(new GetLog(), Wait)).Entries.Select(entry => entry.Value).OfType<string>()];

    private Task ElectAsync(IActorRef replica)
    {
        replica.Tell(new StandAfter(TimeSpan.Zero, Term: 0));
        return AwaitAssertAsync(
            async () => Assert.Equal(1, (await replica.Ask<LogContents>(new GetLog(), Wait)).CommitIndex), Wait);
    }

    private Task AwaitLogAsync(IActorRef replica, string[] expected) =>
        AwaitAssertAsync(async () => Assert.Equal(expected, await ReadAsync(replica)), Wait);
}
