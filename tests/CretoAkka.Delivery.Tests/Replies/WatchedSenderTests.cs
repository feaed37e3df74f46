using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>The target of b is a hub, which watches the actors of a that tell it "watch".</summary>
[Trait("Rule", "replies")]
public sealed class WatchedSenderTests : TwoNodes
{
    private const string Ended = nameof(Terminated);

    private readonly List<object> _seen = [];
    private readonly List<IActorRef> _senders = [];

    public static TheoryData<string> Setups => ["peer", "client", "keys"];

    [Theory]
    [MemberData(nameof(Setups))]
    public void Terminated_comes_once_after_the_last_messages_of_any_class(string setup)
    {
        var worker = Subscribe(setup);
        A.Circuits.DeclareTraits<byte[]>(_ => Bulk);

        for (var i = 0; i < 20; i++)
            Tell(Block(200_000), worker);
        A.System.Stop(worker);
        Pass(30);

        Assert.Equal((21, Ended), (_seen.Count, _seen[^1]));
        Assert.Empty(A.Warnings.Concat(B.Warnings));
    }

    [Theory]
    [MemberData(nameof(Setups))]
    public void A_watch_that_begins_after_an_orderly_stop_ends_at_once(string setup)
    {
        Subscribe(setup, "hello");
        A.Dispose();
        Pass(0.1);

        B.Replica.Tell("watch the first");
        Network.Settle();

        Assert.Equal([Ended], _seen);
    }

