using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;
using static CretoAkka.Core.Sessions.DeliveryStatus;

namespace CretoAkka.Core.Tests.Streams;

[Trait("Rule", "resending")]
public sealed class InboundStreamTests
{
    private const long MaxNumber = 1L << 62;

    private readonly InboundStream _stream = new(MessageClass.Normal);

    [Fact]
    public void A_frame_is_in_order_if_the_number_before_it_has_arrived_and_only_higher_numbers_are_new()
    {
        _stream.Accept(3);

        Assert.Equal([true, true, false], new long[] { 2, 3, 4 }.Select(_stream.IsInOrder));
        Assert.Equal([false, true, true, false], new[] { 3, 4, MaxNumber, MaxNumber + 1 }.Select(_stream.IsNew));
    }

    [Fact]
    public void Numbers_that_the_sender_has_given_up_count_as_received()
    {
        _stream.Advance(5);

        Assert.Equal((4, 5), (_stream.Received, _stream.Lowest));
    }

    [Theory]
    [InlineData(-1, 5)]
    [InlineData(4, 5)]
    [InlineData(MaxNumber, MaxNumber)]
    [InlineData(MaxNumber + 1, 5)]
    public void The_lowest_number_never_falls_and_never_gets_high_enough_to_overflow(long claimed, long expected)
    {
        _stream.Advance(5);
        _stream.Advance(claimed);

        Assert.Equal(expected, _stream.Lowest);
    }

    [Fact]
    public void A_stream_has_a_report_once_it_has_accepted_or_deferred_a_message()
    {
        Assert.False(_stream.HasReport);
        _stream.Defer(Deferral.NoRoom);
        Assert.Equal((true, Deferral.NoRoom), (_stream.HasReport, _stream.Report().Deferral));
        _stream.Accept(1);
        Assert.Equal((true, Deferral.None), (_stream.HasReport, _stream.Report().Deferral));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void A_deferral_ends_when_the_sender_gives_up_the_deferred_message(long lowest, bool isDeferred)
    {
        _stream.Accept(2);
        _stream.Defer(Deferral.NoTarget);
        _stream.Advance(lowest);

        Assert.Equal(isDeferred, _stream.Report().Deferral == Deferral.NoTarget);
    }

    [Fact]
    public void Neighbouring_numbers_with_the_same_status_share_a_range()
    {
        Receive(NoTarget, NoTarget, NoTarget, Unreadable, Delivered, Unreadable);

        Assert.Equal(
            [new(1, 3, NoTarget), new(4, 4, Unreadable), new StatusRange(6, 6, Unreadable)],
            _stream.Report().Exceptions.ToList());
    }

    [Fact]
    public void A_status_is_kept_until_the_sender_no_longer_asks_for_it()
    {
        Receive(NoTarget, NoTarget, NoTarget);
        _stream.Advance(3);
        _stream.SetStatus(2, Unreadable);

        Assert.Equal(new(3, 3, NoTarget), Assert.Single(_stream.Report().Exceptions));
        Assert.Equal(1, _stream.Stored);
    }

    [Fact]
    public void A_delivery_clears_an_earlier_status()
    {
        Receive(Open);
        _stream.SetStatus(1, Delivered);

        Assert.Empty(_stream.Report().Exceptions);
    }

    [Theory]
    [InlineData(256, 257)]
    [InlineData(257, 259)]
    [InlineData(1000, 1745)]
    public void A_report_with_too_many_ranges_keeps_the_oldest_and_the_newest_and_calls_those_between_them_open(
        int ranges, long middleEnds)
    {
        Receive([.. Enumerable.Range(0, 2 * ranges).Select(i => i % 2 == 0 ? NoTarget : Delivered)]);
        var report = _stream.Report();

        Assert.Equal(
            (2 * ranges, StreamReport.MaxRanges, true),
            (report.Through, report.Exceptions.Length, report.IsWellFormed));
        Assert.Equal(new(257, middleEnds, ranges > StreamReport.MaxRanges ? Open : NoTarget), report.Exceptions[128]);
        Assert.Equal((2 * ranges) - 1, report.Exceptions[^1].First);
    }

    private void Receive(params DeliveryStatus[] statuses)
    {
        foreach (var status in statuses)
        {
            _stream.Accept(_stream.Received + 1);
            _stream.SetStatus(_stream.Received, status);
        }
    }
}
