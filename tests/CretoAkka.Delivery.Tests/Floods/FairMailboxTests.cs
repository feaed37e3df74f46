using Akka.Actor;
using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Floods;

[Trait("Rule", "mailboxes")]
public sealed class FairMailboxTests : BusyTarget
{
    [Theory]
    [InlineData(Fair, 1000, 0, 0.02)]
    [InlineData(Default, 1000, 0.6, 0.8)]
    [InlineData(Fair, 180, 0.1, 0.18)]
    public void Other_peers_and_local_actors_pass_a_backlog_of_more_than_200_ms(
        string mailbox, int backlog, double minWait, double maxWait)
    {
        Start(mailbox);
        Send("a", backlog);
        Pass(backlog > 200 ? 0.3 : 0.03);

        var sent = Network.Now;
        Network.Nodes["b"].Circuits.Send("t", "vote");
        T.Replica.Tell("timer");
        Pass(1);

        Assert.All(["vote", "timer"], text => Assert.InRange((TimeOf(text) - sent).TotalSeconds, minWait, maxWait));
        Assert.Equal(Enumerable.Range(0, backlog), Numbers);
    }

    [Fact]
    public void Many_clients_count_as_one_peer()
    {
        Start(Fair);
        var clients = Enumerable.Range(0, 5).Select(i => Network.Start($"client-{i}")).ToList();
        clients.ForEach(client => client.Circuits.AddPeer("t", VirtualNode.AddressOf("t")));
        Pass(0.1);
        clients.ForEach(client => Send(client.Name, 180));
        Pass(0.3);

        Network.Nodes["b"].Circuits.Send("t", "vote");
        Pass(0.03);

        Assert.Equal(["vote"], Texts);
    }

    [Fact]
    public void Local_messages_keep_their_order_although_one_has_the_flooding_peer_as_its_sender()
    {
        Flood();

        T.Replica.Tell("first", T.Circuits.GetActor("a"));
        T.Replica.Tell("second");
        Pass(0.02);

        Assert.Equal(["first", "second"], Texts);
    }