    [Theory]
    [MemberData(nameof(Setups))]
    public void A_kill_gives_Terminated_when_the_next_process_answers_and_only_for_the_old_one(string setup)
    {
        Subscribe(setup);
        A.Kill();
        Pass(20);
        Assert.Empty(_seen);

        Network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Tell("watch", A.System.ActorOf(Props.Empty));
        Pass(20);
        Assert.Equal([Ended], _seen);
        B.Replica.Tell("watch the first");
        Pass(1);

        Assert.Equal([Ended, Ended], _seen);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("elsewhere")]
    public void The_watch_on_a_client_ends_when_its_next_process_sends_anything(string host)
    {
        Subscribe("client");
        A.Kill();
        B.System.EventStream.Publish(new Akka.Remote.DisassociatedEvent(
            ActorPath.Parse(VirtualNode.AddressOf("b")).Address,
            ActorPath.Parse(VirtualNode.AddressOf("a")).Address,
            inbound: true));
        Pass(1);

        var next = Network.Start(host, hocon: "creto.node = a");
        next.Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        next.Circuits.GetActor("b").Tell("hello", next.Replica);
        Pass(20);

        Assert.Equal([Ended], _seen);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Thousands_of_ends_outlast_a_cut_that_is_longer_than_any_message_waits(bool isWatchedBefore)
    {
        Subscribe("peer", "hello", "creto.circuit-breaker.fallback { max-queue-time = 5s, grace-period = 1s }");
        var workers = Enumerable.Range(0, 3000).Select(_ => A.System.ActorOf(Props.Empty)).ToList();
        workers.ForEach(worker => Tell(isWatchedBefore ? "watch" : "hello", worker));
        Pass(2);

        Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = true;
        workers.ForEach(A.System.Stop);
        B.Replica.Tell("watch all");
        Pass(40);
        Assert.Empty(_seen);
        Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = false;
        Pass(20);

        Assert.Equal(3000, _seen.Count);
        Assert.Equal((0, 0), (A.Circuits.FindPeer("b")!.LostMessages, B.Circuits.FindPeer("a")!.LostMessages));
    }

    [Fact]
    public void The_watch_on_a_client_goes_on_when_it_is_added_under_another_name()
    {
        var worker = Subscribe("client");
        B.Circuits.AddPeer("first", VirtualNode.AddressOf("a"));
        Pass(5);
        Assert.Empty(_seen);

        A.System.Stop(worker);
        Pass(1);

        Assert.Equal([Ended], _seen);
    }

    [Fact]
    public void A_watch_that_begins_after_its_actor_has_stopped_ends_without_a_warning()
    {
        var worker = Subscribe("client", "hello");
        A.System.Stop(worker);
        Pass(1);

        B.Replica.Tell("watch the first");
        Pass(1);

        Assert.Equal([Ended], _seen);
        Assert.Empty(A.Warnings.Concat(B.Warnings));
    }

    [Fact]
    public void The_next_process_of_a_watcher_learns_of_the_end_of_the_same_actor()
    {
        var worker = Subscribe("peer");
        B.Kill();
        Network.Start("b", replica: _ => Props.Create(() => new Hub(_seen, _senders)));
        Network.Introduce();
        Tell("watch", worker);
        Pass(20);

        A.System.Stop(worker);
        Pass(1);

        Assert.Equal([Ended], _seen);
    }

    [Fact]
    public void The_sender_of_a_forwarded_message_can_be_watched()
    {
        Subscribe("peer", "hello");
        Network.Start("c", replica: node => Act.On((message, _) => node.Circuits.GetActor("b").Forward(message)));
        Network.Introduce();
        var worker = A.System.ActorOf(Props.Empty);
        A.Circuits.GetActor("c").Tell("watch", worker);
        Pass(2);
        Assert.Empty(_seen);

        A.System.Stop(worker);
        Pass(1);

        Assert.Equal([Ended], _seen);
    }

    [Fact]
    public void The_senders_of_a_node_that_removes_this_one_end_and_its_later_senders_do_not()
    {
        var worker = Subscribe("peer");

        A.Circuits.RemovePeer("b");
        A.Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Tell("watch", worker);
        Pass(5);

        Assert.Equal([Ended], _seen);
    }

    [Fact]
    public void A_client_that_watches_an_actor_gets_its_last_reply_first()
    {
        Network.Start("a");
        Network.Start("b", replica: node => Props.Create(() => new Hub(_seen, _senders)));
        var server = A.System.ActorOf(Act.On((message, context) =>
        {
            context.Sender.Tell(message, context.Self);
            if (message is "last")
                context.Stop(context.Self);
        }), "server");
        B.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        var hub = B.System.ActorOf(Props.Create(() => new Hub(_seen, _senders)));
        B.Circuits.GetActor("a", server.Path.ToStringWithoutAddress()).Tell("watch", hub);
        Pass(2);

        _senders[0].Tell("last", hub);
        Pass(2);

        Assert.Equal(["last", Ended], _seen);
    }

    private IActorRef Subscribe(string setup, string message = "watch", string hocon = "")
    {
        var keys = "ab".ToDictionary(name => (PeerId)$"{name}", _ => Ed25519PeerAuthenticator.CreateKeyPair());
        if (setup == "keys")
            Network.Authenticators = name => new Ed25519PeerAuthenticator(
                keys[name].PrivateKey, keys.ToDictionary(key => key.Key, key => key.Value.PublicKey));
        Network.Start("a", hocon: hocon).Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Network.Start("b", hocon: hocon, replica: _ => Props.Create(() => new Hub(_seen, _senders)));
        if (setup != "client")
            Network.Introduce();
        var worker = A.System.ActorOf(Props.Empty);
        Tell(message, worker);
        Pass(3);
        return worker;
    }

    private void Tell(object message, IActorRef worker) => A.Circuits.GetActor("b").Tell(message, worker);

    private sealed class Hub(List<object> seen, List<IActorRef> senders) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is "hello" or "watch")
                senders.Add(Sender);
            IEnumerable<IActorRef>? watched = message switch
            {
                "hello" => [],
                "watch" => [Sender],
                "watch the first" => senders.Take(1),
                "watch all" => senders,
                _ => null,
            };
            foreach (var sender in watched ?? [])
                Context.Watch(sender);
            if (watched is null)
                seen.Add(message is Terminated ? Ended : message);
        }
    }
}
