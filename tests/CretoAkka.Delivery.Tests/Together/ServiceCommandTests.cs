using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a has members, and an operator who looks at a database that is no peer.</summary>
[Trait("Decision", "D19")]
public sealed class ServiceCommandTests : ThreeMembers
{
    private const string Database = "database";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Queries_answer_before_the_first_call_and_after_the_service_was_forgotten(bool wasForgotten)
    {
        Start($"{Members}\ncreto.quorum.retain-record = 5s", "abc");
        if (wasForgotten)
        {
            A.Circuits.Reset(Database);
            Fail(Database);
            Network.PassUntil(() => A.Circuits.FindPeer(Database) is null, Seconds(10));
        }

        Assert.Equal(CircuitState.Closed, A.Circuits.GetState(Database));
        Assert.Equal(0, A.Circuits.GetStats(Database).Trips);
        Assert.Equal(A.Circuits.GetTimeout(Database), A.Circuits.GetLatencyStats(Database, "kind").Timeout);
        Assert.Equal(CircuitState.Closed, A.Circuits.For(Database).State);
        Assert.IsType<Position>(Command(new GetState(Database)));
        Assert.Null(A.Circuits.FindPeer(Database));
    }

    [Theory]
    [InlineData("method")]
    [InlineData("handle")]
    [InlineData("command")]
    public void A_service_can_be_forced_and_reset_before_its_first_call(string way)
    {
        Start(Members, "abc");

        if (way == "method")
            _ = (A.Circuits.ForceOpen("x"), A.Circuits.ForceClose("y"), A.Circuits.Reset("z"));
        else if (way == "handle")
            _ = (A.Circuits.For("x").ForceOpen(), A.Circuits.For("y").ForceClose(), A.Circuits.For("z").Reset());
        else
            _ = (Command(new ForceOpen("x")), Command(new ForceClose("y")), Command(new Reset("z")));

        Assert.Equal(
            [CircuitMode.ForcedOpen, CircuitMode.ForcedClosed, CircuitMode.Automatic],
            A.Circuits.GetPeers().Skip(2).Select(peer => peer.Stats.Mode));
    }

    [Fact]
    public void With_room_for_unknown_peers_a_handle_adds_its_service_and_takes_none_of_that_room()
    {
        Start($"{Members}\ncreto.quorum.max-unknown-peers = 1", "abc");

        A.Circuits.For(Database);

        Assert.True(A.Circuits.UpdateSettings(Database, A.Circuits.GetSettings(Database) with { EarlyProbes = false }));
        A.Circuits.For("cache");
        A.Circuits.RecordSuccess("unknown");
        Assert.Equal(["b", "c", "cache", Database, "unknown"], A.Circuits.GetPeers().Select(peer => peer.Peer.Value));
    }

    private object Command(ICommand command)
    {
        A.Circuits.Supervisor.Tell(command, A.Replica);
        Network.Settle();
        return A.Received.Messages[^1];
    }
}
