using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.KnownPeers;

/// <summary>The node a has added several actors of the node b, each as a peer.</summary>
[Trait("Rule", "resending")]
public sealed class PeersOfOneNodeTests : TwoNodes
{
    private string[] _actors = ["votes", "log"];

    [Theory]
    [InlineData(2, "handed-over")]
    [InlineData(12, "handed-over")]
    [InlineData(2, "processed")]
    public void Messages_and_replies_arrive_once_and_in_order_through_a_cut_and_a_restart_of_each_end(
        int actors, string ack)
    {
        _actors = [.. Enumerable.Range(0, actors).Select(i => $"actor-{i}")];
        StartReceiver($"creto.session.ack = {ack}");
        StartSender();
        AssertExchange();
        Assert.Empty(A.EventsOf<CircuitOpened>());

        AssertExchange(sent => Network.Wire("b", "a").IsCut = sent is > 50 and < 350);
        StartReceiver($"creto.session.ack = {ack}");
        AssertExchange();
        StartSender();
        AssertExchange(sent => Cut(sent is > 50 and < 350));
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(100, true)]
    [InlineData(300, false)]
    [Trait("Category", "Long")]
    [Trait("Category", "CpuBound")]
    public void No_number_of_peers_makes_a_message_arrive_twice_when_acknowledgements_are_lost(int count, bool allFit)
    {
        Network.Start("b");
        Network.Start("a");
        var peers = Enumerable.Range(0, count).Select(i => $"peer-{i}").ToList();
        peers.ForEach(peer => A.Circuits.AddPeer(peer, VirtualNode.AddressOf("b")));
        var (sent, step) = (0, 0);

        Pass(0.5, () =>
        {
            Network.Wire("b", "a").IsCut = ++step % 7 == 0;
            peers.ForEach(peer => A.Circuits.Send(peer, sent++));
        });
        Network.Wire("b", "a").IsCut = false;
        Pass(4);

        Assert.Equal(Numbers.Distinct().Count(), Numbers.Count());
        Assert.Equal(allFit, sent == Numbers.Count());
    }

    [Fact]
    public void The_sessions_of_earlier_processes_make_room_for_new_ones()
    {
        Network.Start("b");
        for (var process = 0; process < 2; process++)
        {
            Network.Start("a");
            for (var i = 0; i < 200; i++)
            {
                A.Circuits.AddPeer($"peer-{i}", VirtualNode.AddressOf("b"));
                A.Circuits.Send($"peer-{i}", i);
            }
            Pass(1);
            A.Kill();
            Pass(601);
        }

        Assert.Equal(400, Numbers.Count());
    }

    [Fact]
    public void Two_peers_may_name_the_same_actor()
    {
        StartReceiver();
        Network.Start("a");
        _actors = ["b", "leader"];
        Array.ForEach(_actors, peer => A.Circuits.AddPeer(peer, AddressOf("log")));

        AssertExchange();
    }

    [Fact]
    public void A_confirmation_is_acknowledged_at_once_although_another_peer_has_sent_since()
    {
        StartReceiver("creto.session.ack = processed");
        StartSender();
        A.Circuits.AddPeer("slow", AddressOf("replica"));
        Pass(5);
        A.Circuits.Send("slow", 1);
        Pass(0.04);
        var delivery = Assert.IsType<Circuits.CircuitProtocol.Delivery>(Assert.Single(B.Received.Messages));
        A.Circuits.Send("log", 2);
        Pass(0.01);

        B.Circuits.Supervisor.Tell(new Processed(delivery.Peer, delivery.Number));
        Pass(0.04);

        Assert.Equal(1, A.Circuits.GetMessages("slow").Ledger.Delivered);
    }

    [Theory]
    [InlineData("votes")]
    [InlineData("b")]
    public void The_sender_of_a_message_is_the_peer_whose_actor_has_sent_it(string first)
    {
        List<IActorRef> senders = [];
        Network.Start("a", replica: _ => Act.On((_, context) => senders.Add(context.Sender)));
        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        string[] peers = [first, "log"];
        foreach (var peer in peers)
        {
            B.System.ActorOf(Act.On((message, _) => B.Circuits.Send("a", message)), peer);
            A.Circuits.AddPeer(peer, AddressOf(peer));
        }
        Pass(3);

        foreach (var peer in peers)
        {
            A.Circuits.Send(peer, "speak");
            Pass(0.1);
        }

        Assert.Equal(peers.Select(peer => A.Circuits.GetActor(peer)), senders);
    }

    [Fact]
    public void The_sender_warns_once_and_names_GetActor()
    {
        _actors = ["votes", "log", "snapshots"];
        StartSender();

        var warning = Assert.Single(A.Warnings);
        Assert.Contains("votes and log", warning, StringComparison.Ordinal);
        Assert.Contains("GetActor(peer, path)", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void After_one_peer_is_removed_the_messages_of_its_node_come_from_the_remaining_peer()
    {
        StartReceiver();
        StartSender();
        A.Circuits.RemovePeer("votes");

        B.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        B.Circuits.Send("a", 1);
        Pass(1);

        Assert.Equal("log", PeerCircuits.PeerOf(Assert.Single(A.Received.Senders))?.Value);
    }

    private static string AddressOf(string actor) =>
        VirtualNode.AddressOf("b").Replace("replica", actor, StringComparison.Ordinal);

    private void StartReceiver(string hocon = "")
    {
        Network.Start("b", hocon: hocon);
        var echo = Act.On((message, context) =>
        {
            var delivery = message as Circuits.CircuitProtocol.Delivery;
            context.Sender.Tell(delivery?.Payload ?? message);
            if (delivery is not null)
                context.Sender.Tell(new Processed(delivery.Peer, delivery.Number));
        });
        Array.ForEach(_actors, name => B.System.ActorOf(echo, name));
    }

    private void StartSender()
    {
        Network.Start("a");
        Array.ForEach(_actors, name => A.Circuits.AddPeer(name, AddressOf(name)));
    }

    private void AssertExchange(Action<int>? each = null)
    {
        var (replies, sent) = (_actors.ToDictionary(peer => peer, _ => new RecordingRef(A.System)), 0);
        Pass(4, () =>
        {
            each?.Invoke(sent);
            Array.ForEach(_actors, peer => A.Circuits.GetActor(peer).Tell(sent, replies[peer]));
            sent++;
        });
        Pass(15);

        Assert.All(replies.Values, got => Assert.Equal(Enumerable.Range(0, sent), got.Messages.Cast<int>()));
        Assert.All(_actors, peer => Assert.Equal(CircuitState.Closed, A.Circuits.GetState(peer)));
    }
}
