using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// A reply keeps its class and its order, unless that would block it. The window holds eight messages.
/// </summary>
[Trait("Rule", "failure-detection")]
public sealed class MessagePickerTests : LinkWorld
{
    private static readonly MessageLabel ToAsk = new() { Reply = ReplyKind.ToAsk };
    private static readonly MessageLabel ToActor = new() { Reply = ReplyKind.ToActor };

    public MessagePickerTests()
        : base(windowMessages: 8) => Open();

    [Fact]
    public void Replies_keep_their_order_behind_a_window_that_is_merely_full()
    {
        Send(Many(9));
        Send("to ask", 10, ToAsk);
        Send("to actor", 10, ToActor);
        Exchange(T);

        Assert.Equal([.. Many(9), "to ask", "to actor"], SentAs(MessageClass.Normal));
    }

    [Fact]
    public void Only_a_reply_to_an_Ask_passes_messages_that_wait_for_a_missing_target()
    {
        Defer(MessageClass.Normal);
        Send("to actor", 10, ToActor);
        Send("to ask", 10, ToAsk);
        Exchange(T);
        Assert.Equal(["to ask"], Peer.Delivered);
        Assert.Equal(["to ask"], SentAs(MessageClass.Critical));

        Peer.Target.Exists = true;
        Exchange(T);
        Assert.Equal(["to ask", "Normal", "to actor"], Peer.Delivered);
    }

    [Fact]
    public void A_reply_to_an_Ask_that_was_sent_behind_a_deferred_message_is_sent_anew()
    {
        Peer.Target.Exists = false;
        Send("a");
        Send("to ask", 10, ToAsk);
        Acknowledge();
        Acknowledge();

        Assert.Equal(["to ask"], Peer.Delivered);
        Assert.Equal(PendingOutcome.Delivered, Ends["to ask"]);
    }

    [Theory]
    [InlineData(MessageClass.Normal, MessageClass.Critical)]
    [InlineData(MessageClass.Bulk, MessageClass.Critical, MessageClass.Normal)]
    [InlineData(MessageClass.Bulk, MessageClass.Critical, MessageClass.Normal, MessageClass.Bulk)]
    public void A_reply_takes_the_highest_stream_that_is_not_blocked_or_else_the_lowest(
        MessageClass expected, params MessageClass[] blocked)
    {
        Defer(blocked);
        Send("to ask", 10, ToAsk with { Class = MessageClass.Critical });
        Exchange(T);
        Assert.Equal(["to ask"], Peer.Delivered);
        Assert.Contains("to ask", SentAs(expected));

        Peer.Target.Exists = true;
        Exchange(2 * T);
        Assert.Equal(["to ask", .. blocked.Select(of => $"{of}")], Peer.Delivered);
    }

    [Fact]
    public void At_the_mailbox_limit_a_reply_to_an_actor_changes_streams_only_when_its_frame_is_known_to_be_discarded()
    {
        Send("takes the marker");
        Arrive();
        Peer.Target.Exists = false;
        Send("a");
        Send("to actor", 10, ToActor);

        Take(PeersAck(frames: 1) with { Mailbox = MailboxState.Full });
        Assert.Empty(SentAs(MessageClass.Critical));

        for (var i = 0; i < 5; i++)
        {
            Pass(T / 10);
            Take(PeersAck() with { Mailbox = MailboxState.Full });
        }
        Assert.Equal(["takes the marker", "to actor"], Peer.Delivered);
    }

    [Fact]
    public void The_lowest_stream_keeps_its_messages_while_no_reply_to_an_Ask_waits()
    {
        Defer(MessageClass.Critical, MessageClass.Normal, MessageClass.Bulk);
        Send("to actor", 10, ToActor);
        Exchange(T);

        Assert.Equal((3, 1), (Ledger.InFlight, Ledger.Queued));
    }

    [Fact]
    public void A_stream_below_a_blocked_one_sends_only_replies()
    {
        Defer(MessageClass.Critical);
        Send("vote");
        Send("to ask", 10, ToAsk);
        Exchange(T);

        Assert.Equal(["to ask"], SentAs(MessageClass.Normal));
    }

    [Theory]
    [InlineData(7, MessageClass.Normal)]
    [InlineData(8, MessageClass.Critical)]
    public void A_reply_to_an_Ask_passes_unconfirmed_messages_only_if_they_fill_the_window(
        int unconfirmed, MessageClass expected)
    {
        (Peer.NeedsConfirmation, Peer.Target.IsPaused) = (true, true);
        Send(Many(unconfirmed));
        Acknowledge();
        Send("to ask", 10, ToAsk);

        Assert.Contains("to ask", SentAs(expected));
    }

    [Fact]
    public void While_the_circuit_is_open_a_reply_to_an_Ask_leaves_first_even_if_it_is_a_bulk_message()
    {
        Command(CircuitInput.ForceOpen());
        Enqueue("vote", 10, default);
        Enqueue("to actor", 10, ToActor with { Class = MessageClass.Bulk });
        Send("to ask", 10, ToAsk with { Class = MessageClass.Bulk });
        Exchange(T);

        Assert.Equal(["to ask", "vote"], Peer.Delivered);
    }

