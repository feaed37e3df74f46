using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

[Trait("Rule", "rate-limit")]
public class OutboundClassTests : OutboundQueueFixture
{
    [Fact]
    public void Critical_goes_before_normal_and_normal_before_bulk()
    {
        AddOf(MessageClass.Bulk, "chunk");
        AddOf(MessageClass.Normal, "vote");
        AddOf(MessageClass.Critical, "vital");
        Assert.Equal(["vital", "vote", "chunk"], TakeAll());
    }

    [Fact]
    public void Only_one_bulk_message_is_in_flight_at_a_time()
    {
        AddOf(MessageClass.Bulk, "one");
        AddOf(MessageClass.Bulk, "two");
        var one = Take();
        Assert.Null(Queue.Head);
        Assert.False(Queue.TryDequeue(out _));
        Deliver(one);
        Assert.Equal("two", Take().Item);
    }

    [Fact]
    public void A_bulk_message_in_flight_does_not_block_other_classes()
    {
        AddOf(MessageClass.Bulk, "chunk");
        Take();
        Add("vote");
        Assert.Equal("vote", Take().Item);
    }

    [Fact]
    public void A_message_of_the_same_size_is_accepted_in_every_class()
    {
        var queue = new OutboundQueue<string>(QueuePolicy.Default);
        foreach (var of in Enum.GetValues<MessageClass>())
            Assert.NotNull(queue.Enqueue("large", 100 * 1024, new() { Class = of }, TimeSpan.Zero).Message);
    }

    [Fact]
    public void A_rate_limited_send_takes_the_lowest_instance_first_but_no_message_without_a_key_early()
    {
        Add("loose");
        AddInstance("eight", 8);
        Add("nine", Vote(9));
        Add("seven", Vote(7));
        AddOf(MessageClass.Bulk, "chunk");
        Assert.Equal(["seven", "loose", "eight", "nine"], TakeRateLimited().Select(m => m.Item));
    }

    [Fact]
    public void A_rate_limited_send_takes_the_newest_version_of_each_key()
    {
        AddVersion("old", 1);
        AddVersion("other", 1, "other key");
        AddVersion("new", 2);
        Assert.Equal(["new", "other"], TakeRateLimited().Select(m => m.Item));
    }

    [Fact]
    public void A_lost_message_of_a_rate_limited_send_returns_to_its_position()
    {
        Add("nine", Vote(9));
        Add("eight", Vote(8));
        var sent = TakeRateLimited();
        Assert.Equal(["eight", "nine"], sent.Select(m => m.Item));
        Queue.Requeue(sent, Start);
        Assert.Equal(["nine", "eight"], TakeAll());
    }

    private static MessageLabel Vote(int instance) => new() { Key = $"{instance}", Lane = "slot", Instance = instance };

    private List<Pending<string>> TakeRateLimited() => Queue.DequeueRateLimited(int.MaxValue);
}
