using Akka.Actor;
using Akka.Event;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Setups;

[Trait("Rule", "settings")]
public sealed class MissingProviderTests
{
    private const string Quiet = "akka { loggers = [], stdout-loglevel = OFF }\n";
    private const string Remoting =
        "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }";

    [Theory]
    [InlineData("", 1)]
    [InlineData(Remoting, 0)]
    public async Task A_node_with_remote_peers_warns_once_if_it_has_no_remote_provider(string hocon, int warnings) =>
        Assert.Equal(warnings, await WarningsAsync(ActorSystem.Create("a", Quiet + hocon), AddRemote));

    [Fact]
    public async Task A_test_in_virtual_time_needs_no_provider() =>
        Assert.Equal(0, await WarningsAsync(ActorSystem.Create("a", VirtualCircuits.Setup(hocon: Quiet)), AddRemote));

    [Fact]
    public async Task A_connection_of_the_application_needs_no_provider() => Assert.Equal(
        0,
        await WarningsAsync(
            ActorSystem.Create("a", Quiet), (circuits, peer) => circuits.ExpectConnection(peer, "/user/replica")));

    [Fact]
    public async Task A_local_address_needs_no_provider() => Assert.Equal(
        0,
        await WarningsAsync(
            ActorSystem.Create("a", Quiet), (circuits, peer) => circuits.AddPeer(peer, $"akka://a/user/{peer}")));

    private static void AddRemote(PeerCircuits circuits, string peer) =>
        circuits.AddPeer(peer, $"akka.tcp://{peer}@127.0.0.1:{NodeFiles.FreePort()}/user/replica");

    private static async Task<int> WarningsAsync(ActorSystem system, Action<PeerCircuits, string> add)
    {
        using (system)
        {
            var (circuits, log) = (PeerCircuits.Get(system), new RecordingRef(system));
            system.EventStream.Subscribe(log, typeof(Warning));
            foreach (var peer in new[] { "b", "c" })
            {
                add(circuits, peer);
                await circuits.Supervisor.Ask<IReply>(new Send(peer, "vote", Receipt: true), Await.Limit);
                circuits.RemovePeer(peer); // Otherwise the shutdown would wait for the vote.
            }
            return log.Messages.Count(warning => $"{warning}".Contains("no remote provider", StringComparison.Ordinal));
        }
    }
}
