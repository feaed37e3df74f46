using CretoAkka.Gates;

namespace CretoAkka.Tests.Gates;

public class GenerationCounterTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Rule", "permits")]
    public void Successes_after_the_seal_are_not_counted(bool isSpread)
    {
        var counter = Counter(isSpread);
        Assert.True(counter.TryCount(out _));
        Assert.True(counter.TryCount(out _));
        counter.Seal();
        Assert.False(counter.TryCount(out _));
        Assert.Equal(2, counter.Count);
        counter.Seal();
        Assert.Equal(2, counter.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Rule", "permits")]
    public void A_seal_succeeds_only_at_the_expected_count(bool isSpread)
    {
        var counter = Counter(isSpread);
        Assert.True(counter.TryCount(out _));
        Assert.False(counter.TrySeal(0));
        Assert.True(counter.TryCount(out _));
        Assert.True(counter.TrySeal(2));
        Assert.False(counter.TryCount(out _));
        Assert.Equal(2, counter.Count);
    }

    [Fact]
    public void Successes_from_before_striping_are_counted_and_sealed()
    {
        var counter = new GenerationCounter();
        Assert.True(counter.TryCount(out _));
        counter.Stripe();
        Assert.True(counter.TryCount(out _));
        counter.Stripe();
        Assert.Equal(2, counter.Count);
        Assert.True(counter.TrySeal(2));
        counter.Stripe();
        Assert.False(counter.TryCount(out _));
    }

    [Fact]
    public void The_counter_reports_once_that_it_is_busy()
    {
        var counter = new GenerationCounter();
        var busy = new List<long>();
        for (long i = 1; i <= 3 * GenerationCounter.StripeThreshold; i++)
        {
            Assert.True(counter.TryCount(out var isBusy));
            if (isBusy)
                busy.Add(i);
        }
        Assert.Equal([GenerationCounter.StripeThreshold], busy);
    }

    private static GenerationCounter Counter(bool isSpread)
    {
        var counter = new GenerationCounter();
        if (isSpread)
            counter.Stripe();
        return counter;
    }
}
