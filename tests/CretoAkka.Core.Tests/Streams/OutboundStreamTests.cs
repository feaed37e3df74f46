using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Tests.Streams;

/// <summary>A stream with a window of 100 bytes or 4 messages. Each message is its own number.</summary>
[Trait("Rule", "resending")]
public sealed class OutboundStreamTests
{
    private static readonly SessionPolicy Policy = SessionPolicy.Default with { WindowBytes = 100, WindowMessages = 4 };

    private readonly OutboundStream<int> _stream = new(MessageClass.Normal);
    private readonly List<(int Message, DeliveryStatus Status)> _settled = [];
    private SessionPolicy _policy = Policy;
    private TimeSpan _now;
    private int _messages;

    [Theory]
    [InlineData(0, 500, true)]
    [InlineData(3, 70, true)]
    [InlineData(3, 71, false)]
    [InlineData(4, 1, false)]
    public void A_segment_has_room_if_it_fits_both_limits_or_nothing_is_in_flight(int inFlight, int bytes, bool hasRoom)
    {
        Send(inFlight);

        Assert.Equal(hasRoom, _stream.HasRoom(bytes, Policy));
    }

    [Fact]
    public void A_paused_stream_has_no_room()
    {
        _stream.IsPaused = true;

        Assert.False(_stream.HasRoom(1, Policy));
    }

    [Fact]
    public void A_report_settles_its_segments_in_order_and_frees_their_room()
    {
        Send(5);

        Assert.Equal(
            (4, 40),
            Report(
                5, through: 4, exceptions: [new(1, 1, DeliveryStatus.NoTarget), new(3, 3, DeliveryStatus.TooLarge)]));
        Assert.Equal(
            [
                (1, DeliveryStatus.NoTarget), (2, DeliveryStatus.Delivered),
                (3, DeliveryStatus.TooLarge), (4, DeliveryStatus.Delivered)
            ],
            _settled);
        Assert.Equal((1, 10, 5), (_stream.SegmentsInFlight, _stream.BytesInFlight, _stream.Lowest));
    }

    [Fact]
    public void A_received_segment_is_unconfirmed_until_it_is_reported_as_delivered()
    {
        Send(1);
        Assert.Equal((true, false), (_stream.HasUnacknowledged, _stream.HasUnconfirmed));
        Report(1, through: 0);
        Assert.Equal((true, true), (_stream.HasUnacknowledged, _stream.HasUnconfirmed));
        Assert.False(_stream.RewindIfMissing(marker: 9));
        Report(1);
        Assert.Equal((false, false), (_stream.HasUnacknowledged, _stream.HasUnconfirmed));
    }

    [Fact]
    public void An_overtaken_segment_stays_until_a_report_that_covers_it_gives_its_status()
    {
        Send(3);
        Report(3, exceptions: [new(1, 2, DeliveryStatus.Open)]);
        Report(0);
        Assert.Equal([1, 2], _stream.Messages().Select(message => message.Item));
        Report(1);
        Assert.Equal((2, true, true), (_stream.Lowest, _stream.HasUnacknowledged, _stream.HasUnconfirmed));
        Report(3);

        Assert.Equal([3, 1, 2], _settled.Select(settled => settled.Message));
        Assert.Equal((4, 0, 0), (_stream.Lowest, _stream.SegmentsInFlight, _stream.BytesInFlight));
        Assert.Equal((false, false), (_stream.HasUnacknowledged, _stream.HasUnconfirmed));
    }

