using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.KnownPeers;

/// <summary>Peers that server a added on first use, and that have since disappeared.</summary>
[Trait("Rule", "peers")]
[Trait("Category", "CpuBound")]
public sealed class GonePeerTests : TwoNodes
{
    private IEnumerable<string> Peers => A.Circuits.GetPeers().Select(peer => peer.Peer.Value);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public void Clients_that_have_gone_make_room_for_new_ones(bool getReplies)
    {
        StartServer("creto.circuit-breaker.max-peers = 2");
        Visit("stays", getReplies);

        for (var i = 0; i < 4; i++)
            Visit($"job-{i}", getReplies).Dispose();

        Assert.Equal(["job-3", "stays"], Peers);
        Assert.Equal(["stays", "job-0", "job-1", "job-2", "job-3"], A.Received.Messages);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public void A_client_is_forgotten_when_it_has_been_gone_for_retain_record(bool getsReplies)
    {
        StartServer("creto.quorum.retain-record = 60s");
        Visit("stays", getsReplies);
        Visit("job", getsReplies).Dispose();

        Pass(59);
        Assert.Equal(["job", "stays"], Peers);
        Pass(10);

        Assert.Equal(["stays"], Peers);
    }

    [Fact]
    public void A_forgotten_client_that_returns_has_nothing_delivered_twice()
    {
        StartServer("creto.quorum.retain-record = 2s");
        var client = Visit("returns", getsReply: false);
        Network.Wire("a", "returns").IsCut = true;
        client.Circuits.Send("a", "unacknowledged");
        Pass(0.1);
        Network.Wire("returns", "a").IsCut = true;
        Pass(10);
        Visit("job", getsReply: false).Dispose();
        Network.PassUntil(() => !Peers.Any(), Seconds(10));

        Network.Wire("a", "returns").IsCut = Network.Wire("returns", "a").IsCut = false;
        Network.PassUntil(() => client.Circuits.GetMessages("a").Ledger.Pending == 0, Seconds(60));

        Assert.Equal(["returns", "unacknowledged", "job"], A.Received.Messages);
    }

    [Fact]
    public void A_client_with_a_long_keep_alive_is_not_gone_between_its_checks()
    {
        StartServer("creto.circuit-breaker.max-peers = 1");
        Visit("quiet", getsReply: false, "creto.session.keep-alive = 20s");

        Network.Start("late").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Pass(45);

        Assert.Equal(["quiet"], Peers);
        Assert.DoesNotContain(A.Warnings, warning => warning.Contains("replaces", StringComparison.Ordinal));
    }

    [Fact]
    public void An_open_peer_is_replaced_before_any_idle_one_however_many_there_are()
    {
        StartServer("creto.circuit-breaker.max-peers = 300");
        for (var i = 0; i < 300; i++)
            A.Circuits.RecordSuccess($"peer-{i}");
        Trip("peer-250");
        Pass(1);

        A.Circuits.RecordSuccess("new");

        Assert.Equal((300, null), (Peers.Count(), A.Circuits.FindPeer("peer-250")));
    }

    [Fact]
    public void An_open_peer_is_not_forgotten_while_calls_ask_for_it()
    {
        StartServer("creto.quorum.retain-record = 5s");
        Trip("wanted");
        Trip("unwanted");

        for (var i = 0; i < 4; i++)
        {
            Assert.False(A.Circuits.TryAcquire("wanted", out _));
            Pass(3);
        }

        Assert.Equal(["wanted"], Peers);
        Assert.Equal(CircuitState.Closed, A.Circuits.For("unwanted").State);
    }

    [Theory]
    [InlineData("member")]
    [InlineData("quarantined")]
    [InlineData("forced")]
    [InlineData("added")]
    public void An_open_peer_that_matters_is_neither_replaced_nor_forgotten(string why)
    {
        StartServer("creto.circuit-breaker.max-peers = 1\ncreto.quorum { retain-record = 5s, max-unknown-peers = 1 }");
        Trip("x");
        if (why == "member")
            A.Circuits.SetMembership(1, ["a", "x", "y", "z"]);
        else if (why == "quarantined")
            A.Circuits.ReportEvidence("x", EvidenceKind.Equivocation);
        else if (why == "forced")
            A.Circuits.Supervisor.Tell(new CircuitProtocol.ForceOpen("x"));
        else
            A.Circuits.AddPeer("x");

        Pass(10);

        Assert.Throws<PeerLimitException>(() => A.Circuits.For("new"));
        Assert.Equal(["x"], Peers);
    }

    [Fact]
    public void A_peer_for_which_the_application_reports_a_success_is_no_longer_a_client()
    {
        StartServer("");
        Visit("job", getsReply: false);
        Assert.True(A.Circuits.FindPeer("job")!.IsClient);

        A.Circuits.RecordSuccess("job");

        Assert.False(A.Circuits.FindPeer("job")!.IsClient);
    }

    private void StartServer(string hocon) => Network.Start("a", hocon: hocon);

    private void Trip(string peer)
    {
        while (A.Circuits.GetState(peer) == CircuitState.Closed)
            A.Circuits.RecordFailure(peer);
    }

    private VirtualNode Visit(string name, bool getsReply, string hocon = "")
    {
        var client = Network.Start(name, hocon: hocon);
        client.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        client.Circuits.GetActor("a").Tell(name, client.Received);
        Network.PassUntil(() => A.Received.Messages.Contains(name), Seconds(30));
        if (getsReply)
        {
            A.Received.Senders[^1].Tell("reply", ActorRefs.NoSender);
            Network.PassUntil(() => client.Received.Messages.Count == 1, Seconds(5));
        }
        Pass(2);
        return client;
    }
}
