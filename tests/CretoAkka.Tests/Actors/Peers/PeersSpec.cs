using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Peers;

[Trait("Rule", "peers")]
public class PeersSpec() : CircuitTestKit(maxPeers: 2)
{
    private const string Address = "akka.tcp://other@127.0.0.1:1/user/target";

    [Fact]
    public async Task At_the_limit_an_idle_peer_that_was_added_on_first_use_is_evicted()
    {
        for (var name = 0; name < 100; name++)
            Assert.Equal(name, await Circuits.ExecuteAsync($"once-{name}", _ => ValueTask.FromResult(name)));
        Assert.Equal(CircuitState.Closed, Circuits.GetState("new"));
        Circuits.AddPeer("new");
        Assert.Equal(["new", "once-99"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());
    }

    [Fact]
    public void The_least_recently_used_peer_is_evicted()
    {
        Circuits.RecordSuccess("1", TimeSpan.Zero);
        Circuits.RecordSuccess("2", TimeSpan.Zero);
        Pass(TimeSpan.FromSeconds(1));
        Circuits.RecordSuccess("1", TimeSpan.Zero);
        Circuits.RecordSuccess("3", TimeSpan.Zero);
        Assert.Equal(["1", "3"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());
    }

    [Fact]
    public void A_peer_whose_last_call_failed_is_evicted_last_and_keeps_its_failures()
    {
        Circuits.RecordFailure("1");
        Pass(TimeSpan.FromSeconds(1));
        Circuits.RecordSuccess("2");
        Circuits.AddPeer("3");
        Assert.Equal(["1", "3"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());

        Circuits.RecordSuccess("4");
        Assert.Equal(["3", "4"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());

        Fail("1", 2);
        Assert.Equal(CircuitState.Open, Circuits.GetState("1"));
    }

    [Fact]
    public void A_success_without_a_latency_is_a_use()
    {
        Circuits.RecordSuccess("1");
        Circuits.RecordSuccess("2");
        Pass(TimeSpan.FromSeconds(1));
        Circuits.RecordSuccess("1");
        Circuits.RecordSuccess("3");
        Assert.Equal(["1", "3"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());
    }

    [Fact]
    public async Task A_peer_with_a_running_call_is_not_evicted()
    {
        var hangs = Circuits.ExecuteAsync("1", static _ => new ValueTask<int>(new TaskCompletionSource<int>().Task))
            .AsTask();
        Pass(TimeSpan.FromMilliseconds(100));
        Circuits.RecordSuccess("2");
        Circuits.RecordSuccess("3");
        Assert.Equal(["1", "3"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());

        Pass(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAsync<CircuitTimeoutException>(() => hangs);
        Assert.Equal(1, Circuits.GetStats("1").Timeouts);
    }

    [Fact]
    public async Task Peers_that_are_added_explicitly_are_not_evicted_even_if_they_are_cut_off()
    {
        Fail("1", 3);
        Assert.Equal("1", ExpectMsg<CircuitOpened>().Peer.Value);
        Circuits.AddPeer("1");
        Circuits.AddPeer("2");

        var call = Circuits.ExecuteAsync("3", _ => ValueTask.FromResult(1));
        await Assert.ThrowsAsync<PeerLimitException>(async () => await call);
        Assert.Throws<PeerLimitException>(() => Circuits.AddPeer("3"));
        Circuits.Supervisor.Tell(new GetStats("3"), TestActor);
        Assert.Equal("3", ExpectMsg<PeerUnknown>().Peer.Value);
        Assert.Equal(["1", "2"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());
    }

    [Fact]
    public void Removing_a_peer_makes_room()
    {
        Circuits.AddPeer("1");
        Circuits.AddPeer("2");
        Assert.True(Circuits.RemovePeer("1"));
        Circuits.AddPeer("3");
        Assert.Equal(["2", "3"], Circuits.GetStats().Keys.Select(peer => peer.Value).Order());
    }

    [Fact]
    public void Peers_of_the_settings_are_there_from_the_start_each_with_its_own()
    {
        using var system = ActorSystem.Create("declared", ConfigurationFactory.ParseString("""
            creto.circuit-breaker {
              max-peers = 2
              adaptive-timeout.enabled = off
              peers {
                "node-2" { request-timeout = 3s }
                "node-3" { }
              }
            }
            """));
        var circuits = PeerCircuits.Get(system);
        Assert.Equal(["node-2", "node-3"], circuits.GetStats().Keys.Select(peer => peer.Value).Order());
        Assert.Equal(TimeSpan.FromSeconds(3), circuits.GetTimeout("node-2"));
        Assert.Throws<PeerLimitException>(() => circuits.AddPeer("node-4"));
    }

    [Fact]
    public void A_peer_without_an_address_takes_calls_only()
    {
        Circuits.AddPeer("1");
        Circuits.Supervisor.Tell(new Send("1", "message", Receipt: true), TestActor);
        ExpectMsg<MessageRefused>();
        Assert.Null(ExpectMsg<Rejected>().RetryAfter);
        Assert.True(Circuits.TryAcquire("1", out _));
    }

    [Fact]
    public void A_peer_that_left_leaves_nothing_behind_but_its_record()
    {
        var (before, after) = (CreateTestProbe(), CreateTestProbe());
        Circuits.AddPeer("1", before.Ref);
        Fail("1", 3);
        ExpectMsg<CircuitOpened>();
        Circuits.Send("1", "waits");
        Settle();
        var actor = ActorOf("1");
        Watch(actor);

        Assert.True(Circuits.RemovePeer("1"));
        ExpectTerminated(actor);
        Assert.False(Circuits.RemovePeer("1"));

        Circuits.AddPeer("1", after.Ref);
        Assert.Equal((CircuitState.Open, 0L), (Circuits.GetStats("1").State, Circuits.GetStats("1").Failures));
        Circuits.Reset("1");
        Circuits.Send("1", "new");
        after.ExpectMsg("new");
        before.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_broadcast_reaches_the_current_peers_that_have_an_address()
    {
        var (left, there) = (CreateTestProbe(), CreateTestProbe());
        Circuits.AddPeer("1", left.Ref);
        Circuits.AddPeer("2", there.Ref);
        Assert.True(Circuits.RemovePeer("1"));
        Circuits.AddPeer("3");

        Circuits.Broadcast("all");
        there.ExpectMsg("all");
        Settle();
        left.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void An_update_of_an_unknown_peer_is_refused_and_adds_no_peer()
    {
        Assert.Throws<ArgumentException>(() => Circuits.UpdatePeer("1", Address));
        Assert.Empty(Circuits.GetStats());
    }

    private IActorRef ActorOf(PeerId peer)
    {
        var probe = CreateTestProbe();
        Sys.ActorSelection($"/user/creto/circuit-{peer}-*").Tell(new Identify(peer), probe);
        return probe.ExpectMsg<ActorIdentity>().Subject;
    }
}

/// <summary>More peers than are in use at once.</summary>
[Trait("Rule", "peers")]
public class IdlePeersSpec() : CircuitTestKit(maxPeers: 50)
{
    [Fact]
    public void Peers_that_are_in_use_are_not_evicted_while_another_is_idle()
    {
        for (var peer = 0; peer < 50; peer++)
            Circuits.RecordSuccess($"{peer}", TimeSpan.Zero);
        Pass(TimeSpan.FromSeconds(1));
        for (var peer = 0; peer < 49; peer++)
            Circuits.RecordSuccess($"{peer}", TimeSpan.Zero);

        Circuits.RecordSuccess("new", TimeSpan.Zero);

        Assert.Null(Circuits.FindPeer("49"));
        Assert.NotNull(Circuits.FindPeer("0"));
    }
}
