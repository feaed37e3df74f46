using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>Which messages share a frame, how large chunks are, and when one class waits for another.</summary>
[Trait("Rule", "queues")]
public sealed class FrameBuilderTests : LinkWorld
{
    public FrameBuilderTests() => Open();

    [Fact]
    public void Each_class_has_its_own_frames_and_sequence_numbers_and_higher_classes_leave_first()
    {
        Enqueue("bulk", 10, new() { Class = MessageClass.Bulk });
        Enqueue("vote", 10, default);
        Send("urgent", of: MessageClass.Critical);

        Assert.Equal(
            [new(1, "urgent"), new(1, "vote"), new(1, "bulk")], Frames.Select(frame => Assert.Single(frame.Messages)));
        Assert.Equal([false, false, true], Frames.Select(frame => frame.IsBulk));
    }

    [Fact]
    public void A_full_window_holds_up_lower_classes_but_not_higher_ones()
    {
        Send(Many(129), Kilobyte);
        Frames.Clear();
        Send("bulk", of: MessageClass.Bulk);
        Send("urgent", of: MessageClass.Critical);
        Assert.Equal(["urgent"], Sent);

        Acknowledge();
        Assert.Equal(["urgent", "129", "bulk"], Sent);
    }

    [Fact]
    public void A_class_that_waits_for_memory_at_the_peer_does_not_hold_up_lower_classes()
    {
        Peer.HasMemory = false;
        Send("large", 200 * Kilobyte, MessageClass.Critical);
        Exchange(T / 2);
        Send("vote");
        Exchange(T / 2);
        Assert.Equal(["vote"], Peer.Delivered);

        Peer.HasMemory = true;
        Exchange(T);
        Assert.Equal(["vote", "large"], Peer.Delivered);
    }

    [Fact]
    public void A_chunk_shares_its_frame_with_no_other_message_even_when_it_is_sent_again()
    {
        ApplySettings(Policy with { FrameBytes = 100 * Kilobyte });
        Enqueue("before", 10, default);
        Enqueue("large", (32 * Kilobyte) + 1, default);
        Send("after");
        Assert.Equal(["before", "large", "large", "after"], Frames.Select(frame => Assert.Single(frame.Messages).Item));

        Lose();
        Pass(T / 5);
        Frames.Clear();
        Acknowledge();
        Assert.Equal(["before", "large", "large", "after"], Frames.Select(frame => Assert.Single(frame.Messages).Item));
    }

    [Theory]
    [InlineData(MessageClass.Normal, 32, 16)]
    [InlineData(MessageClass.Normal, 128, 32)]
    [InlineData(MessageClass.Critical, 1024, 76)]
    [InlineData(MessageClass.Bulk, 1024, 16)]
    public void A_chunk_has_a_quarter_of_its_window_but_at_least_16_KiB_and_at_most_what_a_frame_may_have(
        MessageClass of, int window, int expected)
    {
        ApplySettings(Policy with { WindowBytes = window * Kilobyte, FrameMaxBytes = 76 * Kilobyte });
        Send("large", 500 * Kilobyte, of);
        Acknowledge();

        Assert.Equal(
            [new(0, 64, 500 * Kilobyte), new(64, expected * Kilobyte, 500 * Kilobyte)],
            Frames.Select(frame => frame.Position.Chunk).Where(chunk => chunk is not null).Take(2));
    }

    [Fact]
    public void Bulk_chunks_grow_with_their_window_up_to_the_largest_frame()
    {
        Link.ApplySettings(Policy with
        {
            WindowMaxBytes = 1024 * Kilobyte,
            FrameMaxBytes = 40 * Kilobyte,
            ChunkMaxBytes = 76 * Kilobyte
        });
        Send("state", 1000 * Kilobyte, MessageClass.Bulk);
        while (!Ends.ContainsKey("state"))
            Acknowledge();

        Assert.Equal(40 * Kilobyte, Frames.Max(frame => frame.Position.Chunk?.Length));
    }

    [Fact]
    public void A_frame_of_bulk_messages_is_no_larger_than_a_bulk_chunk()
    {
        ApplySettings(Policy with { WindowMaxBytes = 1024 * Kilobyte });
        Send("state", 200 * Kilobyte, MessageClass.Bulk);
        while (!Ends.ContainsKey("state"))
            Acknowledge();
        Frames.Clear();
        Send(Many(30), Kilobyte, MessageClass.Bulk);

        Assert.Equal([16, 14], Frames.Select(frame => frame.Messages.Length));
    }

