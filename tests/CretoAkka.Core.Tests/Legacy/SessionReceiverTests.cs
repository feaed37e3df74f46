using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

[Trait("Decision", "D18")]
public class SessionReceiverTests
{
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(3);
    private readonly SessionReceiver _receiver = new(SessionPolicy.Default, nonce: 9, incarnation: 4);

    [Fact]
    public void Each_sequence_number_is_accepted_as_new_only_once()
    {
        Assert.Equal(Reception.New, _receiver.Accept(1, 0, Now));
        Assert.Equal(Reception.Duplicate, _receiver.Accept(1, 0, Now));
        Assert.Equal(Reception.New, _receiver.Accept(3, 0, Now));
        Assert.Equal(Reception.Duplicate, _receiver.Accept(3, 0, Now));
        Assert.Equal(Reception.New, _receiver.Accept(2, 0, Now));
    }

    [Fact]
    public void An_acknowledgement_contains_the_nonce_the_incarnation_the_marker_and_the_missing_ranges()
    {
        Accept(1, 2, 5, 6, 9);
        _receiver.Undeliverable(2);
        _receiver.Unreadable(5);
        _receiver.Mark(3, Now);
        var ack = _receiver.TakeAck();
        Assert.Equal((9UL, 4L, 3L, 9L), (ack.Nonce, ack.Incarnation, ack.Marker, ack.Highest));
        Assert.Equal([new NumberRange(3, 4), new NumberRange(7, 8)], ack.Missing.AsEnumerable());
        Assert.Equal([new NumberRange(2, 2), new NumberRange(5, 5)], ack.Undeliverable.AsEnumerable());
        Assert.Equal([new NumberRange(5, 5)], ack.Unreadable.AsEnumerable());
    }

    [Fact]
    public void An_acknowledgement_reports_sixteen_ranges_and_ends_before_the_seventeenth()
    {
        for (var number = 2; number <= 40; number += 2)
            Accept(number);
        var ack = _receiver.TakeAck();
        Assert.Equal(16, ack.Missing.Length);
        Assert.Equal(new NumberRange(31, 31), ack.Missing[^1]);
        Assert.Equal(32, ack.Highest);
    }

    [Fact]
    public void Too_many_undeliverable_ranges_also_truncate_the_acknowledgement()
    {
        for (var number = 1; number <= 40; number++)
        {
            Accept(number);
            if (number % 2 == 0)
                _receiver.Undeliverable(number);
        }
        var ack = _receiver.TakeAck();
        Assert.Equal((16, 33L), (ack.Undeliverable.Length, ack.Highest));

        _receiver.Advance(34);
        ack = _receiver.TakeAck();
        Assert.Equal((4, 40L), (ack.Undeliverable.Length, ack.Highest));
    }

    [Fact]
    public void An_undeliverable_number_beyond_the_last_missing_range_is_reported_later()
    {
        for (var number = 2; number <= 40; number += 2)
            Accept(number);
        _receiver.Undeliverable(2);
        _receiver.Undeliverable(40);
        Assert.Equal([new NumberRange(2, 2)], _receiver.TakeAck().Undeliverable.AsEnumerable());
    }

    [Fact]
    public void A_marker_is_acknowledged_at_once_and_a_message_within_the_delay()
    {
        Assert.Null(_receiver.AckDueAt);
        Accept(1);
        Assert.Equal(Now + TimeSpan.FromMilliseconds(50), _receiver.AckDueAt);
        _receiver.Mark(1, Now);
        Assert.Equal(Now, _receiver.AckDueAt);
        _receiver.TakeAck();
        Assert.Null(_receiver.AckDueAt);
    }

    [Fact]
    public void The_ack_delay_starts_with_the_first_message_and_ends_after_32_messages()
    {
        Accept(1);
        _receiver.Accept(2, 0, Now + TimeSpan.FromMilliseconds(20));
        Assert.Equal(Now + TimeSpan.FromMilliseconds(50), _receiver.AckDueAt);
        for (var number = 3; number <= 31; number++)
            Accept(number);
        Assert.Equal(Now + TimeSpan.FromMilliseconds(50), _receiver.AckDueAt);
        Accept(32);
        Assert.Equal(Now, _receiver.AckDueAt);
    }

    [Fact]
    public void The_ack_delay_is_at_most_a_quarter_of_the_minimum_timeout()
    {
        var policy = SessionPolicy.Default with { MinTimeout = TimeSpan.FromMilliseconds(100) };
        var receiver = new SessionReceiver(policy, 1, 1);
        receiver.Accept(1, 0, Now);
        Assert.Equal(Now + TimeSpan.FromMilliseconds(25), receiver.AckDueAt);
    }

    [Fact]
    public void A_duplicate_is_acknowledged_again()
    {
        Accept(1);
        _receiver.TakeAck();
        _receiver.Accept(1, 0, Now);
        Assert.NotNull(_receiver.AckDueAt);
    }

