namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Compares random runs with and without something that must make no difference.</summary>
[Trait("Rule", "isolation-budget")]
[Trait("Rule", "peers")]
[Trait("Category", "CpuBound")]
public sealed class TogetherProperties
{
    private static readonly TwinRun Services =
        new((steps, seed) => new ServiceWorld(steps, seed), ServiceWorld.Ticks, tolerance: 0);

    private static readonly TwinRun Group =
        new((steps, seed) => new GroupWorld(steps, seed), GroupWorld.Ticks, tolerance: 8);

    [Fact]
    public void Members_leave_services_alone() => Check(Services, ServiceWorld.Draw, firstSeed: 1, runs: 10);

    [Fact]
    public void A_health_check_that_is_due_when_a_force_ends_runs_in_every_order() =>
        Check(Services, ServiceWorld.Draw, firstSeed: 837592250, runs: 1);

    [Fact]
    [Trait("Category", "Long")]
    public void Members_leave_services_alone_for_many_other_seeds() =>
        Check(Services, ServiceWorld.Draw, LongSeeds.First, LongSeeds.Count(300));

    [Fact]
    public void Harmless_acts_change_nothing() => Check(Group, GroupWorld.Draw, firstSeed: 1, runs: 4);

    [Fact]
    [Trait("Category", "Long")]
    public void Harmless_acts_change_nothing_for_many_other_seeds() =>
        Check(Group, GroupWorld.Draw, LongSeeds.First, LongSeeds.Count(120));

    private static void Check(TwinRun run, Func<Random, List<Step>> draw, long firstSeed, int runs)
    {
        var problems = Enumerable.Range(0, runs).Select(i => (int)((firstSeed + i) % int.MaxValue))
            .Select(seed => run.ProblemOf(draw(new Random(seed)), seed)).OfType<string>().Take(3).ToList();
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }
}
