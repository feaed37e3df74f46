using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

[Trait("Decision", "D18")]
public class SessionWindowTests : SenderWorld
{
    [Fact]
    public void Messages_are_numbered_from_one_and_delivered_once_acknowledged()
    {
        Send(3);
        Assert.Equal((3, 30, 1L), (Sender.OutstandingMessages, Sender.OutstandingBytes, Sender.Lowest));
        Assert.Equal([1, 2], Take(highest: 2).Delivered);
        Assert.Empty(Take(highest: 2).Delivered);
        Assert.Equal((1, 10, 3L), (Sender.OutstandingMessages, Sender.OutstandingBytes, Sender.Lowest));
    }

    [Fact]
    [Trait("Decision", "D15")]
    public void The_window_is_full_at_its_message_limit()
    {
        Send(2048);
        Assert.False(Sender.HasRoom(0));
        Assert.Throws<InvalidOperationException>(() => Sender.Add(0, 0));
        Take(highest: 1);
        Assert.True(Sender.HasRoom(0));
    }

    [Fact]
    [Trait("Decision", "D15")]
    public void The_window_is_full_at_its_byte_limit_but_a_larger_message_is_sent_alone()
    {
        Assert.True(Sender.HasRoom(1_000_000));
        Sender.Add(0, 131_072 - 10);
        Assert.True(Sender.HasRoom(10));
        Assert.False(Sender.HasRoom(11));
    }

    [Fact]
    public void A_missing_message_stalls_the_window_before_the_receiver_would_refuse_a_sequence_number()
    {
        for (var number = 1; number <= Policy.Span; number++)
        {
            Send(1);
            Take(highest: number, missing: new NumberRange(1, 1));
        }
        Assert.Equal(1, Sender.OutstandingMessages);
        Assert.False(Sender.HasRoom(0));
        Assert.True(Sender.GiveUp(1));
        Assert.True(Sender.HasRoom(0));
    }

    [Fact]
    public void Giving_up_a_message_advances_the_lowest_sequence_number()
    {
        Send(3);
        Take(highest: 2, missing: new NumberRange(1, 1));
        Assert.True(Sender.GiveUp(1));
        Assert.False(Sender.GiveUp(1));
        Assert.Equal((1, 3L), (Sender.OutstandingMessages, Sender.Lowest));
        Assert.Equal([3], Take(highest: 3, missing: new NumberRange(1, 1)).Delivered);
    }

    [Fact]
    public void A_message_without_a_target_is_reported_as_undeliverable_and_is_no_failure()
    {
        Send(2);
        Sender.Mark(Ms(0), T);
        var result = TakeUndeliverable(highest: 2, marker: 1, new NumberRange(2, 2));
        Assert.Equal([1], result.Delivered);
        Assert.Equal([2], result.Undeliverable);
        Assert.Empty(result.Unreadable);
        Assert.Equal(MarkerOutcome.Success, result.Settled.Single().Outcome);
        Assert.Equal(0, Sender.OutstandingMessages);
    }

    [Fact]
    public void Unreadable_messages_are_distinguished_from_other_undeliverable_ones()
    {
        Send(5);
        var result = TakeUndeliverable(highest: 5, marker: 0, new(2, 4), new(1, 1), new(3, 4));
        Assert.Equal([1, 5], result.Delivered);
        Assert.Equal([2, 3, 4], result.Undeliverable);
        Assert.Equal([3, 4], result.Unreadable);
    }

    [Fact]
    public void Draining_returns_all_outstanding_messages_in_order()
    {
        Send(5);
        Take(highest: 4, missing: [new NumberRange(1, 1), new NumberRange(3, 3)]);
        Assert.Equal([1, 3, 5], Sender.Drain());
        Assert.Equal((0, 0, 6L), (Sender.OutstandingMessages, Sender.OutstandingBytes, Sender.Lowest));
    }

    [Fact]
    public void The_message_limit_of_a_session_is_fixed_but_its_other_settings_may_change()
    {
        Sender.Follow(Policy with { WindowBytes = 15 });
        Send(1);
        Assert.False(Sender.HasRoom(10));
        Assert.Throws<ArgumentException>(() => Sender.Follow(Policy with { WindowMessages = 1 }));
    }

    [Fact]
    public void A_negative_size_is_refused() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Sender.Add(1, -1));

    [Fact]
    public void A_message_that_was_sent_again_counts_against_the_marker_after_it()
    {
        Send(10);
        Sender.Mark(Ms(0), T);
        Take(highest: 10, marker: 1, missing: new NumberRange(10, 10));
        Assert.True(Sender.Resend(10));
        Sender.Mark(Ms(0), T);
        var result = Take(highest: 10, marker: 2, missing: new NumberRange(10, 10));

        Assert.Equal(MarkerOutcome.Loss, result.Settled.Single().Outcome);
    }

    [Fact]
    public void A_resent_message_is_covered_by_the_next_marker()
    {
        Send(5);
        Sender.Mark(Ms(0), T);
        Take(highest: 5, marker: 1, missing: new NumberRange(1, 5));
        for (var number = 1; number <= 5; number++)
            Assert.True(Sender.Resend(number));
        Send(5);
        Sender.Mark(Ms(0), T);

        var result = Take(highest: 10, marker: 2, missing: new NumberRange(10, 10));
        Assert.Equal(MarkerOutcome.Success, result.Settled.Single().Outcome); // 1 of 10 is lost, not 1 of 5.
    }

    [Fact]
    public void The_first_markers_are_spaced_by_the_shorter_of_the_current_and_the_minimum_timeout()
    {
        Sender.Follow(Policy with { FirstMarkers = 2 });
        Sender.Mark(Ms(0), T);

        Assert.Equal(Policy.MarkerInterval(Ms(100)), Sender.MarkerDueAt(Ms(100)));
        Assert.Equal(Policy.MarkerInterval(Policy.MinTimeout), Sender.MarkerDueAt(T));
    }

    [Fact]
    public void After_a_pause_no_marker_has_a_deadline()
    {
        Sender.Mark(Ms(0), T);
        Assert.Equal([1], Sender.VoidMarkers());
        Assert.Null(Sender.NextDeadline);
    }

    [Fact]
    public void Messages_sent_one_at_a_time_reuse_the_memory_of_the_window()
    {
        var sender = new SessionSender<int>(SessionPolicy.Default, nonce: 1);
        sender.GiveUp(sender.Add(0, 1));
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 500; i++)
            sender.GiveUp(sender.Add(0, 1));

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void A_large_window_keeps_its_memory_until_a_marker_finds_it_empty()
    {
        var sender = new SessionSender<int>(SessionPolicy.Default with { WindowMessages = 512 }, nonce: 1);
        AllocatedByBurst(sender);
        var outstanding = sender.Add(0, 1);
        sender.Mark(Ms(0), T);
        sender.GiveUp(outstanding);
        Assert.Equal(0, AllocatedByBurst(sender));

        sender.Mark(Ms(1), T);
        Assert.NotEqual(0, AllocatedByBurst(sender));
    }

    private static long AllocatedByBurst(SessionSender<int> sender)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 500; i++)
            sender.Add(0, 1);
        while (sender.OutstandingMessages > 0)
            sender.GiveUp(sender.Lowest);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    [Fact]
    public void A_number_that_was_never_sent_cannot_be_given_up()
    {
        Send(1);
        Assert.False(Sender.GiveUp(1 + Policy.Span));
        Assert.False(Sender.GiveUp(1 - Policy.Span));
        Assert.Equal(1, Sender.OutstandingMessages);
    }
}
