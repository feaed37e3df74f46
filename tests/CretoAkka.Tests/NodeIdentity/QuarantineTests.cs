using Akka.Actor;
using Akka.Remote;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.NodeIdentity;

/// <summary>Two nodes of which one has quarantined the other, over real Akka.Remote.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
public sealed class QuarantineTests : RemoteNetworkTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Both_nodes_say_once_that_a_process_must_restart_until_one_has(string restarted)
    {
        var (a, b) = (Node("a"), Node("b"));
        Meet(a, b);
        foreach (var node in new[] { a, b })
            node.System.EventStream.Subscribe(TestActor, typeof(ConnectionQuarantined));

        ((IRemoteActorRefProvider)((ExtendedActorSystem)a.System).Provider).Quarantine(
            b.Address, AddressUidExtension.Uid(b.System));

        ExpectMsgAllOf(Patience, new ConnectionQuarantined("b", false), new ConnectionQuarantined("a", IsByPeer: true));
        AwaitAssert(() => Assert.True(a.Circuits.GetStats("b").Trips > 1), Patience);
        AwaitAssert(() => Assert.True(b.Circuits.GetStats("a").Trips > 1), Patience);
        Assert.True(a.Circuits.FindPeer("b")!.NeedsRestart);
        Assert.True(b.Circuits.FindPeer("a")!.NeedsRestart);
        Assert.False(HasMessages);

        var (old, other) = restarted == "a" ? (a, b) : (b, a);
        await old.System.Terminate();
        Meet(Node(restarted, old.Port), other);
        AwaitAssert(() => Assert.False(other.Circuits.FindPeer(restarted)!.NeedsRestart), Patience);
        Assert.Equal(CircuitState.Closed, other.Circuits.GetState(restarted));
    }

    private void Meet(RemoteNode one, RemoteNode other)
    {
        foreach (var (from, to) in new[] { (one, other), (other, one) })
        {
            from.Circuits.AddPeer(to.System.Name, to.AddressOf("target"));
            from.Circuits.Send(to.System.Name, "hello");
        }
        foreach (var (from, to) in new[] { (one, other), (other, one) })
            AwaitAssert(() => Assert.True(from.Circuits.GetMessages(to.System.Name).IsEstablished), Patience);
    }
}
