using CretoAkka.Configuration;
using CretoAkka.Core.Queues;

namespace CretoAkka.Tests.Configuration;

[Trait("Rule", "queues")]
public sealed class QueueSizesTests
{
    private const long MiB = 1024 * 1024;

    // All sizes are in MiB.
    [Theory]
    [InlineData("", 4096, 64, 1024, 64, 64, 1024)]
    [InlineData("", 128, 32, 32, 32, 32, 32)]
    [InlineData("max-queue-bytes = 8MiB", 4096, 8, 8, 64, 64, 1024)]
    [InlineData("max-queue-bytes = 100MiB", 4096, 100, 100, 100, 64, 1024)]
    [InlineData("max-total-bytes = 16MiB", 4096, 16, 16, 16, 16, 1024)]
    [InlineData("max-total-bytes = 2GiB", 4096, 64, 2048, 2048, 2048, 2048)]
    public void The_limits_follow_from_the_settings_and_the_memory(
        string setting, long memory, long cutOff, long closed, long sendAsync, long assured, long heap)
    {
        var sizes = (Read(setting) with { MemoryBytes = memory * MiB }).Sizes;

        Assert.Equal(
            [cutOff * MiB, closed * MiB, sendAsync * MiB, assured * MiB, heap * MiB],
            [sizes.QueueBytes, sizes.ClosedBytes, sizes.SendAsyncBytes, sizes.AssuredBytes, sizes.HeapBytes]);
    }

    [Theory]
    [InlineData("", 120)]
    [InlineData("drain-rate = 1", 5)]
    [InlineData("drain-rate = 1, grace-period = 2m", 120)]
    public void A_drain_rate_shortens_only_the_default_grace_period(string setting, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Read(setting).Sizes.Grace);

    [Fact]
    public void The_limits_tighten_as_an_outage_goes_on()
    {
        Assert.Equal([QueueBounds.None, QueueBounds.None, QueueBounds.Bytes, QueueBounds.BytesAndCount], Bounds(""));
        Assert.Equal(
            [QueueBounds.Bytes, QueueBounds.Bytes, QueueBounds.Bytes, QueueBounds.BytesAndCount],
            Bounds("max-queue-bytes = 8MiB"));

        static IEnumerable<QueueBounds> Bounds(string setting) =>
            from isPauseOver in (bool[])[false, true]
            from isGraceOver in (bool[])[false, true]
            select Read(setting).Sizes.BoundsOf(isPauseOver, isGraceOver);
    }

    private static FallbackSettings Read(string setting) =>
        Texts.Read($"creto.circuit-breaker.fallback {{ {setting} }}").Fallback;
}