    [Fact]
    public void Retransmissions_weigh_one_for_each_frame_and_bulk_messages_nothing()
    {
        Send(Many(5));
        Lose();
        Pass(T / 5);
        Enqueue("new", 10, default);
        Enqueue("bulk", 10, new() { Class = MessageClass.Bulk });
        Acknowledge();

        Assert.Equal(
            [(5, 5), (0, 0), (6, 2), (1, 0)], Frames.Select(frame => (frame.Messages.Length, frame.Position.Weight)));
    }

    [Theory]
    [InlineData(9, 0)]
    [InlineData(8, 1)]
    public void A_marker_fails_if_more_than_a_tenth_of_the_messages_since_the_last_marker_was_lost(
        int arrived, int failures)
    {
        Send(Many(50, "earlier "));
        Pass(T / 5);
        Acknowledge();
        Send(Many(arrived));
        Send("lost");
        Lose("lost");
        Pass(T / 7);
        Acknowledge();

        Assert.Equal(failures, Circuit.FailureRuns.Session);
    }

    [Fact]
    public void Messages_that_were_lost_before_a_trip_do_not_fail_the_next_marker()
    {
        Send("lost");
        Lose();
        Step(CircuitInput.Quarantine());
        Command(CircuitInput.ReleaseQuarantine());
        Answer();
        Acknowledge();

        Assert.Equal(CircuitState.Closed, Circuit.State);
    }

    [Theory]
    [InlineData(PendingOutcome.Expired)]
    [InlineData(PendingOutcome.Superseded)]
    public void A_partly_sent_message_that_is_no_longer_needed_ends_and_the_peer_discards_its_chunks(PendingOutcome why)
    {
        Send(
            "state",
            100 * Kilobyte,
            new MessageLabel { Class = MessageClass.Bulk, Lane = "log", Instance = 1, ExpiresAt = T / 10 });
        Arrive();
        if (why == PendingOutcome.Expired)
            StandStill(T / 10);
        else
            AdvanceWatermark("log", 1);
        Advance();
        Assert.Equal((why, true), (Ends["state"], Peer.Link.IsJoining));

        Exchange(T / 5);
        Assert.False(Peer.Link.IsJoining);
        Assert.Single(Sent);
    }

    [Fact]
    public void A_newer_version_does_not_replace_a_partly_sent_message()
    {
        Send("old", 40 * Kilobyte, new MessageLabel { Class = MessageClass.Bulk, Key = "state", Version = 1 });
        Send("new", 10, new MessageLabel { Class = MessageClass.Bulk, Key = "state", Version = 2 });
        Exchange(T);

        Assert.Equal(["old", "new"], Peer.Delivered);
    }

    [Fact]
    public void A_lost_message_is_not_sent_again_once_there_is_a_newer_version()
    {
        Send("first");
        Send("old", 10, new MessageLabel { Key = "vote", Version = 1 });
        Lose();
        Send("new", 10, new MessageLabel { Key = "vote", Version = 2 });
        Exchange(T);

        Assert.Equal(["first", "new"], Peer.Delivered);
        Assert.Equal(PendingOutcome.Superseded, Ends["old"]);
    }

    [Fact]
    public void A_refused_chunk_ends_its_message_and_the_next_message_follows()
    {
        Peer.MaxMessageBytes = 99 * Kilobyte;
        Send("state", 100 * Kilobyte, MessageClass.Bulk);
        Send("next", of: MessageClass.Bulk);
        Acknowledge();

        Assert.Equal(["state", "next"], Sent);
        Assert.DoesNotContain("bulk arrived", Trace(), StringComparison.Ordinal);
        Acknowledge();
        Assert.Equal((PendingOutcome.Exhausted, PendingOutcome.Delivered), (Ends["state"], Ends["next"]));
    }

    [Fact]
    public void A_restarted_peer_gets_a_large_message_again_from_its_first_chunk()
    {
        Send("state", 40 * Kilobyte, MessageClass.Bulk);
        Acknowledge();
        AcknowledgeAs(Process + 1);
        Welcome(Process + 1);
        Exchange(T);

        Assert.Equal(
            [0, 16, 0, 16, 32], Frames.Select(frame => frame.Position.Chunk?.Offset / Kilobyte).OfType<int>());
        Assert.Equal(["state"], Peer.Delivered);
    }

