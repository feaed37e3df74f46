using Akka.Actor;
using Akka.Event;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.NodeIdentity;

/// <summary>Nodes that answer under another name than their peer's, over real Akka.Remote on loopback.</summary>
[Trait("Rule", "peers")]
[Trait("Category", "Long")]
public sealed class AnsweringNameTests : RemoteNetworkTest
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);

    private readonly RemoteNode _one;
    private readonly RecordingRef _warnings;

    public AnsweringNameTests()
    {
        _one = Node("node-1", system: "group", more: "akka.loglevel = WARNING");
        _warnings = new(_one.System);
        _one.System.EventStream.Subscribe(_warnings, typeof(Warning));
    }

    private IActorRef Two => _one.Circuits.GetActor("node-2");

    [Fact]
    public async Task A_peer_that_was_added_under_another_name_answers_and_the_log_warns_once()
    {
        var other = Echo("node2");
        _one.Circuits.AddPeer("node-2", other.AddressOf("echo"));

        Assert.Equal("node2", await Two.Ask<string>("who", Wait));
        Assert.Equal("node2", await Two.Ask<string>("who", Wait));

        Assert.Equal(["node-2"], _one.Circuits.GetPeers().Select(peer => peer.Peer.Value));
        Assert.Contains(
            $"group@127.0.0.1:{other.Port} calls itself node2, but was added as node-2",
            Assert.Single(WarningsOf("node2")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_takes_over_the_address_of_a_peer_gets_none_of_its_messages()
    {
        var three = await ReplaceTwoByThreeAsync();
        var waiting = CreateTestProbe(_one.System);
        Two.Tell("who", waiting);

        _one.Circuits.UpdatePeer("node-2", Echo("node-2").AddressOf("echo"));

        waiting.ExpectMsg("node-2", Wait);
        Assert.Contains(
            $"the node at its address group@127.0.0.1:{three.Port} is node-3",
            Assert.Single(WarningsOf("node-3")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_messages_of_a_node_that_took_over_an_address_are_its_own()
    {
        var three = await ReplaceTwoByThreeAsync();
        var target = CreateTestProbe(_one, "target");

        three.Circuits.AddPeer("node-1", _one.AddressOf("target"));
        three.Circuits.Send("node-1", "vote");

        target.ExpectMsg("vote", Wait);
        Assert.Equal("node-3", PeerCircuits.PeerOf(target.LastSender));
    }

    [Fact]
    public async Task UpdatePeer_accepts_the_new_name_at_the_same_address()
    {
        var three = await ReplaceTwoByThreeAsync();
        var waiting = CreateTestProbe(_one.System);
        Two.Tell("who", waiting);

        _one.Circuits.UpdatePeer("node-2", three.AddressOf("echo"));

        waiting.ExpectMsg("node-3", Wait);
    }

    [Fact]
    public void A_node_with_the_name_of_a_peer_at_another_address_gets_no_session()
    {
        var three = Echo("node-3");
        _one.Circuits.AddPeer("node-3", "akka.tcp://group@127.0.0.1:" + Node("elsewhere").Port + "/user/echo");
        _one.Circuits.AddPeer("node-2", three.AddressOf("echo"));
        Two.Tell("who");

        AwaitCondition(
            () => _one.Circuits.GetState("node-2") == CircuitState.Open && WarningsOf("is node-3").Any(),
            Wait,
            PollInterval);

        Assert.Equal(
            (false, 0),
            (_one.Circuits.GetMessages("node-2").IsEstablished, _one.Circuits.GetMessages("node-2").Ledger.Delivered));
    }

    [Fact]
    public async Task Correcting_the_address_of_the_other_peer_does_not_give_it_the_messages_that_wait()
    {
        var three = Echo("node-3");
        _one.Circuits.AddPeer("node-3", Node("elsewhere").AddressOf("echo"));
        _one.Circuits.AddPeer("node-2", three.AddressOf("echo"));
        Two.Tell("who");
        AwaitCondition(
            () => _one.Circuits.GetState("node-2") == CircuitState.Open && WarningsOf("is node-3").Any(),
            Wait,
            PollInterval);

        _one.Circuits.UpdatePeer("node-3", three.AddressOf("echo"));
        _one.Circuits.Reset("node-3");
        Assert.Equal("node-3", await _one.Circuits.GetActor("node-3").Ask<string>("who", Wait));
        var trips = _one.Circuits.GetStats("node-2").Trips;
        AwaitCondition(() => _one.Circuits.GetStats("node-2").Trips > trips, Wait, PollInterval);

        Assert.Equal(0, _one.Circuits.GetMessages("node-2").Ledger.Delivered);
    }

    [Fact]
    public async Task Peers_may_share_the_name_of_their_actor_system_with_another_peer()
    {
        foreach (var name in (string[])["worker", "worker-2"])
        {
            var worker = Node("worker", isNamed: false);
            worker.System.ActorOf(Props.Create(() => new Naming(name)), "echo");
            _one.Circuits.AddPeer(name, worker.AddressOf("echo"));

            Assert.Equal(name, await _one.Circuits.GetActor(name).Ask<string>("who", Wait));
        }
    }

    private async Task<RemoteNode> ReplaceTwoByThreeAsync()
    {
        var two = Echo("node-2");
        var port = two.Port;
        _one.Circuits.AddPeer("node-2", two.AddressOf("echo"));
        Assert.Equal("node-2", await Two.Ask<string>("who", Wait));
        await two.System.Terminate();
        var three = Echo("node-3", port);
        AwaitCondition(
            () => WarningsOf("is node-3").Any() && _one.Circuits.GetState("node-2") != CircuitState.Closed,
            Wait,
            PollInterval);
        return three;
    }

    private IEnumerable<string> WarningsOf(string text) => _warnings.Messages.Cast<Warning>()
        .Select(warning => $"{warning.Message}").Where(warning => warning.Contains(text, StringComparison.Ordinal));

    [Fact]
    public void A_confirmation_counts_although_the_name_of_its_sender_has_changed_twice()
    {
        var (sender, receiver) = (Node("a", processed: true, isNamed: false), Node("w", processed: true));
        var target = CreateTestProbe(receiver, "target");
        sender.Circuits.AddPeer("w", receiver.AddressOf("target"));
        CircuitProtocol.Delivery Deliver()
        {
            sender.Circuits.Send("w", "job");
            return target.ExpectMsg<CircuitProtocol.Delivery>(Wait);
        }
        receiver.Circuits.AddPeer("alice", sender.AddressOf("none"));
        var (first, confirmTo) = (Deliver(), target.LastSender);
        receiver.Circuits.RemovePeer("alice");
        var second = Deliver();
        receiver.Circuits.AddPeer("bob", sender.AddressOf("none"));
        var third = Deliver();

        confirmTo.Tell(new CircuitProtocol.Processed(first.Peer, first.Number));

        Assert.Equal(["alice", "a", "bob"], new[] { first, second, third }.Select(delivery => delivery.Peer.Value));
        AwaitAssert(() => Assert.Equal(1, sender.Circuits.GetMessages("w").Ledger.Delivered), Wait);
    }

    private RemoteNode Echo(string name, int port = 0) => Node(
        name, port, system: "group", before: system => system.ActorOf(Props.Create(() => new Naming(name)), "echo"));

    private sealed class Naming : ReceiveActor
    {
        public Naming(string name) => ReceiveAny(_ => Sender.Tell(name));
    }
}
