using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Targets;

/// <summary>Messages from node a wait in a target's mailbox behind others, which it confirms one by one.</summary>
[Trait("Rule", "confirmations")]
public sealed class SharedTargetTests : TwoNodes
{
    private const string Hocon = "creto.session { ack = processed, delivery-timeout = 2s }";

    private VirtualNode C => Network.Nodes["c"];

    [Fact]
    public void A_target_that_works_for_another_sender_is_not_cut_off_and_confirms_every_message()
    {
        Start(Hocon, "abc");
        SendFromC(100);
        Send(0, 100, new() { Expiry = Seconds(1) });
        Pass(0.1);

        Confirm(B.Received.Messages);

        Assert.Equal((100, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void Deliveries_that_the_target_has_lost_end_although_it_goes_on_confirming_for_another_sender()
    {
        Start(Hocon, "abc");
        Send(0, 10);
        Pass(0.1);

        for (var i = 0; i < 20; i++)
        {
            SendFromC(1);
            Confirm([B.Received.Messages[^1]]);
        }

        Assert.Equal(10, Stats.Ledger.Exhausted);
    }

    [Fact]
    public void A_target_that_works_through_expired_messages_is_not_cut_off_and_gets_no_further_window()
    {
        var traits = new MessageTraits { Expiry = Seconds(1), Substitutable = true };
        Start(Hocon);
        Send(0, 100, traits);
        Network.PassUntil(() => Stats.Ledger.Pending == 0 && State == CircuitState.Closed, Seconds(10));
        Send(100, 100, traits);
        Pass(0.1);

        Confirm(B.Received.Messages);

        Assert.Equal((100, CircuitState.Closed), (Stats.Ledger.Delivered, State));
    }

    [Fact]
    public void A_hung_worker_of_one_sender_is_noticed_although_that_of_another_goes_on_with_later_messages()
    {
        Start("creto.session.ack = processed", "abc");
        Send(0, 1);
        Pass(0.1);
        Confirm(B.Received.Messages);
        Send(1, 1);
        Pass(0.1);
        SendFromC(100);

        foreach (var delivery in B.Received.Messages.Skip(2))
        {
            Send(2, 1);
            Confirm([delivery]);
        }

        Assert.NotEqual(CircuitState.Closed, State);
        Assert.Empty(A.EventsOf<CircuitClosed>());
    }

    [Fact]
    public void A_hung_worker_is_noticed_when_the_messages_that_arrived_before_its_own_are_done()
    {
        Start("creto.session.ack = processed", "abc");
        SendFromC(50);
        var backlog = B.Received.Messages;
        Send(0, 1);
        Pass(0.1);
        SendFromC(50);

        Confirm([.. backlog, .. B.Received.Messages.Skip(51)]);

        Assert.NotEqual(CircuitState.Closed, State);
    }

    [Fact]
    public void A_message_that_the_target_confirms_at_once_does_not_hide_the_backlog_before_it()
    {
        Start("creto.session.ack = processed", "abc");
        SendFromC(50);
        var backlog = B.Received.Messages;
        Send(0, 1);
        Pass(0.1);
        Confirm([B.Received.Messages[^1]]);
        Send(1, 1);
        Pass(0.1);

        Confirm([.. backlog, B.Received.Messages[^1]]);

        Assert.Equal((2, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void Heartbeats_that_are_confirmed_at_once_do_not_hide_the_progress_of_the_backlog()
    {
        Start(Hocon, "abcd");
        SendFromC(50);
        Send(0, 10);
        Pass(0.1);

        foreach (var delivery in B.Received.Messages)
        {
            Network.Nodes["d"].Circuits.Send("b", "heartbeat");
            Confirm([delivery]);
            Confirm([B.Received.Messages[^1]]);
        }

        Assert.Equal((10, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void Confirmed_bulk_messages_of_another_sender_do_not_hide_a_lost_delivery()
    {
        Start(Hocon, "abc");
        Send(0, 1);
        Pass(0.1);
        SendFromC(25, new() { Class = MessageClass.Bulk });
        SendFromC(1);

        Confirm(B.Received.Messages.Skip(1).SkipLast(1));

        Assert.Equal(1, Stats.Ledger.Exhausted);
    }

    [Fact]
    public void A_target_that_works_through_the_bulk_messages_of_another_sender_is_not_cut_off()
    {
        Start(Hocon, "abc");
        SendFromC(50, new() { Class = MessageClass.Bulk });
        Pass(1);
        Send(0, 10);
        Pass(0.1);

        Confirm(B.Received.Messages);

        Assert.Equal((10, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_target_that_works_for_an_earlier_session_of_another_sender_is_not_cut_off()
    {
        Start(Hocon, "abc");
        SendFromC(50);
        var address = C.Circuits.FindPeer("b")!.Address!;
        C.Circuits.RemovePeer("b");
        Pass(0.1);
        C.Circuits.AddPeer("b", address);
        Pass(3);
        Send(0, 10);
        Pass(0.1);

        Confirm(B.Received.Messages);

        Assert.Equal((10, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_pool_that_confirms_overtaken_deliveries_of_another_sender_is_not_cut_off()
    {
        Start("creto.session.ack = processed", "abc");
        SendFromC(50);
        Confirm([B.Received.Messages[^1]]);
        var slow = B.Received.Messages.SkipLast(1).ToList();
        Send(0, 1);
        Pass(0.1);

        Confirm([.. slow, B.Received.Messages[^1]]);

        Assert.Equal((1, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void Confirmations_of_a_separate_queue_do_not_hide_those_that_count()
    {
        Start(Hocon, "abc");
        SendFromC(50, new() { Class = MessageClass.Bulk });
        Pass(1);
        var pieces = B.Received.Messages;
        Send(0, 1);
        Pass(0.1);
        Confirm([B.Received.Messages[^1]]);
        SendFromC(50);
        Send(1, 1);
        Pass(0.1);

        foreach (var (job, piece) in B.Received.Messages.Skip(51).Zip(pieces))
        {
            Confirm([job], pause: 0);
            Confirm([piece]);
        }
        Confirm([B.Received.Messages[^1]]);

        Assert.Equal((2, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_target_that_works_for_a_sender_that_was_removed_is_not_cut_off()
    {
        Start(Hocon, "abc");
        SendFromC(50);
        var (backlog, sender) = (B.Received.Messages, B.Circuits.GetActor("c"));
        C.Dispose();
        B.Circuits.RemovePeer("c");
        Send(0, 1);
        Pass(0.1);

        foreach (var delivery in backlog.Cast<Circuits.CircuitProtocol.Delivery>())
        {
            sender.Tell(new Processed(delivery.Peer, delivery.Number), ActorRefs.NoSender);
            Pass(0.1);
        }
        Confirm([B.Received.Messages[^1]]);

        Assert.Equal((1, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_senders_own_confirmed_bulk_message_does_not_hide_the_backlog_before_it()
    {
        Start(Hocon, "abc");
        SendFromC(50);
        var backlog = B.Received.Messages;
        Send(0, 1, new() { Class = MessageClass.Bulk });
        Pass(0.1);
        Confirm([B.Received.Messages[^1]]);
        Send(1, 1);
        Pass(0.1);

        Confirm([.. backlog, B.Received.Messages[^1]]);

        Assert.Equal((2, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_confirmation_to_the_sender_of_a_message_counts_after_the_peer_was_removed_and_has_come_back()
    {
        Start(Hocon);
        A.Circuits.GetActor("b").Tell(1, new RecordingRef(A.System));
        Pass(0.1);
        B.Circuits.RemovePeer("a");
        Pass(1);

        var delivery = (Circuits.CircuitProtocol.Delivery)Assert.Single(B.Received.Messages);
        Assert.Single(B.Received.Senders).Tell(new Processed(delivery.Peer, delivery.Number), ActorRefs.NoSender);
        Pass(0.5);

        Assert.Equal(1, Stats.Ledger.Delivered);
    }

    [Fact]
    public void A_pool_is_not_cut_off_while_its_slow_worker_is_behind_the_last_message_that_a_fast_one_confirmed()
    {
        Start("creto.session.ack = processed", "abc");
        SendFromC(50);
        var slow = B.Received.Messages.SkipLast(1).ToList();
        Send(0, 1);
        Pass(0.1);
        Confirm(B.Received.Messages.TakeLast(2));
        Send(1, 1);
        Pass(0.1);

        Confirm([.. slow, B.Received.Messages[^1]]);

        Assert.Equal((2, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_bulk_message_that_overtakes_a_waiting_delivery_does_not_hide_the_backlog_before_it()
    {
        Start("creto.session.ack = processed", "abc");
        SendFromC(50);
        var backlog = B.Received.Messages;
        Send(0, 1);
        Pass(0.1);
        Send(1, 1, new() { Class = MessageClass.Bulk });
        Pass(0.1);
        Confirm([B.Received.Messages[^1]]);
        Send(2, 1);
        Pass(0.1);

        Confirm([.. backlog, B.Received.Messages[^3], B.Received.Messages[^1]]);

        Assert.Equal((3, 0), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_confirmation_between_the_removal_of_a_peer_and_its_next_frame_counts(
        bool isAddedAgain, bool isToSupervisor)
    {
        Start(Hocon);
        Send(0, 1);
        Pass(0.1);
        var delivery = (Circuits.CircuitProtocol.Delivery)Assert.Single(B.Received.Messages);
        B.Circuits.RemovePeer("a");
        if (isAddedAgain)
            B.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));

        (isToSupervisor ? B.Circuits.Supervisor : B.Received.Senders[0])
            .Tell(new Processed(delivery.Peer, delivery.Number), ActorRefs.NoSender);
        Pass(5);

        Assert.Equal(1, Stats.Ledger.Delivered);
    }

    [Fact]
    public void Confirmations_that_are_on_their_way_to_the_circuit_when_its_peer_is_removed_count()
    {
        Start(Hocon);
        Send(0, 1000);
        Pass(0.5);
        var (deliveries, sender) =
            (B.Received.Messages.Cast<Circuits.CircuitProtocol.Delivery>().ToList(), B.Received.Senders[0]);

        deliveries.ForEach(delivery => sender.Tell(new Processed(delivery.Peer, delivery.Number), ActorRefs.NoSender));
        B.Circuits.RemovePeer("a");
        Pass(5);

        Assert.Equal(1000, Stats.Ledger.Delivered);
    }

    [Fact]
    public void A_delivery_that_has_timed_out_earlier_does_not_hide_the_progress_of_a_backlog()
    {
        Start(Hocon, "abc");
        Send(0, 1);
        Pass(60);
        var trips = A.Circuits.GetStats("b").Trips;
        SendFromC(50);
        Send(1, 1);
        Pass(0.1);

        Confirm(B.Received.Messages.Skip(1));

        Assert.Equal((1, trips), (Stats.Ledger.Delivered, A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_pause_of_the_targets_process_does_not_time_its_deliveries_out()
    {
        Start(Hocon);
        Send(0, 10);
        Pass(0.1);
        B.IsPaused = true;
        Pass(10);
        B.IsPaused = false;
        Pass(0.1);

        Confirm(B.Received.Messages);
        Drain();

        Assert.Equal(10, Stats.Ledger.Delivered);
    }

    [Fact]
    public void A_target_that_only_repeats_its_last_confirmation_is_cut_off()
    {
        Start("creto.session.ack = processed");
        Send(0, 2);
        Pass(0.1);

        Confirm(Enumerable.Repeat(B.Received.Messages[0], 100));

        Assert.NotEqual(CircuitState.Closed, State);
    }

    private void SendFromC(int count, MessageTraits? traits = null)
    {
        for (var i = 0; i < count; i++)
            C.Circuits.Send("b", i, traits);
        Pass(0.1);
    }

    private void Confirm(IEnumerable<object> messages, double pause = 0.1)
    {
        foreach (var delivery in messages.Cast<Circuits.CircuitProtocol.Delivery>())
        {
            B.Circuits.GetActor(delivery.Peer).Tell(new Processed(delivery.Peer, delivery.Number), ActorRefs.NoSender);
            Pass(pause);
        }
    }
}
