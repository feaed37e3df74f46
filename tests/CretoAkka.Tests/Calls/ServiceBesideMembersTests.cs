using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Tests.Calls;

/// <summary>Node a has declared its members, and calls services that are none of them.</summary>
[Trait("Rule", "peers")]
public sealed class ServiceBesideMembersTests : IDisposable
{
    private const string Database = "database";

    private readonly VirtualNetwork _network = new() { Seed = 1 };

    private PeerCircuits A => _network.Nodes["a"].Circuits;

    private IEnumerable<string> Peers => A.GetPeers().Select(peer => peer.Peer.Value).Except(["b", "c"]);

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("execute")]
    [InlineData("try")]
    [InlineData("handle")]
    [InlineData("permit")]
    public async Task A_call_creates_the_circuit_of_a_service(string way)
    {
        Start();

        if (way == "execute")
            await A.ExecuteAsync(Database, static _ => Task.CompletedTask);
        else if (way == "handle")
            await A.For(Database).ExecuteAsync(static _ => Task.CompletedTask);
        else if (way == "try")
            Assert.Null(Call(Database));
        else if (A.TryAcquire(Database, out var permit))
            A.Complete(permit, Outcome.Success);

        Assert.Equal(1, A.GetStats(Database).Successes);
    }

    [Fact]
    public void Services_that_fail_are_cut_off_and_recover_without_touching_the_quorum()
    {
        Start();
        var before = A.GetQuorum();
        string[] services = [Database, "cache", "store"];

        Array.ForEach(services, Trip);
        _network.Pass(Seconds(3));

        Assert.All(services, service => Assert.IsType<CircuitOpenException>(Call(service)));
        Assert.Equivalent(before, A.GetQuorum());
        _network.Nodes["b"].Kill();
        _network.PassUntil(() => A.GetState("b") == CircuitState.Open, Seconds(5));
        _network.PassUntil(
            () => Array.TrueForAll(services, s => Call(s) is null && A.GetState(s) == CircuitState.Closed),
            Seconds(40));
    }

    [Fact]
    public void A_name_that_a_peer_may_have_made_up_creates_nothing_and_the_error_says_what_to_do()
    {
        Start();
        var handle = A.For(Database);
        Action[] uses =
        [
            () => A.RecordFailure(Database),
            () => A.RecordSuccess(Database),
            () => A.ReportEvidence(Database, EvidenceKind.Equivocation, "proof"),
            () => A.GetActor(Database),
            () => handle.RecordFailure(),
        ];

        Assert.All(uses, use => Assert.Contains(
            "AddPeer", Assert.Throws<PeerLimitException>(use).Message, StringComparison.Ordinal));
        handle.Send("hello");
        _network.Settle();

        Assert.Contains(_network.Nodes["a"].Warnings, line => line.Contains("AddPeer", StringComparison.Ordinal));
        Assert.Equal((CircuitState.Closed, 0), (handle.State, handle.Stats.Failures));
        Assert.Empty(Peers);
    }

    [Theory]
    [InlineData(0, "x", false)]
    [InlineData(0, Database, false)]
    [InlineData(1, "x", true)]
    public void A_service_neither_takes_nor_gives_a_place_among_the_unknown_peers(int places, string name, bool isHeard)
    {
        Start($"creto.quorum.max-unknown-peers = {places}");
        Trip(Database);

        Assert.Equal(isHeard, IsHeard(name));
        Assert.False(IsHeard("y"));

        Assert.Contains(Database, Peers);
        Assert.Null(Call("cache"));
    }

    [Fact]
    public void A_service_that_sends_messages_takes_a_free_place_among_the_unknown_peers()
    {
        Start("creto.quorum.max-unknown-peers = 1");
        Assert.Null(Call(Database));

        Assert.True(IsHeard(Database));
        Assert.False(IsHeard("x"));
    }

    [Fact]
    public void At_max_peers_a_service_replaces_an_idle_one_but_no_member()
    {
        Start("creto.circuit-breaker.max-peers = 3");

        Assert.Null(Call(Database));
        Assert.Null(Call("cache"));

        Assert.Equal(["b", "c", "cache"], A.GetPeers().Select(peer => peer.Peer.Value));
        A.AddPeer("cache");
        Assert.Contains("max-peers = 3", Call(Database)!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("c")]
    [InlineData("only-called")]
    public void A_late_call_does_not_bring_back_a_member_that_has_left(string member)
    {
        Start();
        A.SetMembership(2, ["a", "b", member]);
        Assert.Null(Call(member));
        A.SetMembership(3, ["a", "b"]);
        A.RemovePeer(member);

        Assert.IsType<PeerLimitException>(Call(member));

        Assert.Null(A.FindPeer(member));
        A.AddPeer(member);
        Assert.Null(Call(member));
    }

    [Fact]
    public void A_late_call_does_not_bring_back_a_member_that_was_removed_before_it_left()
    {
        Start();
        A.RemovePeer("c");
        A.SetMembership(2, ["a", "b"]);

        Assert.IsType<PeerLimitException>(Call("c"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_service_that_was_removed_is_created_again_by_the_next_call(bool wasAdded)
    {
        Start();
        if (wasAdded)
            A.AddPeer(Database);
        Assert.Null(Call(Database));
        A.RemovePeer(Database);

        Assert.Null(Call(Database));
    }

    private void Start(string hocon = "")
    {
        const string members = "creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }";
        foreach (var name in "abc")
            _network.Start($"{name}", hocon: $"{members}\n{hocon}");
        _network.Introduce();
        _network.Pass(Seconds(3));
    }

    private bool IsHeard(string name)
    {
        var stranger = _network.Start(name).Circuits;
        stranger.AddPeer("a", VirtualNode.AddressOf("a"));
        stranger.GetActor("a").Tell(name, ActorRefs.NoSender);
        _network.Pass(Seconds(3));
        return _network.Nodes["a"].Received.Messages.Contains(name);
    }

    private void Trip(string peer)
    {
        for (var i = 0; i < 5; i++)
            Assert.IsType<IOException>(Call(peer, new IOException("down")));
    }

    // Returns the exception with which the call ends, or null.
    private Exception? Call(string peer, Exception? failure = null)
    {
        var call = A.TryExecuteAsync(peer, _ => failure is null ? Task.FromResult(1) : Task.FromException<int>(failure))
            .AsTask();
        Assert.True(call.IsCompletedSuccessfully);
        return call.Result.Rejection is { } rejection ? new CircuitOpenException(rejection) : call.Result.Error;
    }
}
