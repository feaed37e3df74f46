using CretoAkka.Replicas.Sections;

namespace CretoAkka.Replicas.Tests.Sections;

public sealed class DurationTextTests
{
    [Theory]
    [InlineData("60s", 60_000)]
    [InlineData("1.5s", 1_500)]
    [InlineData("250ms", 250)]
    [InlineData("2m", 120_000)]
    [InlineData("1h", 3_600_000)]
    [InlineData("40 s", 40_000)]
    public void A_number_with_a_unit_parses_as_a_duration(string text, double milliseconds)
    {
        Assert.True(DurationText.TryParse(text, out var duration));
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), duration);
    }

    [Fact]
    public void Infinite_parses_as_no_time_limit()
    {
        Assert.True(DurationText.TryParse("infinite", out var duration));
        Assert.Null(duration);
    }

    [Theory]
    [InlineData("60")]
    [InlineData("s")]
    [InlineData("0s")]
    [InlineData("-1s")]
    [InlineData("1,5s")]
    [InlineData("1e9s")]
    [InlineData("100000h")]
    [InlineData("NaNs")]
    [InlineData("Infinitys")]
    [InlineData("-Infinitys")]
    [InlineData("∞s")]
    [InlineData("1e-9ms")]
    [InlineData("0.00000001ms")]
    [InlineData("soon")]
    [InlineData("")]
    public void An_invalid_duration_is_refused(string text) => Assert.False(DurationText.TryParse(text, out _));
}