    [Fact]
    public void A_message_that_was_given_up_keeps_its_room_until_the_receiver_has_passed_it()
    {
        Send(2)[0].State = PendingState.Ended;
        Assert.Equal((2, 2), (_stream.Lowest, _stream.SegmentsInFlight));

        Assert.Equal((1, 10), Report(1));
        Assert.Empty(_settled);
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void A_segment_is_lost_once_a_marker_that_was_sent_after_it_has_arrived(long marker, bool isLost)
    {
        Send(3, marker: 5);
        Report(1);

        Assert.Equal(isLost, _stream.RewindIfMissing(marker));
        Assert.Equal(
            isLost ? (true, 1, 0) : (false, 3, 2), (_stream.IsRewound, _stream.After, _stream.SegmentsInFlight));
    }

    [Fact]
    public void A_segment_behind_a_message_that_was_given_up_is_sent_again_but_does_not_count_as_lost()
    {
        Send(2)[0].State = PendingState.Ended;

        Assert.False(_stream.RewindIfMissing(marker: 1));
        Assert.Equal((0, 2), (_stream.After, _stream.Send(marker: 2)));
    }

    [Fact]
    public void Segments_that_arrive_after_all_are_not_sent_again()
    {
        Send(3);
        _stream.RewindIfMissing(marker: 1);
        Report(2);

        Assert.Equal((2, 3), (_stream.After, _stream.Send(marker: 2)));
    }

    [Fact]
    public void A_deferred_stream_sends_one_segment_for_each_marker_and_loses_none()
    {
        Send(3);
        Report(0, deferral: Deferral.NoTarget);
        for (var marker = 1; marker <= 2; marker++)
        {
            Assert.False(_stream.IsAtRest);
            Assert.False(_stream.RewindIfMissing(marker));
            Assert.Equal((true, true), (_stream.IsAtRest, _stream.HasRoom(10, Policy)));
            Assert.Equal(1, _stream.Send(marker + 1));
            Report(0, deferral: Deferral.NoTarget);
            Assert.False(_stream.HasRoom(10, Policy));
        }
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public void A_retry_is_over_when_the_receiver_takes_it_or_ends_the_deferral(long received, bool isStillDeferred)
    {
        Send(3);
        Report(0, deferral: Deferral.NoRoom);
        _stream.RewindIfMissing(marker: 1);
        Assert.False(_stream.IsAtRest); // A deferred stream is at rest only if it waits for a target.
        _stream.Send(marker: 2);
        Report(received, deferral: isStillDeferred ? Deferral.NoRoom : Deferral.None);

        Assert.True(_stream.HasRoom(10, Policy));
    }

    [Fact]
    public void An_old_report_does_not_bring_a_deferral_back()
    {
        Send(2);
        Report(1);
        Report(0, deferral: Deferral.NoTarget);

        Assert.Equal(Deferral.None, _stream.Deferral);
    }

    [Fact]
    public void A_large_message_is_cut_into_consecutive_chunks()
    {
        var message = Message(25);
        List<(int, int, bool, bool)> chunks = [];
        do
        {
            _stream.Add(message, _stream.NextBytes(message, chunkBytes: 10));
            chunks.Add((_stream.Next.Offset, _stream.Next.Bytes, _stream.Next.IsChunk, _stream.Next.IsLast));
            _stream.Send(marker: 1);
        }
        while (_stream.Partial is not null && chunks.Count < 9);

        Assert.Equal([(0, 10, true, false), (10, 10, true, false), (20, 5, true, true)], chunks);
    }

    [Fact]
    public void A_partly_sent_message_is_kept_after_all_its_chunks_so_far_have_arrived()
    {
        var message = SendChunks(Message(25), 1);
        Report(1);

        Assert.Equal([message], _stream.Messages());
    }

    [Fact]
    public void Abandoning_a_partly_sent_message_uses_up_a_sequence_number()
    {
        SendChunks(Message(25), 1).State = PendingState.Ended;
        _stream.AbandonPartial();

        Assert.Equal((null, 3), (_stream.Partial, _stream.Lowest));
    }

    [Theory]
    [InlineData(true, new[] { 3, 2 })]
    [InlineData(false, new int[0])]
    public void Messages_that_were_sent_can_be_withdrawn_only_if_the_receiver_has_deferred_them_for_a_missing_target(
        bool isDeferred, int[] expected)
    {
        Send(3);
        Report(1, through: 0, deferral: isDeferred ? Deferral.NoTarget : Deferral.None);

        Assert.Equal(expected, _stream.Withdraw((_, isWhollySent) => isWhollySent).Select(message => message.Item));
    }

    [Fact]
    public void A_message_is_withdrawn_once_and_with_all_its_chunks()
    {
        SendChunks(Message(30), 3);
        Send(1);
        Report(1, through: 0);
        _stream.RewindIfMissing(marker: 1);

        Assert.Equal(1, Assert.Single(_stream.Withdraw((message, _) => message.Item == 1)).Item);
        Assert.Empty(_stream.Withdraw((message, _) => message.Item == 1));
        Assert.Equal(4, _stream.Lowest);
    }

    [Fact]
    public void A_partly_sent_message_can_be_withdrawn_while_its_chunks_are_on_the_way()
    {
        Send(1);
        var partial = SendChunks(Message(30), 2);
        Assert.Empty(_stream.Withdraw((_, isWhollySent) => isWhollySent));

        Assert.Equal([partial], _stream.Withdraw((_, _) => true));
        Assert.Equal((null, 1), (_stream.Partial, _stream.Lowest));
        Report(1);
        Assert.Equal(5, _stream.Lowest);
    }

    [Fact]
    public void A_stream_carries_a_reply_to_an_actor_until_the_receiver_has_all_of_it()
    {
        var reply = SendChunks(Message(20, new() { Class = MessageClass.Bulk, Reply = ReplyKind.ToActor }), 1);
        Report(1);
        Assert.Equal(
            (true, false),
            (_stream.CarriesReplyToActor(MessageClass.Bulk), _stream.CarriesReplyToActor(MessageClass.Normal)));
        SendChunks(reply, 1);
        Assert.True(_stream.CarriesReplyToActor(MessageClass.Bulk));
        Report(2, through: 1);
        Assert.False(_stream.CarriesReplyToActor(MessageClass.Bulk));
    }

    [Fact]
    public void Other_messages_before_a_reply_that_has_ended_do_not_count_as_replies_of_its_class()
    {
        SendChunks(Message(10, new() { Class = MessageClass.Bulk, Reply = ReplyKind.ToActor }), 1);
        SendChunks(Message(10, new() { Reply = ReplyKind.ToAsk }), 1);
        SendChunks(Message(10, new() { Reply = ReplyKind.ToActor }), 1).State = PendingState.Ended;

        Assert.False(_stream.CarriesReplyToActor(MessageClass.Normal));
    }

    [Fact]
    public void No_segment_is_lost_when_the_buffer_wraps_grows_or_is_trimmed()
    {
        foreach (var count in new[] { 10, 17, 600, 5 })
        {
            Send(count);
            _stream.Trim();
            Report(_stream.Last - 1);
            _stream.Trim();
            Report(_stream.Last);
            _stream.Trim();
        }

        Assert.Equal(Enumerable.Range(1, 632), _settled.Select(settled => settled.Message));
    }

    [Fact]
    public void The_sender_no_longer_asks_about_an_overtaken_message_that_it_has_given_up()
    {
        var messages = Send(3);
        Report(3, exceptions: [new(1, 2, DeliveryStatus.Open)]);
        messages[0].State = PendingState.Ended;

        Assert.Equal(2, _stream.Lowest);
    }

    [Theory]
    [InlineData(3, 10, 0, 0)]
    [InlineData(12_290, 10, 2, 0)]
    [InlineData(2, (8 << 20) + 5, 0, 10)]
    public void Overtaken_messages_take_room_in_the_window_only_beyond_12288_messages_or_16_MiB(
        int count, int bytes, int segments, long bytesInFlight)
    {
        for (var i = 0; i < count; i++)
        {
            _stream.Add(Message(bytes), bytes);
            _stream.Send(marker: 1);
        }
        Assert.Equal((0, 0), Report(count, exceptions: [new(1, count, DeliveryStatus.Open)]));
        Assert.Equal((segments, bytesInFlight), (_stream.SegmentsInFlight, _stream.BytesInFlight));

        _now = TimeSpan.FromSeconds(1);
        Assert.Equal((1, bytes), Report(count, exceptions: [new(2, count, DeliveryStatus.Open)]));
        Assert.Equal((count - 1L) * bytes, _stream.BytesInFlight);
    }

    [Fact]
    public void The_bulk_stream_starts_with_the_smaller_window() =>
        Assert.Equal(
            StreamWindow.MinBulkBytes, new OutboundStream<int>(MessageClass.Bulk).Window.Bytes(SessionPolicy.Default));

    [Fact]
    public void The_only_segment_can_be_rewound_and_then_withdrawn()
    {
        var sent = Send(1);
        _stream.RewindIfMissing(marker: 1);
        Assert.True(_stream.IsRewound);
        Assert.Equal(sent, _stream.Messages());
        Assert.Equal(sent, _stream.Withdraw((_, _) => true));
    }

    [Fact]
    public void The_first_segment_of_a_message_does_not_depend_on_the_message_before_it()
    {
        Send(1);

        Assert.Equal(25, _stream.NextBytes(Message(25), chunkBytes: 100));
    }

    [Theory]
    [InlineData(1999, 3)]
    [InlineData(2000, 2)]
    [InlineData(2999, 2)]
    [InlineData(3001, 0)]
    public void Overtaken_messages_take_room_for_twice_as_long_as_a_recent_late_confirmation_took(int at, int segments)
    {
        Send(2);
        Report(2, exceptions: [new(1, 2, DeliveryStatus.Open)]);
        Send(2);
        _now = TimeSpan.FromSeconds(1);
        Assert.Equal((1, 10), Report(4, exceptions: [new(2, 4, DeliveryStatus.Open)]));

        _now = TimeSpan.FromMilliseconds(at);
        Report(4, exceptions: [new(2, 4, DeliveryStatus.Open)]);

        Assert.Equal((segments, segments * 10), (_stream.SegmentsInFlight, _stream.BytesInFlight));
    }

    [Theory]
    [InlineData(3000, 1)]
    [InlineData(3001, 0)]
    public void A_late_confirmation_is_forgotten_after_twice_its_delay(int at, int segments)
    {
        ConfirmLate(count: 1);
        Send(1);
        _now = TimeSpan.FromMilliseconds(at);

        Report(2, exceptions: [new(2, 2, DeliveryStatus.Open)]);

        Assert.Equal(segments, _stream.SegmentsInFlight);
    }

    [Fact]
    public void A_confirmation_that_is_less_late_does_not_shorten_the_reach_of_an_earlier_one()
    {
        ConfirmLate(count: 2);
        Send(1);
        Report(3, exceptions: [new(2, 3, DeliveryStatus.Open)]);
        _now += TimeSpan.FromMilliseconds(1);

        Report(3, exceptions: [new(2, 2, DeliveryStatus.Open)]);

        Assert.Equal(1, _stream.SegmentsInFlight);
    }

    [Theory]
    [InlineData(0, 30)]
    [InlineData(120, 10)]
    [InlineData(1000, 0)]
    public void The_bytes_of_overtaken_messages_first_take_the_room_by_which_the_window_may_grow(
        int maxBytes, int bytes)
    {
        _policy = Policy with { WindowMaxBytes = maxBytes };

        ConfirmLate(count: 4);

        Assert.Equal((3, bytes), (_stream.SegmentsInFlight, _stream.BytesInFlight));
    }

    // Messages are overtaken, and the first is confirmed a second later.
    private void ConfirmLate(int count)
    {
        Send(count);
        Report(count, exceptions: [new(1, count, DeliveryStatus.Open)]);
        _now = TimeSpan.FromSeconds(1);
        Report(count, exceptions: count > 1 ? [new(2, count, DeliveryStatus.Open)] : []);
    }

    private Pending<int> Message(int bytes, MessageLabel label = default) =>
        new(++_messages, bytes, _messages, TimeSpan.Zero, label) { State = PendingState.InFlight };

    private List<Pending<int>> Send(int count, long marker = 1) =>
        [.. Enumerable.Range(0, count).Select(_ => SendChunks(Message(10), 1, marker))];

    private Pending<int> SendChunks(Pending<int> message, int chunks, long marker = 1)
    {
        for (var i = 0; i < chunks; i++)
        {
            _stream.Add(message, 10);
            _stream.Send(marker);
        }
        return message;
    }

    private (int Segments, long Bytes) Report(
        long received, long? through = null, Deferral deferral = Deferral.None, StatusRange[]? exceptions = null) =>
        _stream.OnReport(
            new(MessageClass.Normal, received, through ?? received, deferral, [.. exceptions ?? []]),
            (segment, status) => _settled.Add((segment.Message.Item, status)),
            _policy,
            _now);
}
