using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Backlogs;

/// <summary>Node a sends its slow peer c far more than <c>max-total-bytes</c> holds.</summary>
[Trait("Rule", "queues")]
public sealed class SharedTotalTests : ThreeMembers
{
    private const string Fallback = "creto.circuit-breaker.fallback";
    private const int Total = 4 << 20;

    [Theory]
    [InlineData(3, 50_000)] // More than a quarter of the total waits.
    [InlineData(8, 10_000)]
    public void The_largest_queue_pays_and_a_peer_that_pauses_twice_loses_nothing(int seconds, int bytes)
    {
        Start($"{Fallback}.max-total-bytes = {Total}", "abc");
        Network.Wire("a", "c").Latency = Network.Wire("c", "a").Latency = Seconds(0.2);
        var (large, small, sent) = (Block(300_000), Block(bytes), 0);

        for (var pause = 0; pause < 2; pause++)
        {
            Flood(2);
            B.IsPaused = true;
            Flood(seconds);
            B.IsPaused = false;
        }
        Drain();

        Assert.Equal(sent, B.Received.Messages.Count);
        Assert.All(
            A.Warnings.Where(line => line.Contains("dropped", StringComparison.Ordinal)).DefaultIfEmpty(""),
            line => Assert.Matches($"for c were dropped: The limit {Fallback}.max-total-bytes was reached", line));

        void Flood(int duration)
        {
            for (var step = 0; step < 10 * duration; step++, sent++)
            {
                for (var i = 0; i < 20; i++)
                    A.Circuits.Send("c", large);
                A.Circuits.Send("b", small);
                Pass(0.1);
                Assert.InRange(Stats.QueuedBytes + A.Circuits.GetMessages("c").QueuedBytes, 0, 1.1 * Total);
            }
        }
    }

    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    public void A_flood_that_rises_slowly_costs_a_peer_nothing_that_paused_before_it(int seconds)
    {
        Start($"{Fallback}.max-total-bytes = {Total}", "abc");
        Network.Wire("a", "c").Latency = Network.Wire("c", "a").Latency = Seconds(0.2);
        var block = Block(50_000);
        B.IsPaused = true;
        Pass(seconds);
        for (var i = 0; i < 18; i++)
            A.Circuits.Send("b", block, new() { Class = Core.Queues.MessageClass.Bulk });

        for (var step = 0; step < 150; step++)
        {
            for (var i = 0; i < 10 + (step / 2); i++)
                A.Circuits.Send("c", block);
            Pass(0.1);
        }
        B.IsPaused = false;
        Drain();

        Assert.NotEqual(0, A.Circuits.FindPeer("c")!.LostMessages);
        Assert.Equal(18, B.Received.Messages.Count);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    public void A_dead_peer_takes_no_room_from_a_burst_that_fits_also_after_a_flood(int secondsDead)
    {
        Start($"{Fallback}.max-total-bytes = {Total}", "abc");
        var block = Block(100_000);
        Send("b", 100);
        Drain();
        var before = B.Received.Messages.Count;
        Pass(5);
        C.Kill();
        Network.PassUntil(() => A.Circuits.GetState("c") == Core.Circuits.CircuitState.Open, Seconds(5));
        Send("c", 30);
        Pass(secondsDead);

        Send("b", 41);
        Drain();

        Assert.InRange(before, 1, 99);
        Assert.Equal(41, B.Received.Messages.Count - before);

        void Send(string peer, int blocks)
        {
            for (var i = 0; i < blocks; i++)
                A.Circuits.Send(peer, block);
        }
    }

    [Theory]
    [InlineData("max-queue-size = 3, grace-period = 0s", "max-queue-size")]
    [InlineData("max-queue-bytes = 4KiB", "max-queue-bytes")]
    [InlineData("max-queue-bytes = 4KiB, grace-period = 0s", "max-queue-bytes")]
    [InlineData("max-total-bytes = 4KiB", "max-total-bytes")]
    [InlineData("max-total-bytes = 4KiB, grace-period = 0s", "max-total-bytes")]
    public void The_log_names_the_limit_that_was_reached(string limits, string key)
    {
        Start($"{Fallback} {{ hold-while-open = on, {limits} }}");
        CutUntilOpen();

        for (var i = 0; i < 10; i++)
            A.Circuits.Send("b", Block(1000));
        Pass(2);

        Assert.Contains(
            $"The limit {Fallback}.{key} was reached, so the queue of b dropped",
            Assert.Single(A.Warnings, line => line.Contains("were dropped", StringComparison.Ordinal)),
            StringComparison.Ordinal);
    }
}
