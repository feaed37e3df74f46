namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Compares a Raft with circuits to the same Raft with bare Tells, while its members change.</summary>
[Trait("Category", "CpuBound")]
[Trait("Category", "Long")]
public sealed class ChangeProperties
{
    [Fact]
    public void A_raft_changes_its_members_about_as_fast_as_with_bare_tells() => Check(firstSeed: 1, runs: 1);

    [Fact]
    public void A_raft_changes_its_members_as_fast_for_other_seeds() =>
        Check((int)(LongSeeds.First % 1_000_000_000), runs: 12);

    private static void Check(int firstSeed, int runs)
    {
        var pairs = Enumerable.Range(0, runs).SelectMany(run => PairsOf(firstSeed + run)).ToList();
        var medians =
            from pair in pairs
            where pair.Bare.DependsOnTimer
            group pair by pair.Bare.Name into alike
            select new Pair("Median", Median(alike.Select(p => p.Bare)), Median(alike.Select(p => p.Circuits)));

        var slower = pairs.Where(pair => !pair.Bare.DependsOnTimer).Concat(medians)
            .Where(pair => pair.Circuits.Duration > pair.Bare.Duration + pair.Bare.Allowance).ToList();

        Assert.True(slower.Count == 0, string.Join('\n', slower));
    }

    private static IEnumerable<Pair> PairsOf(int seed)
    {
        var bare = ChangeRun.TimingsOf(seed, hasCircuits: false);
        var circuits = ChangeRun.TimingsOf(seed, hasCircuits: true);
        Assert.Equal(bare.Select(timing => timing.Name), circuits.Select(timing => timing.Name));
        return bare.Zip(circuits, (without, with) => new Pair($"Seed {seed} at {with.At}", without, with));
    }

    private static Timing Median(IEnumerable<Timing> timings)
    {
        var sorted = timings.OrderBy(timing => timing.Duration).ToList();
        return sorted[sorted.Count / 2];
    }

    private sealed record Pair(string Source, Timing Bare, Timing Circuits)
    {
        public override string ToString() => $"{Source}, {Bare.Name}: {Circuits.Duration.TotalSeconds:0.00} s with "
            + $"circuits, {Bare.Duration.TotalSeconds:0.00} s with bare Tells";
    }
}