    [Fact]
    public void A_process_that_returns_after_its_successor_gets_no_message_twice()
    {
        Send("to both");
        AcknowledgeAs(Process + 1);
        Welcome(Process + 1);
        Send("to the successor");
        AcknowledgeAs(Process);
        Pass(T / 2);
        Frames.Clear();

        Welcome(Process);

        Assert.Equal(["to the successor"], Sent);
        Assert.Equal(PendingOutcome.Exhausted, Ends["to both"]);
    }

    [Fact]
    public void A_process_gets_no_message_twice_although_its_successor_never_opened_a_session()
    {
        Send("vote");
        AcknowledgeAs(Process + 1);

        Welcome(Process);

        Assert.Equal(["vote"], Sent);
        Assert.Equal(PendingOutcome.Exhausted, Ends["vote"]);
    }

    [Fact]
    public void Acknowledged_chunks_count_as_progress_before_their_message_ends()
    {
        Send("state", 40 * Kilobyte, MessageClass.Bulk);
        Acknowledge();
        Acknowledge();

        Assert.Equal((32 * Kilobyte, 1), (Link.AcknowledgedBytes, Link.Outstanding));
    }

    [Fact]
    public void A_probe_carries_one_frame_with_as_many_messages_as_one_acknowledgement_covers()
    {
        Command(CircuitInput.Quarantine());
        Send(Many(100));
        Command(CircuitInput.ReleaseQuarantine());
        Answer();

        Assert.Equal(32, Assert.Single(Frames).Messages.Length);
        Assert.Equal(32, Link.SentWhileOpen);
    }

    [Fact]
    public void A_rate_limited_batch_holds_critical_and_normal_messages_up_to_one_frame_in_size()
    {
        Command(CircuitInput.ForceOpen());
        Enqueue("urgent", 16 * Kilobyte, new() { Class = MessageClass.Critical });
        Send(["a", "b"], 16 * Kilobyte);

        Assert.Equal(
            [("urgent", 0), ("a", 2), ("b", 3L)],
            Frames.Select(frame => (Assert.Single(frame.Messages).Item, frame.Marker)));
        Assert.Equal(3, Link.SentWhileOpen);
    }

    [Fact]
    public void A_normal_message_does_not_fill_a_batch_while_a_critical_message_waits()
    {
        Command(CircuitInput.ForceOpen());
        Enqueue("vote", 10, default);
        Send(["x", "y"], 20 * Kilobyte, MessageClass.Critical);

        Assert.Equal(["x", "y", "vote"], Sent);
    }

    [Fact]
    public void Messages_that_wait_for_the_drain_rate_wake_the_link_only_if_the_window_has_room()
    {
        Send(Many(200), Kilobyte);
        BeginPace();
        Assert.Equal(0.16 * T, Link.NextDue(Now));

        Acknowledge();
        Assert.Equal(T / 100, Link.NextDue(Now));
    }

    [Fact]
    public void The_pause_for_a_round_trip_measurement_does_not_wait_for_a_confirmation_that_may_never_come()
    {
        ApplySettings(Policy with { WindowMaxBytes = 256 * Kilobyte });
        (Peer.NeedsConfirmation, Peer.Target.IsPaused) = (true, true);
        StandStill(T);
        Send(Many(200), Kilobyte);
        Arrive();
        Peer.Process(127, Now);

        Acknowledge();

        Assert.Equal(200, Sent.Count());
    }

    [Fact]
    public void The_drain_rate_counts_a_large_message_once()
    {
        Enqueue("large", 100 * Kilobyte, default);
        Enqueue("small", 10, default);
        BeginPace();
        StandStill(T / 900);
        Advance();

        Assert.Equal(["large", "large", "large", "large"], Sent);
    }

    [Fact]
    public void Chunks_may_exceed_the_frame_size_on_a_transport_whose_other_frames_do_not_grow()
    {
        Link.ApplySettings(Policy with { WindowBytes = 1024 * Kilobyte, ChunkMaxBytes = 76 * Kilobyte });
        Send("large", 100 * Kilobyte);

        Assert.Equal([76 * Kilobyte, 24 * Kilobyte], Frames.Select(frame => frame.Position.Chunk!.Value.Length));
    }

    [Fact]
    public void Retransmissions_fill_a_frame_to_the_last_byte()
    {
        Send(["a", "b"], 16 * Kilobyte);
        Lose();
        Pass(T / 5);
        Acknowledge();

        Assert.Equal(2, Frames[^1].Messages.Length);
    }
}
