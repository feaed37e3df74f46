using Akka.Actor;
using Akka.Event;
using Akka.Routing;
using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.References;

/// <summary>Messages to the path of a peer's reference, over real Akka.Remote on loopback.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
public sealed class PathTests : RemoteNetworkTest
{
    private const string Warnings = "akka.loglevel = WARNING\n";

    private const string Filter = """
        akka.remote.adapters.creto = "CretoAkka.Sessions.RemoteFilter,CretoAkka"
        akka.remote.dot-netty.tcp.applied-adapters = ["creto"]
        """;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("b")]
    [InlineData("..")]
    [InlineData("a/b #1 *?%41 ~41 ü")]
    public async Task Every_way_to_a_path_reaches_the_peer_in_the_order_of_sending(string name)
    {
        var (a, b) = (Node("a"), Node("b"));
        var target = CreateTestProbe(b, "target");
        a.Circuits.AddPeer(name, b.AddressOf("target"));
        var peer = a.Circuits.GetActor(name);
        var resolved = await a.System.ActorSelection(peer.Path).ResolveOne(Wait);
        var identified = (await peer.Ask<ActorIdentity>(new Identify(1), Wait)).Subject;

        a.System.ActorSelection(peer.Path).Tell(1);
        peer.Tell(2);
        a.System.ActorSelection($"{peer.Path}").Tell(3);
        Resolve(a, peer.Path.ToSerializationFormat()).Tell(4);
        a.System.ActorOf(new RoundRobinGroup($"{peer.Path}").Props()).Tell(5);

        Assert.Equal([1, 2, 3, 4, 5], target.ReceiveN(5, Wait));
        Assert.Same(peer, resolved);
        Assert.Same(peer, identified);
    }

    [Fact]
    public async Task A_sender_that_is_forwarded_to_a_plain_remote_actor_gets_its_reply()
    {
        var (a, b, c) = (Node("a"), Node("b"), Node("c"));
        var (front, worker) = (CreateTestProbe(b, "target"), CreateTestProbe(c, "worker"));
        a.Circuits.AddPeer("b", b.AddressOf("target"));

        var answer = a.Circuits.GetActor("b").Ask<string>("question", Wait);
        b.System.ActorSelection(c.AddressOf("worker")).Tell(front.ExpectMsg<string>(Wait), front.LastSender);
        worker.ExpectMsg("question", Wait);
        worker.LastSender.Tell("answer");

        Assert.Equal("answer", await answer);
    }

    [Fact]
    public void A_selection_of_a_senders_path_reaches_that_sender()
    {
        var (a, b) = (Node("a"), Node("b"));
        var (asker, target) = (CreateTestProbe(a.System), CreateTestProbe(b, "target"));
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        a.Circuits.GetActor("b").Tell("question", asker);
        target.ExpectMsg("question", Wait);

        b.System.ActorSelection(target.LastSender.Path).Tell("answer");

        asker.ExpectMsg("answer", Wait);
        Assert.Equal(target.LastSender, Resolve(b, target.LastSender.Path.ToSerializationFormat()));
    }

    [Fact]
    public void A_path_still_leads_to_a_peer_that_was_removed_and_added_again()
    {
        var (a, b) = (Node("a"), Node("b"));
        var target = CreateTestProbe(b, "target");
        var path = a.Circuits.GetActor("b").Path;

        a.Circuits.RemovePeer("b");
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        a.System.ActorSelection(path).Tell("again");

        target.ExpectMsg("again", Wait);
    }

    [Theory]
    [InlineData("/creto")]
    [InlineData("/creto/nobody")]
    [InlineData("/creto/*")]
    [InlineData("/creto/b/0")]
    [InlineData("/creto/b/$ask-")]
    [InlineData("/creto/b/10000000000000000")]
    [InlineData("/creto/b/1/1")]
    [InlineData("/creto/%#x")]
    public async Task A_path_that_names_no_reference_makes_a_dead_letter_and_no_peer(string path)
    {
        var a = Node("a");
        a.Circuits.AddPeer("b");
        a.System.EventStream.Subscribe(TestActor, typeof(DeadLetter));
        var selection = new ActorSelection(((ExtendedActorSystem)a.System).Provider.RootGuardian, path);

        selection.Tell("lost");

        Assert.Equal("lost", ExpectMsg<DeadLetter>(Wait).Message);
        Assert.Null((await selection.Ask<ActorIdentity>(new Identify(1), Wait)).Subject);
        Assert.Equal(["b"], a.Circuits.GetPeers().Select(peer => peer.Peer.Value));
    }

    [Theory]
    [InlineData("keys", false)]
    [InlineData("keys", true)]
    [InlineData("akka.remote.untrusted-mode = on", false)]
    [InlineData("akka.remote.untrusted-mode = on", true)]
    [InlineData(Filter, false)]
    [InlineData(Filter, true)]
    public async Task A_protected_node_refuses_messages_to_a_path_with_one_warning(string protection, bool isRemote)
    {
        using var keys = new Ed25519PeerAuthenticator(
            Ed25519PeerAuthenticator.CreateKeyPair().PrivateKey, new Dictionary<PeerId, byte[]>());
        var a = protection == "keys"
            ? Node("a", by: keys, more: Warnings + "akka.remote.keys-protect-remoting = off")
            : Node("a", more: Warnings + protection);
        a.Circuits.AddPeer("b", CreateTestProbe().Ref);
        var peer = a.Circuits.GetActor("b");
        IgnoreMessages(Pauses.IsWarning);
        a.System.EventStream.Subscribe(TestActor, typeof(Warning));
        var byPath = Resolve(isRemote ? Node("stranger") : a, peer.Path.ToSerializationFormatWithAddress(a.Address));

        byPath.Tell("one", ActorRefs.NoSender);
        byPath.Tell("two", ActorRefs.NoSender);

        Assert.Contains(
            "Tell the reference from GetActor", $"{ExpectMsg<Warning>(Wait).Message}", StringComparison.Ordinal);
        Assert.NotEqual(peer, byPath);
        Assert.Equal(
            CircuitState.Closed,
            (await a.System.ActorSelection(peer.Path).Ask<Position>(new GetState("b"), Wait)).State);
        Assert.Equal(0, a.Circuits.GetMessages("b").Ledger.Accepted);
        a.System.Log.Warning("last");
        Assert.Equal("last", $"{ExpectMsg<Warning>(Wait).Message}");
    }

    private static IActorRef Resolve(RemoteNode at, string path) =>
        ((ExtendedActorSystem)at.System).Provider.ResolveActorRef(path);
}
