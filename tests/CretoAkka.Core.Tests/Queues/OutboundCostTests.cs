using System.Globalization;
using System.Runtime.CompilerServices;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

/// <summary>
/// The cost of the queue. It is so long here that an operation which scans it makes a test run for many minutes,
/// instead of a fraction of a second.
/// </summary>
[Trait("Rule", "queues")]
public class OutboundCostTests
{
    private const int Many = 200_000;

    private static readonly QueuePolicy Large = new(Many, long.MaxValue, TimeSpan.FromHours(1), 3);

    private readonly OutboundQueue<int> _queue;
    private (int Item, long Instance) _lastEnded;

    public OutboundCostTests() =>
        _queue = new(Large, (message, _) => _lastEnded = (message.Item, message.Label.Instance));

    [Fact]
    public void Messages_in_order_pass_through_a_long_queue()
    {
        Fill(InOrder);
        for (var i = 0; i < Many; i++)
        {
            Assert.True(_queue.TryDequeue(out var message));
            _queue.End(message, PendingOutcome.Delivered);
            Add(Many + i, InOrder(Many + i));
        }
        Assert.Equal((Many, Many), (_queue.Ledger.Delivered, _queue.Head!.Item));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_message_of_a_long_queue_is_superseded_also_beyond_the_count_limit(bool isBeyond)
    {
        if (isBeyond)
            _queue.Limit(QueueBounds.BytesAndCount, default, new(default, QueueBounds.None));
        Fill(InOrder);
        if (isBeyond)
            Add(Many, new() { Key = "one too many" });
        for (var i = 0; i < Many; i++)
            Add(i, InOrder(i) with { Version = 1 });
        Assert.Equal((Many, 0), (_queue.Ledger.Superseded, _queue.Ledger.Overflowed));
    }

    [Fact]
    public void A_long_queue_that_is_full_drops_one_message_for_each_new_one()
    {
        Fill(InLane);
        for (var i = 0; i < Many; i++)
            Add(Many + i, InLane(Many + i));
        Assert.Equal(Many, _queue.Ledger.Overflowed);
    }

    [Fact]
    public void Watermarks_purge_a_long_queue_one_message_at_a_time()
    {
        Fill(Scattered);
        for (var i = 0; i < Many; i++)
        {
            _queue.AdvanceWatermark("slot", i);
            Assert.Equal(Many - i - 1, _queue.Count);
        }
    }

    [Fact]
    public void Rate_limited_sends_take_a_long_queue_in_the_order_of_its_instances()
    {
        Fill(i => Scattered(i) with { Key = $"{i}" });
        for (var i = 0; i < Many; i++)
            Assert.Equal(i, Assert.Single(_queue.DequeueRateLimited(1)).Label.Instance);
    }

    [Fact]
    public void A_long_queue_with_random_expiries_expires_in_their_order()
    {
        Fill(i => Scattered(i) with { ExpiresAt = TimeSpan.FromMilliseconds(1 + (i * 7919L % Many)) });
        for (var i = 0; i < Many; i++)
        {
            _queue.Expire(TimeSpan.FromMilliseconds(1 + i));
            Assert.Equal((Many - i - 1, i), (_queue.Count, _lastEnded.Instance));
        }
    }

    [Fact]
    public void Each_message_of_a_long_queue_is_requeued_at_its_head()
    {
        Fill(InOrder);
        for (var i = 0; i < Many; i++)
        {
            _queue.Requeue(_queue.DequeueNext(1), TimeSpan.Zero);
            Assert.Equal(i, Assert.Single(_queue.DequeueNext(1)).Item);
        }
    }

    [Fact]
    public void A_message_allocates_a_bounded_amount_and_queries_allocate_nothing()
    {
        Add(0, default);
        _queue.TryDequeue(out var first);
        _queue.End(first!, PendingOutcome.Delivered);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 1000; i++)
        {
            Add(i, default);
            _queue.TryDequeue(out var message);
            _queue.End(message!, PendingOutcome.Delivered);
        }
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / 1000, 1, 96);

        Add(0, InOrder(0));
        Ask();
        before = GC.GetAllocatedBytesForCurrentThread();
        var asked = Ask();
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        Assert.True(asked > 0);
    }

    [Fact]
    public void A_label_is_kept_whichever_of_its_members_is_set()
    {
        MessageLabel[] labels =
        [
            new() { Class = MessageClass.Bulk },
            new() { Key = "a" },
            new() { Version = 1 },
            new() { Lane = "slot" },
            new() { Instance = 1 },
            new() { ExpiresAt = TimeSpan.Zero },
            new() { IsReserved = true },
            new() { IsRelayed = true },
            new() { ExpiresAt = TimeSpan.Zero, ExpiresByAge = true },
            new() { Reply = Enum.GetValues<ReplyKind>()[^1] },
        ];

        Assert.Equal(typeof(MessageLabel).GetProperties().Length, labels.Length);
        Assert.All(labels, label => Assert.Equal(label, _queue.Enqueue(0, 1, label, TimeSpan.Zero).Message!.Label));
    }

    [Fact]
    public void A_message_with_an_earlier_time_expires_first_but_does_not_overtake()
    {
        _queue.Enqueue(1, 1, default, TimeSpan.FromSeconds(1));
        _queue.Enqueue(2, 1, default, TimeSpan.Zero);

        Assert.Equal(1, _queue.Head!.Item);
        _queue.Expire(Large.MaxAge);
        Assert.Equal((1, 2), (_queue.Count, _lastEnded.Item));
    }

    private long Ask()
    {
        _queue.Expire(TimeSpan.Zero);
        _queue.AdvanceWatermark("slot", -1);
        return _queue.Count + _queue.Bytes + _queue.Ledger.Pending
            + _queue.Stats(MessageClass.Normal).Waiting
            + (_queue.IsBusy ? 1 : 0)
            + _queue.Head!.Bytes + _queue.RateLimitedHead!.Bytes + _queue.NextExpiry!.Value.Ticks;
    }

    [Fact]
    public void A_key_without_pending_messages_is_released()
    {
        var key = SendOneOf();
        GC.Collect();
        Assert.False(key.TryGetTarget(out _));
        GC.KeepAlive(_queue);
    }

    // A separate method, so that its local variables do not keep the key alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference<string> SendOneOf()
    {
        var key = new string('k', 3);
        Add(1, new MessageLabel { Key = key });
        _queue.TryDequeue(out var message);
        Add(2, new MessageLabel { Key = key, Version = 1 });
        _queue.End(message!, PendingOutcome.Delivered);
        _queue.EndAll(PendingOutcome.Delivered);
        return new WeakReference<string>(key);
    }

    private static MessageLabel InOrder(int i) => new()
    {
        Key = string.Create(CultureInfo.InvariantCulture, $"{i % Many}"),
        Version = i / Many,
        Lane = "slot",
        Instance = i,
    };

    private static MessageLabel InLane(int i) => new() { Lane = "slot", Instance = i };

    // Uses each instance from 0 to Many - 1 once, in a scrambled order.
    private static MessageLabel Scattered(int i) => new() { Lane = "slot", Instance = i * 7919L % Many };

    private void Fill(Func<int, MessageLabel> label)
    {
        for (var i = 0; i < Many; i++)
            Add(i, label(i));
    }

    private void Add(int item, MessageLabel label) => _queue.Enqueue(item, 1, label, TimeSpan.Zero);
}
