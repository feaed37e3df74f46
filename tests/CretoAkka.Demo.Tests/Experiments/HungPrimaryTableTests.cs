using CretoAkka.Experiments.Agreement;
using CretoAkka.Experiments.Measures;

namespace CretoAkka.Experiments.Tests;

/// <summary>View timeouts of 1, 5 and 10 s, with circuits that detect the hang after 1 s.</summary>
[Trait("Rule", "advice")]
public sealed class HungPrimaryTableTests
{
    private static readonly HungPrimaryWays Good = new(
        new(RunOf(1.5), RunOf(1.3)), new(RunOf(5.2), RunOf(1.3)), new(RunOf(10.1), RunOf(1.3)));

    private static readonly Dictionary<string, HungPrimaryWays> Faulty = new()
    {
        ["longer than the notice and 300 ms"] = Good with { Short = new(RunOf(1.5), RunOf(1.301)) },
        ["never noticed"] = Good with { Long = new(RunOf(10), RunOf(1.1) with { Noticed = [null] }) },
        ["more than a quarter"] = Good with { Middle = new(RunOf(5.1), RunOf(1.3)) },
        ["a healthy primary was replaced"] = Good with { Middle = new(RunOf(5.2), RunOf(1.3, changes: 0.5)) },
        ["more than without"] = Good with { Long = new(RunOf(10.1), RunOf(1.3, changes: 21)) },
    };

    [Fact]
    public void Measurements_exactly_at_their_bounds_pass()
    {
        Assert.Empty(HungPrimaryTable.Of(Good).Faults());
        Assert.Empty(HungPrimaryTable.Of(
            Good with { Short = new(RunOf(1.5, changes: 21), RunOf(1.3, changes: 22)) }).Faults());
    }

    [Theory]
    [InlineData("longer than the notice and 300 ms", "with advice: it is longer")]
    [InlineData("never noticed", "with advice: it is longer")]
    [InlineData("more than a quarter", "with advice: it is more")]
    [InlineData("a healthy primary was replaced", "healthy primary, with advice")]
    [InlineData("more than without", "slow primary, with advice")]
    public void Each_measurement_outside_its_bound_is_reported(string fault, string said) => Assert.Contains(
        said, Assert.Single(HungPrimaryTable.Of(Faulty[fault]).Faults()), StringComparison.Ordinal);

    // Healthy until 1 s, hung until 20 s, slow until 40 s.
    private static HungPrimaryRun RunOf(double pause, double? changes = null) => new()
    {
        Healthy = new(TimeSpan.Zero, Seconds(1)),
        Hung = new(Seconds(1), Seconds(20)),
        Slow = new(Seconds(20), Seconds(40)),
        Noticed = [Seconds(1.8), Seconds(2)],
        Views = changes is { } at ? [new(Seconds(at), 1, HasBegun: false)] : [],
        Executed = [.. Commits(1 + pause)],
    };

    private static IEnumerable<Arrival> Commits(double from)
    {
        for (var at = from; at < 40; at += 0.05)
            yield return new(0, 0, Seconds(at), Seconds(at));
    }
}
