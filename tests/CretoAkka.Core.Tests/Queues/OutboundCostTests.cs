using System.Globalization;
using System.Runtime.CompilerServices;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

/// <summary>Measures operations in steps and allocated bytes, which are the same on every machine.</summary>
[Trait("Rule", "queues")]
public class OutboundCostTests
{
    private const int Many = 16_000;

    private static readonly QueuePolicy Large = new(Many, long.MaxValue, TimeSpan.FromHours(1), 3);

    private readonly OutboundQueue<int> _queue =
        new(new OutboundPolicy { Critical = Large, Normal = Large, Bulk = Large });

    [Fact]
    public void Messages_in_order_cost_the_same_regardless_of_the_queue_length()
    {
        Fill(i => InOrder(i));
        var steps = _queue.Steps;
        for (var i = 0; i < Many; i++)
        {
            Assert.True(_queue.TryDequeue(out var message));
            _queue.End(message, PendingOutcome.Delivered);
            Add(Many + i, InOrder(Many + i));
        }
        Assert.InRange((_queue.Steps - steps) / (double)Many, 1, 30);
    }

    [Fact]
    public void Superseding_recent_messages_beyond_the_count_limit_costs_the_same_too()
    {
        _queue.Limit(QueueBounds.BytesAndCount, default, new(default, QueueBounds.None));
        Fill(i => InOrder(i));
        Add(Many, new() { Key = "one too many" });
        var steps = _queue.Steps;
        for (var i = 0; i < Many; i++)
            Add(i, InOrder(i) with { Version = 1 });
        Assert.InRange((_queue.Steps - steps) / (double)Many, 1, 14);
        Assert.Equal(0, _queue.Ledger.Overflowed);
    }

    [Fact]
    public void Superseding_costs_the_same_regardless_of_the_queue_length()
    {
        Fill(i => InOrder(i));
        var steps = _queue.Steps;
        for (var i = 0; i < Many; i++)
            Add(i, InOrder(i) with { Version = 1 });
        Assert.InRange((_queue.Steps - steps) / (double)Many, 1, 14);
        Assert.Equal(Many, _queue.Ledger.Superseded);
    }

    [Fact]
    public void Adding_to_a_full_class_costs_no_more_than_adding_to_a_class_with_room()
    {
        Fill(i => InLane(i));
        var steps = _queue.Steps;
        for (var i = 0; i < Many; i++)
            Add(Many + i, InLane(Many + i));
        Assert.InRange((_queue.Steps - steps) / (double)Many, 1, 30);
        Assert.Equal(Many, _queue.Ledger.Overflowed);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    [InlineData(Many)]
    public void The_cost_of_a_watermark_is_proportional_to_the_messages_it_purges(int purged)
    {
        Fill(i => Scattered(i));
        var steps = _queue.Steps;
        Assert.Equal(purged, _queue.AdvanceWatermark("slot", purged - 1).Count);
        Assert.InRange((_queue.Steps - steps) / (double)purged, 1, 20);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void The_cost_of_a_rate_limited_send_is_proportional_to_the_messages_it_takes(int taken)
    {
        Fill(i => Scattered(i) with { Key = $"{i}" });
        var steps = _queue.Steps;
        Assert.Equal(Enumerable.Range(0, taken).Select(n => (long)n),
            _queue.DequeueRateLimited(taken).Select(m => m.Label.Instance));
        Assert.InRange((_queue.Steps - steps) / (double)taken, 1, 20);
    }

    [Fact]
    public void Messages_in_random_order_cost_logarithmic_time()
    {
        Fill(i => Scattered(i) with { ExpiresAt = TimeSpan.FromSeconds(i * 7919 % Many % 3000) });
        Assert.InRange(_queue.Steps / (double)Many, 1, 5 * Math.Log2(Many));
    }

    [Fact]
    public void The_cost_of_a_new_incarnation_is_proportional_to_the_messages_in_flight()
    {
        Fill(i => InOrder(i));
        var sent = _queue.DequeueNext(100);
        var steps = _queue.Steps;
        Assert.Empty(_queue.Requeue(sent, TimeSpan.Zero));
        Assert.InRange((_queue.Steps - steps) / 100.0, 1, 100);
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
        Assert.Equal(2, Assert.Single(_queue.Expire(Large.MaxAge)).Message.Item);
    }

    // If the expected step count changes, the cost per message has changed.
    [Fact]
    public void The_step_counter_covers_every_operation()
    {
        for (var i = 0; i < 1000; i++)
        {
            var expiry = TimeSpan.FromSeconds(i % 7 + 1);
            Add(i, Scattered(i % 400) with { Key = $"{i % 300}", Version = i, ExpiresAt = expiry });
        }
        var sent = _queue.DequeueNext(100);
        sent.AddRange(_queue.DequeueRateLimited(10));
        _queue.AdvanceWatermark("slot", 50);
        _queue.Requeue(sent, TimeSpan.Zero);
        _queue.TryDequeue(out _);
        _queue.ExpireInFlight(TimeSpan.FromSeconds(8));
        _queue.Expire(TimeSpan.FromSeconds(4));

        Assert.Equal(37_603, _queue.Steps);
    }

    private long Ask() => _queue.Count + _queue.Bytes + _queue.Ledger.Pending
        + _queue.Stats(MessageClass.Normal).Waiting
        + (_queue.IsBusy ? 1 : 0)
        + _queue.Expire(TimeSpan.Zero).Count + _queue.AdvanceWatermark("slot", -1).Count
        + _queue.Head!.Bytes + _queue.RateLimitedHead!.Bytes + _queue.NextExpiry!.Value.Ticks;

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
