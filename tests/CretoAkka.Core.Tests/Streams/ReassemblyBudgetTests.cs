using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Tests.Streams;

[Trait("Rule", "queues")]
public sealed class ReassemblyBudgetTests
{
    private const int MiB = 1 << 20;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ReassemblyBudget _budget = new(4 * MiB, timeout: 5 * Second);

    [Fact]
    public void Memory_grows_with_the_received_data_and_not_with_the_announced_size()
    {
        var message = _budget.TryBegin("a", 4 * MiB, default)!;
        Assert.True(_budget.TryAppend(message, new byte[100], TimeSpan.Zero, out var whole));

        Assert.Null(whole);
        Assert.InRange(message.Buffer!.Length, 100, 400);
    }

    [Theory]
    [InlineData(2, false, false, true)]
    [InlineData(1, false, false, false)]
    [InlineData(2, true, false, false)]
    [InlineData(2, false, true, false)]
    public void A_displaced_session_that_stays_silent_gives_its_memory_to_a_new_message(
        int seconds, bool goesOn, bool isRestart, bool getsRoom)
    {
        var holder = _budget.TryBegin("a", 4 * MiB, default)!;
        _budget.OnDisplaced(holder);
        if (goesOn)
            _budget.TryAppend(holder, new byte[100], TimeSpan.Zero, out _);

        Assert.Equal(getsRoom, _budget.TryBegin("b", MiB, seconds * Second, isRestart) is not null);
    }

    [Fact]
    public void A_stream_that_has_ended_is_removed_from_the_waiting_list()
    {
        var holder = _budget.TryBegin("a", MiB, default)!;
        Assert.Null(_budget.TryBegin("ended", 4 * MiB, default));
        _budget.Release(holder);
        _budget.StopWaiting("ended");

        Assert.NotNull(_budget.TryBegin("b", MiB, default));
    }

    [Fact]
    public void The_last_chunk_completes_the_message_which_stays_reserved_until_it_is_released()
    {
        var data = new byte[MiB + 1];
        new Random(1).NextBytes(data);
        var message = _budget.TryBegin("a", data.Length, default)!;
        byte[]? whole = null;
        foreach (var chunk in data.Chunk(10_000))
            Assert.True(_budget.TryAppend(message, chunk, TimeSpan.Zero, out whole));

        Assert.Equal(data, whole);
        Assert.Equal(data.Length, PrivateField.Get<long>(_budget, "_reserved"));
        _budget.Release(message);
        Assert.Equal(0, PrivateField.Get<long>(_budget, "_reserved"));
    }

    [Fact]
    public void Senders_get_room_in_the_order_in_which_they_first_asked()
    {
        var first = _budget.TryBegin("a", 3 * MiB, default)!;
        Assert.Null(_budget.TryBegin("b", 4 * MiB, default));
        Assert.Null(_budget.TryBegin("c", MiB, default));
        _budget.Release(first);

        Assert.Null(_budget.TryBegin("a", MiB, Second));
        Assert.NotNull(_budget.TryBegin("b", 4 * MiB, Second));
    }

    [Fact]
    public void An_incomplete_message_loses_its_reservation_after_the_timeout_if_another_sender_waits()
    {
        var unfinished = _budget.TryBegin("liar", 4 * MiB, default)!;
        Assert.Null(_budget.TryBegin("b", MiB, 4 * Second));
        Assert.NotNull(_budget.TryBegin("small", ReassemblyBudget.FreeBytes, 4 * Second));

        Assert.Null(_budget.TryBegin("b", MiB, 8 * Second));
        Assert.NotNull(_budget.TryBegin("b", MiB, 9 * Second));
        Assert.False(_budget.TryAppend(unfinished, new byte[1], TimeSpan.Zero, out _));
        Assert.Equal(MiB, PrivateField.Get<long>(_budget, "_reserved"));
    }

    [Theory]
    [InlineData(1 << 20, 240, true)]
    [InlineData(1 << 20, 241, false)]
    [InlineData(1000, 41, false)]
    public void A_message_keeps_its_memory_for_eight_timeouts_if_it_grows_by_a_MiB_in_each(
        int bytes, int seconds, bool keeps)
    {
        var budget = new ReassemblyBudget(20 << 20, TimeSpan.FromSeconds(30));
        var (message, waiting) = (budget.TryBegin("first", 16 << 20, TimeSpan.Zero)!, new object());
        var isKept = true;

        for (var now = Second; now < TimeSpan.FromSeconds(seconds) && isKept; now += Second)
        {
            if (now.Seconds % 20 == 0)
                Assert.True(budget.TryAppend(message, new byte[bytes], now, out _));
            isKept = budget.TryBegin(waiting, 16 << 20, now) is null;
        }

        Assert.Equal(keeps, isKept);
    }

    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 20)]
    public void A_message_that_starts_again_gives_a_slow_one_four_timeouts_and_a_silent_one_only_one(
        bool isGrowing, int seconds)
    {
        var (holder, now) = (_budget.TryBegin("a", 4 * MiB, default)!, TimeSpan.Zero);

        for (; _budget.TryBegin("b", MiB, now, isRestart: true) is null; now += Second)
        {
            if (isGrowing)
                _budget.TryAppend(holder, new byte[1], now, out _);
        }

        Assert.Equal(seconds * Second, now);
    }

    [Fact]
    public void An_outage_during_which_nobody_asks_costs_no_message_its_memory()
    {
        var unfinished = _budget.TryBegin("a", 4 * MiB, default)!;
        Assert.Null(_budget.TryBegin("b", MiB, default));

        Assert.Null(_budget.TryBegin("b", MiB, 20 * Second));
        Assert.True(_budget.TryAppend(unfinished, new byte[1], 20 * Second, out _));
    }

    [Fact]
    public void A_sender_that_stops_retrying_does_not_block_other_senders()
    {
        var first = _budget.TryBegin("a", MiB, default)!;
        Assert.Null(_budget.TryBegin("gone", 4 * MiB, default));
        _budget.Release(first);

        Assert.NotNull(_budget.TryBegin("a", MiB, 11 * Second));
    }
}