    [Fact]
    public void A_message_that_the_sender_gave_up_is_neither_missing_nor_new()
    {
        Accept(1, 4, 5);
        _receiver.Advance(4);
        Assert.Empty(_receiver.TakeAck().Missing);
        Assert.Equal(Reception.Duplicate, _receiver.Accept(2, 0, Now));
        _receiver.Advance(2); // an older frame, overtaken
        Assert.Equal(Reception.Duplicate, _receiver.Accept(3, 0, Now));
        Assert.Equal(5, _receiver.TakeAck().Highest);
    }

    [Fact]
    public void Numbers_beyond_twice_the_window_are_refused_and_not_acknowledged()
    {
        Assert.Equal(Reception.OutOfWindow, _receiver.Accept(4097, 0, Now));
        Assert.Null(_receiver.AckDueAt);
        Assert.Equal(Reception.New, _receiver.Accept(4096, 0, Now));
        _receiver.Advance(2);
        Assert.Equal(Reception.New, _receiver.Accept(4097, 0, Now));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(long.MinValue)]
    [InlineData(long.MaxValue)]
    public void Invalid_sequence_numbers_change_nothing(long number)
    {
        Accept(1);
        _receiver.TakeAck();
        Assert.Equal(Reception.OutOfWindow, _receiver.Accept(number, 0, Now));
        _receiver.Undeliverable(number);
        _receiver.Advance(number);
        Assert.Null(_receiver.AckDueAt);
        Assert.Equal((1L, 0, 0), Shape(_receiver.TakeAck()));
        Assert.Equal(Reception.New, _receiver.Accept(2, 0, Now));
    }

    [Fact]
    public void An_invalid_marker_is_not_acknowledged()
    {
        _receiver.Mark(0, Now);
        _receiver.Mark(-5, Now);
        Assert.Null(_receiver.AckDueAt);
    }

    [Fact]
    public void Jumps_of_the_lowest_number_harm_only_the_senders_session_and_use_no_memory()
    {
        Accept(2, 64, 4096);
        for (var lowest = 1L; lowest < 1L << 61; lowest *= 2)
            _receiver.Advance(lowest);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 10_000; i++)
            _receiver.Advance((1L << 61) + i * 5000);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal((long.CreateChecked((1L << 61) + 9_999L * 5000 - 1), 0, 0), Shape(_receiver.TakeAck()));
    }

    [Fact]
    public void Messages_in_order_allocate_nothing()
    {
        Accept(1);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var number = 2; number < 4000; number++)
            _receiver.Accept(number, 0, Now);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private void Accept(params long[] numbers)
    {
        foreach (var number in numbers)
            Assert.Equal(Reception.New, _receiver.Accept(number, 0, Now));
    }

    private static (long, int, int) Shape(Acknowledgement ack) =>
        (ack.Highest, ack.Missing.Length, ack.Undeliverable.Length);

    [Fact]
    public void Any_number_of_swapped_pairs_is_accepted_as_new()
    {
        var receiver = new SessionReceiver(SessionPolicy.Default with { WindowMessages = 20 }, 1, 1);
        for (var number = 1; number < 500; number += 2)
        {
            receiver.Advance(number);
            Assert.Equal(Reception.New, receiver.Accept(number + 1, 1, default));
            Assert.Equal(Reception.New, receiver.Accept(number, 1, default));
        }
    }

    [Fact]
    public void An_out_of_order_message_is_forgotten_once_Lowest_has_passed_it()
    {
        var receiver = new SessionReceiver(SessionPolicy.Default with { WindowMessages = 20 }, 1, 1);
        for (var number = 1; number < 500; number += 2)
        {
            Assert.Equal(Reception.New, receiver.Accept(number + 1, 1, default));
            receiver.Advance(number + 1);
        }
    }

    [Fact]
    public void IsNew_agrees_with_Accept()
    {
        var receiver = new SessionReceiver(SessionPolicy.Default, 1, 1);
        receiver.Accept(2, 1, default);
        receiver.Advance(2);
        long[] numbers = [0, 1, 2, 3, SessionPolicy.Default.Span + 1, SessionPolicy.Default.Span + 2, long.MaxValue];

        Assert.Equal([false, false, false, true, true, false, false], numbers.Select(receiver.IsNew));
    }

    [Fact]
    public void Valid_sequence_numbers_range_from_one_to_the_62nd_power_of_two()
    {
        const long Last = 1L << 62;
        Assert.True(_receiver.IsNew(1));
        _receiver.Advance(Last + 1);
        Assert.True(_receiver.IsNew(1));

        _receiver.Advance(Last);
        Assert.True(_receiver.IsNew(Last));
        Assert.Equal(Reception.New, _receiver.Accept(Last, 1, Now));
        Assert.Equal(Reception.OutOfWindow, _receiver.Accept(Last + 1, 1, Now));
    }

    [Fact]
    public void A_sequence_number_outside_the_window_marks_no_other_message_as_unreadable()
    {
        _receiver.Accept(1, 1, Now);
        _receiver.Undeliverable(1);
        _receiver.Unreadable(1 + SessionPolicy.Default.Span);

        Assert.Empty(_receiver.TakeAck().Unreadable);
    }

    [Fact]
    public void An_out_of_order_message_uses_one_bit()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        _receiver.Accept(2, 1, Now);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, SessionPolicy.Default.Span);
    }
}
