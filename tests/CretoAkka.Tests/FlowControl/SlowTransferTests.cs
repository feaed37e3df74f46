using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.FlowControl;

/// <summary>Transfers that take several times <c>max-queue-time</c>.</summary>
[Trait("Rule", "queues")]
public sealed class SlowTransferTests : IDisposable
{
    private const int ChunkBytes = 50_000;
    private const int ChunksPerSecond = 2;
    private const int MaxQueueTime = 10;

    private static readonly MessageTraits Bulk = new() { Class = MessageClass.Bulk };

    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly List<int> _stored = [];
    private MessageClass? _heartbeats;

    private PeerCircuits A => _network.Nodes["a"].Circuits;

    private PendingLedger Ledger => A.GetMessages("b").Ledger;

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public void Every_chunk_arrives_over_a_thin_link(MessageClass of)
    {
        StartOnThinLink();

        Assert.Null(Produce(150, new() { Class = of }));

        AssertStored(150);
    }

    [Fact]
    public void One_message_may_take_longer_than_the_limit_and_a_call_waits_behind_it()
    {
        StartOnThinLink(queueSize: 1);

        Assert.Null(Produce(3, Bulk, bytes: 3 * MaxQueueTime * ChunksPerSecond * ChunkBytes));

        AssertStored(3);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(MessageClass.Critical)]
    [InlineData(MessageClass.Normal)]
    public void A_slow_receiver_slows_the_producer_down_and_gets_every_chunk(MessageClass? heartbeats)
    {
        Start(storesIn: Seconds(1.0 / ChunksPerSecond));
        _network.Limit("a", "b", bytesPerSecond: 1_000_000);
        _heartbeats = heartbeats;

        Assert.Null(Produce(200, MessageTraits.Default));

        Assert.InRange(_stored.Count, 50, 199);
        AssertStored(200);
    }

    [Theory]
    [InlineData(ChunkBytes)]
    [InlineData(2000)]
    public void A_transfer_goes_on_while_the_receiver_works_through_a_mailbox_that_one_message_has_filled(int bytes)
    {
        Start(storesIn: Seconds(1.0 / ChunksPerSecond));
        _network.Limit("a", "b", bytesPerSecond: 1_000_000);
        using var timer = _network.Nodes["a"].Time.CreateTimer(
            _ => A.Send("b", "takes the queue along"), null, Seconds(3), Timeout.InfiniteTimeSpan);

        Assert.Null(Produce(400, MessageTraits.Default, bytes));

        Assert.InRange(_stored.Count, 100, 399);
        AssertStored(400);
    }

    [Fact]
    public void Calls_pass_one_at_a_time_beside_a_standing_backlog_of_other_messages()
    {
        StartOnThinLink(more: "max-queue-time = 300s");
        _network.Pass(Seconds(1), Refill);

        var calls = Enumerable.Range(0, 5).Select(i => A.SendAsync("b", Chunk(i, 4)).AsTask()).ToList();
        _network.Pass(Seconds(1), Refill);
        Assert.Equal(1, calls.Count(call => call.IsCompleted));
        _network.PassUntil(() => _stored.Count == 5, Seconds(30), Refill); // The backlog takes 4 s for each.

        Assert.Equal([0, 1, 2, 3, 4], _stored);
        Assert.Equal((0, 0), (Ledger.Expired, Ledger.Overflowed));

        void Refill()
        {
            for (var waiting = A.GetMessages("b").Queued; waiting < 400; waiting++)
                A.Send("b", new string('x', 1000));
        }
    }

    [Fact]
    public void A_peer_that_dies_during_the_transfer_ends_the_wait_after_the_limit_and_a_later_transfer_works()
    {
        StartOnThinLink();
        Assert.Null(Produce(120, Bulk));
        _network.Freeze("b");
        var frozenAt = _network.Now;

        Assert.IsType<TimeoutException>(Produce(10, Bulk));

        Assert.InRange((_network.Now - frozenAt).TotalSeconds, MaxQueueTime - 1, MaxQueueTime + 1);
        _network.PassUntil(() => Ledger.Pending == 0, Seconds(5));
        _network.Freeze("b", false);
        _network.PassUntil(() => A.GetState("b") == CircuitState.Closed, Seconds(30));
        _stored.Clear();
        Assert.Null(Produce(80, Bulk));
        _network.PassUntil(() => Ledger.Pending == 0, Seconds(100));
        Assert.Equal(Enumerable.Range(0, 80), _stored.TakeLast(80));
    }

    [Fact]
    public void Acknowledgements_of_another_class_do_not_prolong_the_wait()
    {
        StartOnThinLink();
        A.ForceOpen("b");
        _heartbeats = MessageClass.Normal;
        var start = _network.Now;

        Assert.IsType<TimeoutException>(Produce(100, Bulk));

        Assert.InRange((_network.Now - start).TotalSeconds, MaxQueueTime, MaxQueueTime + 1);
        Assert.InRange(Ledger.Delivered, 5, 20);
    }

