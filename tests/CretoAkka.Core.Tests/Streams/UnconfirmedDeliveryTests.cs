using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Tests.Streams;

/// <summary>The expiry of deliveries that the target has not confirmed. Times are in seconds.</summary>
[Trait("Rule", "confirmations")]
public sealed class UnconfirmedDeliveryTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly StreamReceiver _receiver = new(SessionPolicy.Default, nonce: 7, incarnation: 9);

    private InboundStream Stream => _receiver[MessageClass.Normal];

    private double? NextExpiry => _receiver.NextExpiry(Timeout)?.TotalSeconds;

    private IEnumerable<long> Unconfirmed =>
        from range in Stream.Report().Exceptions
        where range.Status == DeliveryStatus.Unconfirmed
        from number in Enumerable.Range((int)range.First, (int)(range.Last - range.First) + 1)
        select (long)number;

    [Fact]
    public void A_delivery_ends_exactly_at_its_timeout_and_releases_the_marker_behind_it()
    {
        Assert.Null(NextExpiry);
        Deliver(1, at: 1);
        _receiver.OnMarker(1, TimeSpan.FromSeconds(2));
        Deliver(1, at: 5);
        _receiver.OnMarker(2, TimeSpan.FromSeconds(6));

        Assert.Equal((31, 0, 0), (NextExpiry, Expire(30.9), _receiver.CreateAck(default).Marker));
        Assert.Equal((1, 35, 1), (Expire(31), NextExpiry, _receiver.CreateAck(default).Marker));
        Assert.Equal([1], Unconfirmed);
        Assert.Equal((1, null, 2), (Expire(35), NextExpiry, _receiver.CreateAck(default).Marker));
    }

    [Fact]
    public void Only_32_deliveries_of_a_silent_target_end_in_each_timeout()
    {
        Deliver(70, at: 0);

        Assert.Equal((32, 60), (Expire(30), NextExpiry));
        Assert.Equal((32, 6), (Expire(60), Expire(90)));
    }

    [Fact]
    public void Deliveries_that_the_sender_has_given_up_keep_their_timeout()
    {
        Deliver(70, at: 0);
        Stream.Advance(lowest: 41);

        Assert.Equal(40, Expire(30));
    }

    [Fact]
    public void Each_confirmation_restarts_the_timeout_of_those_that_wait_their_turn()
    {
        Deliver(3, at: 0);
        Confirm(1, at: 20);

        Assert.Equal((50, 0), (NextExpiry, Expire(49)));
    }

    [Fact]
    public void Overtaken_deliveries_keep_the_deadline_that_they_had()
    {
        Deliver(6, at: 0);
        Confirm(1, at: 5);
        Confirm(4, at: 10);
        Confirm(5, at: 20);

        Assert.Equal((35, 0), (NextExpiry, Expire(34.9)));
        Assert.Equal((2, 50), (Expire(35), NextExpiry));
        Assert.Equal([2, 3], Unconfirmed);
    }

    [Fact]
    public void A_late_confirmation_restarts_the_timeout_of_the_later_overtaken_deliveries_only()
    {
        Deliver(5, at: 0);
        Confirm(5, at: 1);
        Confirm(2, at: 20);

        Assert.Equal((1, 50), (Expire(30), NextExpiry));
        Assert.Equal(2, Expire(50));
        Assert.Equal([1, 3, 4], Unconfirmed);
    }

    [Fact]
    public void A_confirmation_after_the_timeout_changes_no_outcome()
    {
        Deliver(2, at: 0);
        Confirm(2, at: 1);
        Expire(30);

        Confirm(1, at: 31);

        Assert.Equal([1], Unconfirmed);
    }

    [Fact]
    public void The_deliveries_of_a_stopped_target_end_in_a_moment_unless_their_confirmation_is_on_its_way()
    {
        Deliver(40, at: 0);
        Confirm(2, at: 0);
        _receiver.OnTargetStopped(TimeSpan.FromSeconds(1));
        Confirm(3, at: 1);
        Deliver(1, at: 1);

        Assert.Equal((1.125, 0), (NextExpiry, Expire(1.1)));
        Assert.Equal((38, 31), (Expire(1.125), NextExpiry));
        Assert.Equal([1, .. Enumerable.Range(4, 37).Select(number => (long)number)], Unconfirmed);
    }

    [Fact]
    public void A_target_that_stops_right_after_another_does_not_postpone_the_end_of_their_deliveries()
    {
        Deliver(1, at: 0);
        _receiver.OnTargetStopped(TimeSpan.FromSeconds(1));
        Deliver(2, at: 1);
        _receiver.OnTargetStopped(TimeSpan.FromSeconds(1.1));
        Deliver(2, at: 1.1);
        Confirm(5, at: 1.1);

        Assert.Equal(3, Expire(1.125));
        Assert.Equal([1, 2, 3], Unconfirmed);
    }

    [Fact]
    public void A_confirmation_for_another_sender_counts_throughout_a_long_delivery_timeout()
    {
        var (timeout, progress) = (TimeSpan.FromMinutes(5), new DeliveryProgress());
        var receiver = new StreamReceiver(
            SessionPolicy.Default with { DeliveryTimeout = timeout }, nonce: 7, incarnation: 9, progress);
        receiver[MessageClass.Normal].Accept(1);
        receiver.Open(new(Delivery: 2, MessageClass.Normal, Number: 1, Bytes: 10, TimeSpan.Zero));

        progress.OnConfirmed(1, TimeSpan.FromMinutes(4));

        Assert.Equal((0, TimeSpan.FromMinutes(9)), (receiver.Expire(timeout, timeout), receiver.NextExpiry(timeout)));
    }

    private void Deliver(int count, double at)
    {
        for (var i = 0; i < count; i++)
        {
            Stream.Accept(Stream.Received + 1);
            _receiver.Open(
                new(Stream.Received, MessageClass.Normal, Stream.Received, Bytes: 10, TimeSpan.FromSeconds(at)));
        }
    }

    private void Confirm(long delivery, double at) => _receiver.Confirm(delivery, TimeSpan.FromSeconds(at));

    private int Expire(double at) => _receiver.Expire(Timeout, TimeSpan.FromSeconds(at));
}