    [Fact]
    public void The_events_about_a_peer_stay_behind_its_messages_and_those_about_others_pass()
    {
        Start(Fair);
        T.System.EventStream.Subscribe(T.Replica, typeof(CircuitOpened));
        T.System.EventStream.Subscribe(T.Replica, typeof(QuorumProtocol.EvidenceReported));
        T.Circuits.GetActor("a").Tell(new FSMBase.SubscribeTransitionCallBack(T.Replica));
        Send("a", 1000);
        Pass(0.3);

        T.Circuits.ReportEvidence("a", EvidenceKind.Equivocation);
        T.Circuits.ForceOpen("b");
        Pass(1);

        var order = Handled.ConvertAll(handled => handled.Message);
        Assert.InRange(order.FindIndex(message => message is CircuitOpened { Peer.Value: "b" }), 250, 350);
        Assert.Equal(
            [typeof(QuorumProtocol.EvidenceReported), typeof(CircuitOpened), typeof(FSMBase.Transition<CircuitState>)],
            order.SkipWhile(message => message is not 999).Skip(1).Select(message => message.GetType()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_request_to_stop_waits_for_the_backlog_before_it(bool isKill)
    {
        Flood();

        T.Replica.Tell(isKill ? Kill.Instance : PoisonPill.Instance);
        Pass(1);

        Assert.Equal(1000, Numbers.Count());
    }

    [Fact]
    public void A_request_to_stop_from_the_scheduler_waits_for_the_backlog_before_it()
    {
        Flood();

        T.System.Scheduler.ScheduleTellOnce(Ms(20), T.Replica, PoisonPill.Instance, ActorRefs.NoSender);
        Pass(1);

        Assert.Equal(1000, Numbers.Count());
    }

    [Fact]
    public void A_client_keeps_its_order_when_the_application_adds_it_under_another_name()
    {
        Start(Fair);
        Network.Start("c").Circuits.AddPeer("t", VirtualNode.AddressOf("t"));
        Pass(1);
        Send("c", 1500);
        Pass(0.4);

        T.Circuits.AddPeer("worker", VirtualNode.AddressOf("c"));
        Pass(0.3);
        Send("c", 100, first: 1500);
        Pass(2);

        Assert.Equal(Enumerable.Range(0, 1600), Numbers);
    }

    [Fact]
    public void A_transfer_through_a_named_instance_goes_on_beside_small_requests()
    {
        const string Instance = "creto.instances.bulk { }";
        Start(Fair, hocon: Instance);
        var sender = Network.Start("a", hocon: Instance);
        var bulk = PeerCircuits.Get(sender.System, "bulk");
        PeerCircuits.Get(T.System, "bulk").AddPeer("a", VirtualNode.AddressOf("a"));
        Array.ForEach([bulk, sender.Circuits], circuits => circuits.AddPeer("t", VirtualNode.AddressOf("t")));
        var (last, chunks) = (Task.CompletedTask, 0);
        Send("a", 30);

        Pass(5, () =>
        {
            Send("a", Math.Max(0, 30 - ((ActorRefWithCell)T.Replica).Underlying.NumberOfMessages));
            for (; last.IsCompletedSuccessfully && chunks < 100; chunks++)
                last = bulk.SendAsync("t", new byte[256_000]).AsTask();
        });

        Assert.Equal(100, Handled.Count(handled => handled.Message is byte[]));
    }

    [Fact]
    public void The_question_of_an_orderly_stop_waits_for_the_backlog_before_it()
    {
        Flood();
        var answers = T.System.ActorOf(Props.Create(() => new Counter(this)));

        T.Replica.Tell(new Identify(T.Replica), answers);
        Pass(1);

        Assert.Equal(["answered after 1000"], Texts);
    }

    [Fact]
    public void A_restart_and_a_stash_lose_nothing_and_keep_the_order()
    {
        Flood();

        T.Replica.Tell("throw");
        Pass(0.05);
        T.Replica.Tell("stash");
        Pass(0.05);
        Send("a", 100, first: 1000);
        T.Replica.Tell("unstash");
        Pass(1);

        Assert.Equal(Enumerable.Range(0, 1100), Numbers);
    }

    [Fact]
    public void The_messages_that_a_stopped_actor_leaves_behind_become_dead_letters()
    {
        Flood();

        T.System.Stop(T.Replica);
        Pass(0.1);

        Assert.Equal(1000, Numbers.Count() + T.DeadLetters.Messages.Count(m => m is DeadLetter { Message: int }));
    }

    [Fact]
    public void A_stuck_actor_opens_the_circuits_of_its_senders()
    {
        Start(Fair, milliseconds: 60_000);
        var a = Network.Nodes["a"].Circuits;

        Send("a", 2);
        Network.PassUntil(() => a.GetState("t") == CircuitState.Open, Seconds(15));

        Assert.Equal(FailureCause.Stuck, a.GetStats("t").Outage?.Failure);
    }

    [Fact]
    public void A_deployment_in_the_settings_gives_an_actor_the_mailbox()
    {
        Network.Start("t", hocon: $"akka.actor.deployment.\"/replica\".mailbox = {Fair}", replica: _ => Act.Echo);
        Network.Settle();

        var cell = Assert.IsType<ActorCell>(((ActorRefWithCell)T.Replica).Underlying);

        Assert.Equal("FairMailbox", cell.Mailbox!.MessageQueue.GetType().Name);
    }

    private void Flood()
    {
        Start(Fair);
        Send("a", 1000);
        Pass(0.3);
    }

    private sealed class Counter(FairMailboxTests test) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            test.Handled.Add(($"answered after {test.Numbers.Count()}", test.Network.Now));
    }
}
