using CretoAkka.Simulation.Runs;

namespace CretoAkka.Simulation.Tests.Runs;

[Trait("Category", "CpuBound")]
public sealed class RepeatTests
{
    [Fact]
    [Trait("Category", "Release")]
    public void The_same_number_gives_the_same_run() => Assert.All(Enumerable.Range(1, 4), RunTwice);

    [Fact]
    public void Another_number_gives_another_run() =>
        Assert.NotEqual(Scenario.Parse("seconds 5\nseed 7").Run().Hash, Scenario.Parse("seconds 5\nseed 8").Run().Hash);

    [Fact]
    [Trait("Category", "Release")]
    public void Runs_with_other_seeds_are_repeatable_too() => Assert.All(Enumerable.Range(5, 16), RunTwice);

    private static void RunTwice(int seed)
    {
        var settings = SeedSettings.Of((ulong)seed, replicas: 4, RunMode.Safety);
        var first = Simulator.Run(settings, Simulator.ScheduleOf(settings));
        var second = Simulator.Run(settings, Simulator.ScheduleOf(settings));
        Assert.Equal(first.Hash, second.Hash);
        Assert.Null(first.Violation);
    }
}