    [Fact]
    public void A_partly_sent_bulk_reply_to_an_Ask_changes_streams_when_the_circuit_opens()
    {
        Send("to ask", 40 * Kilobyte, ToAsk with { Class = MessageClass.Bulk });
        Command(CircuitInput.ForceOpen());
        Exchange(T);

        Assert.Equal(["to ask"], Peer.Delivered);
        Assert.Equal(["to ask", "to ask"], SentAs(MessageClass.Critical));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replies_reach_a_peer_whose_target_has_opened_the_circuit_at_once_and_in_order(bool needsConfirmation)
    {
        Peer.NeedsConfirmation = needsConfirmation;
        TripByTarget();
        foreach (var reply in Many(6))
            Send(reply, 20 * Kilobyte, ToActor with { Class = MessageClass.Bulk });

        Assert.Equal(Many(6), SentAs(MessageClass.Critical));
        Assert.Equal(6, Link.SentWhileOpen);
    }

    [Fact]
    public void A_stuck_target_gets_no_normal_or_bulk_message()
    {
        TripByTarget();
        Send("vote");
        Send("bulk", of: MessageClass.Bulk);
        Exchange(2 * T);

        Assert.Empty(Sent);
    }

    [Fact]
    public void A_node_that_stops_gives_a_stuck_target_all_that_waits_for_it()
    {
        TripByTarget();
        Send("bulk", of: MessageClass.Bulk);
        Send("keyed", 10, new MessageLabel { Key = "vote" });
        Link.BeginShutdown();
        Advance();

        Assert.Equal(["keyed", "bulk"], Sent);
    }

    [Fact]
    public void A_node_that_stops_sends_no_bulk_message_to_a_silent_peer()
    {
        Trip();
        Link.BeginShutdown();
        Send("bulk", of: MessageClass.Bulk);

        Assert.Empty(Sent);
    }

    [Fact]
    public void A_quarantined_peer_gets_no_reply_although_its_target_is_stuck()
    {
        TripByTarget();
        Command(CircuitInput.Quarantine());
        Send("to ask", 10, ToAsk);

        Assert.Empty(Sent);
    }

    [Fact]
    public void An_open_circuit_sends_the_lowest_instance_first()
    {
        Command(CircuitInput.ForceOpen());
        Enqueue("second", 10, new() { Key = "b", Lane = "log", Instance = 2 });
        Send("first", 10, new MessageLabel { Key = "a", Lane = "log", Instance = 1 });

        Assert.Equal(["first", "second"], Sent);
    }

    [Theory]
    [InlineData(40 * Kilobyte, true, true, true)]
    [InlineData(40 * Kilobyte, true, false, false)]
    [InlineData(40 * Kilobyte, false, true, false)]
    [InlineData(10, true, true, false)]
    public void A_reply_to_an_actor_changes_streams_only_for_a_stuck_target_and_only_if_it_could_not_arrive_twice(
        int bytes, bool isReply, bool isStuck, bool changes)
    {
        Send("bulk", bytes, (isReply ? ToActor : default) with { Class = MessageClass.Bulk });
        Lose();
        Command(CircuitInput.ForceOpen());
        Take(PeersAck() with { Mailbox = isStuck ? MailboxState.Stuck : MailboxState.Normal });

        Assert.Equal((changes, 1), (SentAs(MessageClass.Critical).Any(), Link.Outstanding));
    }

    [Fact]
    public void A_reply_to_an_actor_returns_to_its_own_stream_only_when_the_earlier_ones_have_arrived()
    {
        TripByTarget();
        Send("first", 10, ToActor);
        Command(CircuitInput.Reset());
        Peer.Process(1, Now);
        Send("second", 10, ToActor);
        Assert.Equal(["first"], Sent);

        Acknowledge();
        Assert.Equal(["second"], SentAs(MessageClass.Normal));
    }

    [Fact]
    public void The_lowest_stream_does_not_make_way_before_a_marker_has_followed_its_frames()
    {
        Peer.Target.Exists = false;
        foreach (var of in Enum.GetValues<MessageClass>())
            Send($"{of}", of: of);
        Enqueue("to ask", 10, ToAsk);
        Link.OnAck(PeersAck(), isProven: false, Now);

        Assert.Equal((3, 1), (Ledger.InFlight, Ledger.Queued));
    }

    [Fact]
    public void A_reply_to_an_Ask_passes_a_large_message_whose_next_chunk_waits_for_confirmations()
    {
        (Peer.NeedsConfirmation, Peer.Target.IsPaused) = (true, true);
        Send("unconfirmed");
        Send("large", 200 * Kilobyte);
        Acknowledge();
        Send("to ask", 10, ToAsk);

        Assert.Equal(["to ask"], SentAs(MessageClass.Critical));
    }

    [Fact]
    public void A_reply_that_is_larger_than_the_usual_frame_reaches_a_stuck_target_at_once()
    {
        ApplySettings(Policy with { WindowBytes = 1024 * Kilobyte, FrameMaxBytes = 76 * Kilobyte });
        TripByTarget();
        foreach (var reply in Many(6))
            Send(reply, 50 * Kilobyte, ToActor);

        Assert.Equal(Many(6), Sent);
    }

    [Fact]
    public void Other_messages_for_a_target_that_confirms_nothing_keep_the_rate_limit()
    {
        Peer.NeedsConfirmation = true;
        TripByTarget();
        Send(Many(6), 20 * Kilobyte);

        Assert.Equal(Many(4), Sent);
    }

    // Sends one message of each class to a missing target, and waits until the link knows that they are deferred.
    private void Defer(params MessageClass[] classes)
    {
        Peer.Target.Exists = false;
        foreach (var of in classes)
            Send($"{of}", of: of);
        Exchange(T / 2);
    }
}