    [Theory]
    [InlineData(MaxQueueTime / 2)]
    [InlineData(MaxQueueTime * 2)]
    public void An_expiry_still_holds(int expiry)
    {
        StartOnThinLink();
        Assert.Null(Produce(60, Bulk with { Expiry = Seconds(expiry) }));

        _network.PassUntil(() => Ledger.Pending == 0, Seconds(expiry + 2));

        Assert.InRange(_stored.Count, (expiry - 2) * ChunksPerSecond, (expiry + 2) * ChunksPerSecond);
    }

    [Fact]
    public void An_expiry_still_ends_a_call_that_waits_behind_a_moving_transfer()
    {
        StartOnThinLink(queueSize: 1);
        Assert.Null(Produce(2, Bulk, bytes: 5_000_000));
        var start = _network.Now;

        Assert.IsType<TimeoutException>(Produce(1, Bulk with { Expiry = Seconds(2 * MaxQueueTime) }));

        Assert.Equal(2 * MaxQueueTime, (_network.Now - start).TotalSeconds, tolerance: 0.1);
    }

    [Fact]
    public void The_time_that_a_call_waits_for_room_counts_towards_its_expiry()
    {
        Start(TimeSpan.Zero, queueSize: 1, "max-queue-time = 60s, grace-period = 0s, hold-while-open = on");
        A.ForceOpen("b");
        Assert.Null(Produce(1, new() { Expiry = Seconds(8) }));
        var start = _network.Now;

        Assert.Null(Produce(1, new() { Expiry = Seconds(10) }));

        Assert.InRange((_network.Now - start).TotalSeconds, 7, 9);
        Pass(5);
        A.Reset("b");
        Pass(3);
        Assert.Empty(_stored);
        Assert.Equal(2, Ledger.Expired);
    }

