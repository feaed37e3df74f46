using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Targets;

/// <summary>Nodes with signing keys. Node b has further actors beside its target, which a tries to reach.</summary>
[Trait("Rule", "authentication")]
public sealed class OpenPathTests : ThreeMembers
{
    private const string Setting = "creto.session.open-paths";

    private readonly List<string> _got = [];

    public OpenPathTests()
    {
        var keys = "abc".ToDictionary(name => (PeerId)$"{name}", _ => Ed25519PeerAuthenticator.CreateKeyPair());
        var publicKeys = keys.ToDictionary(key => key.Key, key => key.Value.PublicKey);
        Network.Authenticators = name => new Ed25519PeerAuthenticator(keys[name].PrivateKey, publicKeys);
    }

    [Theory]
    [InlineData("", "/user/store", false)]
    [InlineData("/user/store", "/user/store", true)]
    [InlineData("/user/store", "/user/store/child", false)]
    [InlineData("/user/store", "/user/store-2", false)]
    [InlineData("/user/store/*", "/user/store/child", true)]
    [InlineData("/user/store/*", "/user/store", false)]
    [InlineData("/user/store/*", "/user/store-2", false)]
    [InlineData("/user/*", "/user/store/child", true)]
    public void A_peer_reaches_another_actor_only_if_its_path_is_open(string entry, string path, bool isOpen)
    {
        Start($"{Setting} = [\"{entry}\"]");
        Create(B, "store", "store-2");

        A.Circuits.GetActor("b", path).Tell("by path");
        Drain(1);
        A.Circuits.UpdatePeer("b", At("b", path));
        A.Circuits.Send("b", "as the target");
        Drain(1);

        Assert.Equal(isOpen ? [$"{path}: by path", $"{path}: as the target"] : [], _got);
    }

    [Fact]
    public void Without_keys_a_peer_reaches_every_actor()
    {
        Network.Authenticators = _ => null;
        Start();
        Create(B, "store");

        A.Circuits.GetActor("b", "/user/store").Tell("write");
        Drain(1);

        Assert.Equal(["/user/store: write"], _got);
    }

