using CretoAkka.Configuration;
using CretoAkka.Queues;

namespace CretoAkka.Tests.Queues;

/// <summary>Counts the empty messages that fit into a queue. The automatic total depends on the machine.</summary>
[Trait("Rule", "queues")]
public sealed class QueueBudgetTests
{
    private static readonly FallbackSettings Automatic = CretoConfiguration.Reference.ToSettings().Fallback;
    private static readonly long Quarter = Automatic.MaxTotalBytes;

    [Fact]
    public void A_peer_that_is_cut_off_is_counted_with_the_larger_overhead_whatever_total_is_set()
    {
        AssertFits(Quarter / 768, Automatic, isCutOff: true);
        AssertFits(Quarter / 768, Automatic with { MaxTotalBytes = Quarter / 2 }, isCutOff: true);
        AssertFits(1000, Automatic with { MaxTotalBytes = 128_000 }, isCutOff: true);
    }

    [Fact]
    public void A_closed_peer_gets_the_total_that_is_set_by_the_usual_count() =>
        AssertFits(Quarter / 2 / 128, Automatic with { MaxTotalBytes = Quarter / 2 }, isCutOff: false);

    [Fact]
    public void A_closed_peer_gets_a_quarter_of_the_memory_with_the_larger_overhead_and_at_least_64_MiB_by_the_usual_count() =>
        AssertFits(Math.Max(Quarter / 768, (64 << 20) / 128), Automatic, isCutOff: false);

    [Fact]
    public void A_peer_in_a_short_pause_has_the_room_of_a_closed_peer() =>
        AssertFits(Math.Max(Quarter / 768, (64 << 20) / 128), Automatic, isCutOff: true, isInShortPause: true);

    [Fact]
    public void Only_the_largest_queue_pays_for_a_small_excess_and_every_one_above_its_share_for_a_large_one()
    {
        var budget = new QueueBudget(Automatic with { MaxTotalBytes = 32 << 20 });
        var queues = Enumerable.Range(0, 20).Select(_ => new QueueAccount(budget)).ToList();
        queues.ForEach(queue => queue.Update(1000, reserved: 0, 1));

        Assert.Equal([], Paying(28, 3));
        Assert.Equal([0], Paying(28, 7));
        Assert.Equal([0, 1], Paying(28, 9));
        Assert.Equal([1], Paying(5, 28));

        IEnumerable<int> Paying(params long[] megabytes)
        {
            foreach (var (index, size) in megabytes.Index())
                queues[index].Update(size << 20, reserved: 0, 100);
            return Enumerable.Range(0, queues.Count).Where(index => queues[index].IsExceeded);
        }
    }

    [Theory]
    [InlineData("auto", "1GiB", 64, 1024)]
    [InlineData("63MiB", "1GiB", 63, 63)]
    [InlineData("64MiB", "1GiB", 64, 64)]
    [InlineData("64MiB", "8MiB", 64, 8)]
    public void A_written_queue_limit_bounds_closed_peers_whatever_its_value(
        string queue, string total, long reads, long closed)
    {
        var limits = CretoConfiguration.Reference
            .WithText(
                $"creto.circuit-breaker.fallback {{ max-queue-bytes = {queue}, max-total-bytes = {total} }}", "test")
            .ToSettings().Fallback;

        Assert.Equal((reads, closed), (limits.MaxQueueBytes >> 20, limits.Sizes.ClosedBytes >> 20));
    }

    [Fact]
    public void No_automatic_limit_exceeds_a_quarter_of_a_small_memory()
    {
        var small = Automatic with { MemoryBytes = 96 << 20 };
        long[] limits =
        [
            small.MaxTotalBytes, small.Sizes.HeapBytes, small.Sizes.AssuredBytes,
            small.Sizes.QueueBytes, small.Sizes.SendAsyncBytes,
        ];

        Assert.All(limits, limit => Assert.Equal(24 << 20, limit));
        AssertFits((24 << 20) / 128, small, isCutOff: false);
    }

    [Fact]
    public void Many_small_messages_for_closed_peers_leave_room_for_a_peer_that_is_cut_off()
    {
        var budget = new QueueBudget(Automatic);
        var (closed, cutOff, many) = (new QueueAccount(budget), new QueueAccount(budget), (int)(Quarter / 512));
        cutOff.Switch([]);

        closed.Update(many * 128L, reserved: 0, many);
        cutOff.Update(5000 * 128, reserved: 0, 5000);

        Assert.False(cutOff.IsExceeded);
    }

    [Theory]
    [InlineData(false, 15, false)]
    [InlineData(false, 17, true)]
    [InlineData(true, 1, true)]
    public void Slow_peers_leave_a_quarter_of_the_automatic_total_for_a_restart(
        bool isTotalSet, long megabytes, bool isExceeded)
    {
        var small = Automatic with { MemoryBytes = 256 << 20 };
        var budget = new QueueBudget(isTotalSet ? small with { MaxTotalBytes = 64 << 20 } : small);
        var (slow, restarting) = (new QueueAccount(budget), new QueueAccount(budget));
        restarting.Switch([]);

        slow.Update(64 << 20, reserved: 0, 100);
        restarting.Observe(Seconds(30), Seconds(30));
        restarting.Observe(Seconds(35), Seconds(35));
        restarting.Update(megabytes << 20, reserved: 0, 100);

        Assert.Equal(isExceeded, restarting.IsExceeded);
    }

    private static void AssertFits(long messages, FallbackSettings limits, bool isCutOff, bool isInShortPause = false)
    {
        var account = new QueueAccount(new(limits));
        if (account.Observe(isCutOff ? Seconds(isInShortPause ? 4.9 : 5) : null, Seconds(5)))
            account.Switch([]);

        account.Update(messages * 128, reserved: 0, (int)messages);
        Assert.False(account.IsExceeded);

        account.Update((messages + 2) * 128, reserved: 0, (int)messages + 2);
        Assert.True(account.IsExceeded);
    }
}