    [Fact]
    public void A_transfer_to_a_missing_actor_ends_although_its_node_answers()
    {
        Start(TimeSpan.Zero, queueSize: 10);
        A.AddPeer("b", VirtualNode.AddressOf("b").Replace("replica", "nobody", StringComparison.Ordinal));
        Pass(3);
        var start = _network.Now;

        Assert.IsType<TimeoutException>(Produce(100, MessageTraits.Default));

        Assert.InRange((_network.Now - start).TotalSeconds, MaxQueueTime - 1, MaxQueueTime + 2);
        _network.PassUntil(() => Ledger.Pending == 0, Seconds(MaxQueueTime));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Messages_of_Send_do_not_age_while_their_class_moves(bool hasKeys)
    {
        StartOnThinLink();

        for (var i = 0; i < 100; i++)
            A.Send("b", Chunk(i), hasKeys ? new() { SupersedeKey = $"chunk {i}" } : MessageTraits.Default);

        AssertStored(100);
    }

    [Fact]
    public void Small_messages_behind_a_long_transfer_all_arrive()
    {
        StartOnThinLink();
        _heartbeats = MessageClass.Normal;

        Assert.Null(Produce(150, MessageTraits.Default));

        AssertStored(150);
    }

    [Theory]
    [InlineData(35, false)]
    [InlineData(100, true)]
    public void Only_the_messages_of_Send_count_towards_the_limit_in_bytes_and_age_above_it(int sent, bool expire)
    {
        StartOnThinLink(more: "max-queue-bytes = 2000000");
        Assert.Null(Produce(40, MessageTraits.Default));

        for (var i = 40; i < 40 + sent; i++)
            A.Send("b", Chunk(i));
        _network.PassUntil(() => Ledger.Pending == 0, Seconds(100));

        Assert.Equal(Enumerable.Range(0, 40), _stored.Take(40));
        Assert.Equal(expire, Ledger.Expired > 0);
    }

    [Fact]
    public void Old_messages_that_have_not_aged_overflow_and_do_not_count_as_expired()
    {
        StartOnThinLink(queueSize: 10, "grace-period = 0s");
        for (var i = 0; i < 100; i++)
            A.Send("b", Chunk(i));
        Pass(2 * MaxQueueTime);

        A.ForceOpen("b");
        Pass(6);

        Assert.Equal(0, Ledger.Expired);
        Assert.InRange(Ledger.Overflowed, 40, 55);
    }

    [Fact]
    public void A_call_still_waits_if_a_full_mailbox_holds_other_messages_back()
    {
        FillMailbox(queueSize: 10);
        for (var i = 20; i < 40; i++)
            A.Send("b", Chunk(i), new() { SupersedeKey = $"chunk {i}" });
        _network.Settle();

        var call = A.SendAsync("b", Chunk(40)).AsTask();
        Pass((MaxQueueTime / 2) - 1);
        Assert.False(call.IsCompleted);

        AssertStored(41);
    }

    [Fact]
    public void No_held_message_of_Send_waits_for_the_whole_limit_although_others_are_acknowledged()
    {
        FillMailbox();

        for (var i = 20; i < 60; i++)
        {
            A.Send("b", Chunk(i), new() { SupersedeKey = $"chunk {i}" });
            Pass(1);
            Assert.InRange(A.GetMessages("b").Queued, 0, MaxQueueTime - 1);
        }

        AssertStored(60);
    }

    [Fact]
    public void A_peer_that_is_always_too_slow_keeps_no_more_than_the_limit_in_bytes()
    {
        const int Limit = 2_000_000;
        StartOnThinLink(more: $"max-queue-bytes = {Limit}");

        for (var i = 0; i < 400; i++)
        {
            A.Send("b", Chunk(i));
            Pass(0.5 / ChunksPerSecond);
        }

        // The messages of one max-queue-time fit, although they exceed the limit by a little.
        Assert.InRange(A.GetMessages("b").QueuedBytes, Limit * 0.9, Limit * 1.1);
        Assert.Equal(0, Ledger.Overflowed);
        Assert.InRange(Ledger.Expired, 140, 180);
    }

    [Fact]
    public void Messages_of_Send_expire_one_limit_after_the_last_acknowledgement_of_a_peer_that_dies()
    {
        StartOnThinLink();
        for (var i = 0; i < 100; i++)
            A.Send("b", Chunk(i));
        Pass(2 * MaxQueueTime);
        _network.Freeze("b");

        Pass(MaxQueueTime - 1);
        Assert.Equal(0, Ledger.Expired);
        Pass(2);

        Assert.Equal(0, A.GetMessages("b").Queued);
        Assert.InRange(Ledger.Expired, 50, 65);
    }

    [Fact]
    public void A_stand_in_gets_substitutable_messages_that_are_older_than_the_limit()
    {
        StartOnThinLink();
        var standIn = _network.Start("c").Received;
        _network.Introduce();
        Assert.Null(Produce(60, Bulk with { Substitutable = true }));
        Pass(1.5 * MaxQueueTime);

        _network.Freeze("b");
        Pass(8);

        Assert.InRange(standIn.Messages.Count, 20, 35);
    }

    private static byte[] Chunk(int number, int bytes = ChunkBytes)
    {
        var chunk = new byte[bytes];
        BitConverter.TryWriteBytes(chunk, number);
        return chunk;
    }

    private void FillMailbox(int queueSize = 60)
    {
        Start(storesIn: Seconds(2), queueSize);
        for (var i = 0; i < 20; i++)
            A.Send("b", Chunk(i));
        Pass(3);
    }

    private void StartOnThinLink(int queueSize = 60, string more = "")
    {
        Start(TimeSpan.Zero, queueSize, more);
        _network.Limit("a", "b", ChunksPerSecond * ChunkBytes);
    }

    private void Start(TimeSpan storesIn, int queueSize = 60, string more = "")
    {
        _network.Start("a", hocon: $$"""
            creto.circuit-breaker.fallback { max-queue-size = {{queueSize}}, max-queue-time = {{MaxQueueTime}}s }
            creto.circuit-breaker.fallback { {{more}} }
            """);
        _network.Start("b", replica: node => Props.Create(() => new Store(_stored, storesIn, node.Time)));
        _network.Introduce();
        Pass(3);
    }

    // Returns the exception that ended the loop, or null.
    private Exception? Produce(int count, MessageTraits traits, int bytes = ChunkBytes)
    {
        for (var i = 0; i < count; i++)
        {
            var call = A.SendAsync("b", Chunk(i, bytes), traits).AsTask();
            _network.Settle();
            _network.PassUntil(() => call.IsCompleted, Seconds(100), Beat);
            if (call.Exception is { } failure)
                return failure.InnerException;
        }
        return null;
    }

    private void AssertStored(int count)
    {
        _network.PassUntil(() => _stored.Count == count, Seconds(200), Beat);
        Assert.Equal(Enumerable.Range(0, count), _stored);
        Assert.Equal((0, 0), (Ledger.Expired, A.GetStats("b").Trips));
    }

    private void Pass(double seconds) => _network.Pass(Seconds(seconds), Beat);

    private void Beat()
    {
        if (_heartbeats is { } of && _network.Now.Milliseconds == 0)
            A.Send("b", "heartbeat", new() { Class = of });
    }

    private sealed class Store : ReceiveActor
    {
        public Store(List<int> stored, TimeSpan storesIn, TimeProvider time)
        {
            ReceiveAsync<byte[]>(async chunk =>
            {
                stored.Add(BitConverter.ToInt32(chunk));
                if (storesIn == TimeSpan.Zero)
                    return;
                var done = new TaskCompletionSource();
                await using var timer =
                    time.CreateTimer(_ => done.SetResult(), null, storesIn, Timeout.InfiniteTimeSpan);
                await done.Task;
            });
            Receive<string>(_ => { });
        }
    }
}
