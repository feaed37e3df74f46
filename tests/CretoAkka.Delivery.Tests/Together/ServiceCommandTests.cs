using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a has members, and an operator who looks at a database that is no peer.</summary>
[Trait("Rule", "peers")]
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
    public void With_room_for_unknown_peers_a_handle_adds_its_peer_which_frees_that_room_at_its_first_call()
    {
        Start($"{Members}\ncreto.quorum.max-unknown-peers = 1", "abc");

        A.Circuits.For(Database);

        var settings = A.Circuits.GetSettings(Database);
        Assert.True(A.Circuits.TryAcquire(Database, out _));
        A.Circuits.For("cache");
        Assert.True(A.Circuits.UpdateSettings("cache", settings with { EarlyProbes = false }));
        Assert.Equal(["b", "c", "cache", Database], A.Circuits.GetPeers().Select(peer => peer.Peer.Value));
    }

    [Fact]
    public void An_unused_handle_gives_its_place_to_a_client_and_still_works()
    {
        Start($"{Members}\ncreto.quorum.max-unknown-peers = 1", "abc");
        var handle = A.Circuits.For(Database);
        var client = Network.Start("client").Circuits;

        client.AddPeer("a", VirtualNode.AddressOf("a"));
        client.Send("a", "request");
        Pass(2);

        Assert.Contains("request", A.Received.Messages);
        Assert.True(handle.ExecuteAsync(static _ => Task.FromResult(7)).AsTask().IsCompletedSuccessfully);
    }

    [Theory]
    [InlineData("report")]
    [InlineData("evidence")]
    [InlineData("send")]
    public void Handles_do_not_get_made_up_names_around_the_limit_on_unknown_peers(string use)
    {
        Start($"{Members}\ncreto.quorum.max-unknown-peers = 1", "abc");

        foreach (var handle in Enumerable.Range(0, 5).Select(i => A.Circuits.For($"made-up-{i}")))
        {
            if (use == "send")
                handle.Send("hello");
            else if (use == "report")
                handle.RecordFailure();
            else
                Record.Exception(() => A.Circuits.ReportEvidence(handle.Peer, Quorums.EvidenceKind.Equivocation));
            Network.Settle();
        }

        Assert.Equal(3, A.Circuits.GetPeers().Count);
    }

    private object Command(ICommand command)
    {
        A.Circuits.Supervisor.Tell(command, A.Replica);
        Network.Settle();
        return A.Received.Messages[^1];
    }
}