    [Theory]
    [InlineData("/user/store", false)]
    [InlineData("/user/store", true)]
    [InlineData("/user/nobody", false)]
    [InlineData("/user/nobody", true)]
    public void Both_nodes_name_the_setting_once_and_an_Ask_fails_at_once(string path, bool isTarget)
    {
        Start();
        Create(B, "store");
        if (isTarget)
            A.Circuits.UpdatePeer("b", At("b", path));
        var actor = A.Circuits.GetActor("b", path);

        actor.Tell("write");
        var answer = actor.Ask<string>("write", TimeSpan.FromMinutes(5));
        Network.PassUntil(() => answer.IsCompleted, Seconds(1));
        Pass(40);

        var reason = $"b has not opened {path} to its peers. Add that path to {Setting} there.";
        var refusal = Assert.IsType<MessageRefusedException>(answer.Exception!.InnerException);
        Assert.EndsWith(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal([$"A String does not reach b: {reason}"], A.Warnings);
        Assert.Matches($"^A message of a for {path} is refused, .* {Setting}$", Assert.Single(B.Warnings));
        Assert.Equal((2, 0), (A.Circuits.FindPeer("b")!.LostMessages, A.Circuits.GetStats("b").Failures));
    }

    [Fact]
    public void Refused_messages_hold_up_no_others_also_beyond_a_queue_and_after_a_restart()
    {
        Start();
        var store = A.Circuits.GetActor("b", "/user/store");
        for (var round = 0; round < 2; round++)
        {
            Network.Start("b");
            Create(B, "store");
            Network.Introduce();
            for (var number = 0; number < 3000; number++)
            {
                store.Tell(number % 1000 == 0 ? Block(200_000) : number);
                A.Circuits.Send("b", number);
            }
            Drain(5);

            Assert.Equal(Enumerable.Range(0, 3000), Numbers);
            Assert.Empty(_got);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Neither_a_relay_nor_a_detour_reaches_a_closed_actor(bool isDetour)
    {
        Start($"{Members}\ncreto.session.detours = {(isDetour ? "on" : "off")}", "abc");
        Create(B, "store");
        Cut();
        Network.PassUntil(
            () => isDetour ? A.Circuits.FindPeer("b")!.Via == "c" : State == CircuitState.Open, Seconds(10));
        Deliver("open");

        (isDetour ? A : C).Circuits.UpdatePeer("b", At("b", "/user/store"));
        Deliver("closed");

        Assert.Equal(["open"], B.Received.Messages);
        Assert.Empty(_got);
        Assert.Contains(B.Warnings, line => line.Contains(Setting, StringComparison.Ordinal));

        void Deliver(string text)
        {
            if (isDetour)
                A.Circuits.Send("b", text);
            else
                A.Circuits.Relay("b", text);
            Pass(2);
        }
    }

    [Theory]
    [InlineData("/user/client")]
    [InlineData(null)]
    public void Replies_reach_a_closed_actor_even_if_the_peer_takes_it_for_the_target(string? listedAs)
    {
        Start();
        if (listedAs is not null)
            B.Circuits.UpdatePeer("a", At("a", listedAs));
        Create(A, "client");
        Pass(3);

        for (var round = 1; round <= 2; round++)
        {
            A.System.ActorSelection("/user/client").Tell(new Request(A.Circuits.GetActor("b")));
            Pass(1);
            B.Received.Senders[^1].Tell($"reply {round}");
            Pass(1);
        }

        Assert.Equal(["/user/client: reply 1", "/user/client: reply 2"], _got);
        Assert.Empty(A.Warnings.Concat(B.Warnings));
    }

    [Theory]
    [InlineData("its own address")]
    [InlineData("its own actor")]
    [InlineData("another peer")]
    [InlineData("a connection")]
    public void A_client_reaches_a_target_of_any_name_without_a_setting(string shownBy)
    {
        var own = $"creto.circuit-breaker.peers.b.address = \"{At("b", "/user/raft")}\"";
        Network.Start("b", hocon: shownBy == "its own address" ? own : "");
        var raft = Create(B, "raft");
        if (shownBy == "its own actor")
            B.Circuits.AddPeer("b", raft);
        if (shownBy == "another peer")
            B.Circuits.AddPeer("c", At("c", "/user/raft"));
        if (shownBy == "a connection")
            B.Circuits.Connect("c", "/user/raft", new Pipe(new(1)));

        Network.Start("a").Circuits.AddPeer("b", At("b", "/user/raft"));
        A.Circuits.Send("b", "request");
        Drain(1);

        Assert.Equal(["/user/raft: request"], _got);
    }

    [Theory]
    [InlineData("its own address is listed")]
    [InlineData("that peer is no member")]
    [InlineData("that peer has no session")]
    [InlineData("that peer is a local actor")]
    public void The_path_of_another_peer_is_not_taken_for_the_target_if(string fact)
    {
        Start(fact switch
        {
            "its own address is listed" => $"creto.circuit-breaker.peers.b.address = \"{VirtualNode.AddressOf("b")}\"",
            "that peer is no member" => Members,
            "that peer has no session" => "creto.circuit-breaker.peers.archive.session = off",
            _ => "",
        });
        var store = Create(B, "store");
        if (fact == "that peer is a local actor")
            B.Circuits.AddPeer("archive", store);
        else
            B.Circuits.AddPeer("archive", At("archive", "/user/store"));

        A.Circuits.GetActor("b", "/user/store").Tell("write");
        Drain(1);

        Assert.Empty(_got);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(true, "/user/log")]
    [InlineData(false, "")]
    public void Messages_wait_for_a_node_that_has_yet_to_add_its_peers(bool addsThem, string entry)
    {
        Create(Network.Start("b", hocon: $"{Setting} = [\"{entry}\"]"), "raft");
        Network.Start("a").Circuits.AddPeer("b", At("b", "/user/raft"));
        A.Circuits.Send("b", "early");
        Pass(3);
        Assert.Empty(_got);

        if (addsThem)
            B.Circuits.AddPeer("a", At("a", "/user/raft"));
        Drain(40);

        Assert.Equal(addsThem ? ["/user/raft: early"] : [], _got);
        Assert.Equal(!addsThem, A.Warnings.Any(line => line.Contains("has not opened", StringComparison.Ordinal)));
        Assert.All(A.Warnings, line => Assert.Contains(Setting, line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("b")] // The node itself.
    [InlineData("c d")]
    public void The_address_of_one_peer_opens_nothing_once_the_others_disagree(string others)
    {
        Create(Network.Start("b"), "raft", "store");
        B.Circuits.AddPeer("a", At("a", "/user/store"));
        Network.Start("a").Circuits.AddPeer("b", At("b", "/user/store"));
        Pass(3);

        foreach (var other in others.Split(' '))
            B.Circuits.AddPeer(other, At(other, "/user/raft"));
        Pass(1);
        A.Circuits.Send("b", "write");
        Drain(1);
        A.Circuits.UpdatePeer("b", At("b", "/user/raft"));
        A.Circuits.Send("b", "vote");
        Drain(1);

        Assert.Equal(["/user/raft: vote"], _got);
    }

    [Fact]
    public void The_target_stays_open_to_a_client_when_the_last_peer_is_removed()
    {
        Create(Network.Start("b"), "raft");
        B.Circuits.AddPeer("c", At("c", "/user/raft"));
        Network.Start("a").Circuits.AddPeer("b", At("b", "/user/raft"));
        Pass(3);

        B.Circuits.RemovePeer("c");
        Pass(2);
        A.Circuits.Send("b", "request");
        Drain(1);

        Assert.Equal(["/user/raft: request"], _got);
    }

    [Theory]
    [InlineData("user/log")]
    [InlineData("/system/log")]
    [InlineData("/user/creto")]
    [InlineData("/user/shard-*")]
    [InlineData("/user/*/log")]
    [InlineData("/*")]
    [InlineData("/user/log/")]
    public void An_entry_that_opens_no_actor_is_refused(string entry) => Assert.Contains(
        "like /user/log or /user/shards/*",
        Assert.Throws<CretoConfigurationException>(
            () => CretoConfiguration.Reference.WithText($"{Setting} = [\"{entry}\"]", "test").ToSettings()).Message,
        StringComparison.Ordinal);

    private static string At(string node, string path) => $"akka.tcp://{node}@{node}:1{path}";

    private IActorRef Create(VirtualNode node, params string[] names)
    {
        var got = _got;
        var actors = Array.ConvertAll(names, name => node.System.ActorOf(Props.Create(() => new Inner(got)), name));
        Network.Settle();
        return actors[0];
    }

    private sealed record Request(IActorRef To);

    private sealed class Inner : ReceiveActor
    {
        public Inner(List<string> got)
        {
            if (Self.Path.Name != "child")
                Context.ActorOf(Props.Create(() => new Inner(got)), "child");
            Receive<Request>(request => request.To.Tell("request"));
            ReceiveAny(message => got.Add($"{Self.Path.ToStringWithoutAddress()}: {message}"));
        }
    }
}
