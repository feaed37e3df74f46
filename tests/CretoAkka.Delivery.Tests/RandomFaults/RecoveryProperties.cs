namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>The states and events that the application sees during and after overlapping outages.</summary>
[Trait("Rule", "isolation-budget")]
[Trait("Category", "CpuBound")]
public sealed class RecoveryProperties
{
    [Fact]
    [Trait("Category", "Long")]
    public void Dead_members_stay_cut_off_and_every_return_is_announced() => Check(firstSeed: 1, runs: 2);

    [Fact]
    [Trait("Category", "Long")]
    public void Calls_recover_after_repeated_hangs_have_lengthened_the_timeout_of_a_probe() =>
        Check(firstSeed: 1029, runs: 1);

    [Fact]
    [Trait("Category", "Long")]
    public void A_group_recovers_for_many_other_seeds() => Check(LongSeeds.First, LongSeeds.Count(50));

    [Fact]
    [Trait("Rule", "local-pauses")]
    public void A_node_that_keeps_stalling_cuts_off_only_the_peers_that_hang() =>
        Check(firstSeed: 1, runs: 4, StallRun.ProblemsOf);

    [Fact]
    [Trait("Rule", "local-pauses")]
    [Trait("Category", "Long")]
    public void A_stalling_node_tells_hung_peers_from_healthy_ones_for_other_seeds() =>
        Check(LongSeeds.First, LongSeeds.Count(40), StallRun.ProblemsOf);

    private static void Check(long firstSeed, int runs) => Check(firstSeed, runs, OutageRun.ProblemsOf);

    private static void Check(long firstSeed, int runs, Func<long, List<string>> problemsOf)
    {
        var problems = Enumerable.Range(0, runs).SelectMany(i => problemsOf(firstSeed + i)).ToList();
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }
}
