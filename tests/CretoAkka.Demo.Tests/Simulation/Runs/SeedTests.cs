using System.Globalization;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Runs;
using Xunit.Abstractions;

namespace CretoAkka.Simulation.Tests.Runs;

/// <summary>Many runs on all processors. The first that breaks a rule is reported with its shortest schedule.</summary>
[Trait("Category", "Long")]
[Trait("Category", "CpuBound")]
public sealed class SeedTests(ITestOutputHelper output)
{
    private static readonly ParallelOptions Processors = new() { MaxDegreeOfParallelism = Environment.ProcessorCount };

    /// <summary>The first seed of the long test. CRETO_SEED sets it, so that each day tries new seeds.</summary>
    private static ulong FirstSeed =>
        Environment.GetEnvironmentVariable("CRETO_SEED") is { Length: > 0 } seed
            ? ulong.Parse(seed, CultureInfo.InvariantCulture)
            : 1;

    [Theory]
    [InlineData("Safety")]
    [InlineData("Liveness")]
    public void No_run_breaks_a_rule(string mode) => Run(Enum.Parse<RunMode>(mode), first: 1, ofFour: 20, ofSeven: 3);

    /// <summary>Safety holds under any advice. Liveness requires that the advice is eventually correct.</summary>
    [Fact]
    [Trait("Category", "Release")]
    public void Wrong_advice_about_primaries_breaks_no_rule()
    {
        foreach (var mode in Enum.GetValues<RunMode>())
        {
            Run(mode, first: 1, ofFour: 15, ofSeven: 2, Misled);
            Run(mode, FirstSeed, ofFour: 55, ofSeven: 10, Misled);
        }
    }

    [Fact]
    [Trait("Category", "Release")]
    public void No_run_of_other_seeds_breaks_a_rule_of_safety() => RunOthers(RunMode.Safety);

    [Fact]
    [Trait("Category", "Release")]
    public void No_run_of_other_seeds_breaks_a_rule_of_liveness() => RunOthers(RunMode.Liveness);

    // In this run one replica learns of commits only by fetching them, and the others then need its vote.
    [Fact]
    public void A_replica_that_misses_many_views_does_not_make_the_group_wait_for_its_timer()
    {
        var settings = SeedSettings.Of(202612210073, replicas: 4, RunMode.Liveness);

        Assert.Null(Simulator.Run(settings, Misled(settings)).Violation);
    }

    [Theory]
    [InlineData(202701020084)]
    [InlineData(202701020085)]
    [InlineData(202701020095)]
    public void A_node_that_freezes_while_it_probes_keeps_no_permit_past_its_deadline(ulong seed)
    {
        var settings = SeedSettings.Of(seed, replicas: 4, RunMode.Safety);

        Assert.Null(Simulator.Run(settings, Simulator.ScheduleOf(settings)).Violation);
    }

    // Each message of these runs may take 5 s. They miss the bound if the delays also reorder the frames.
    [Theory]
    [InlineData(1389)]
    [InlineData(1686)]
    public void A_group_goes_on_over_slow_connections_that_keep_the_order(ulong seed)
    {
        var settings = SeedSettings.Of(seed, replicas: 4, RunMode.Liveness);

        Assert.Null(Simulator.Run(settings, Simulator.ScheduleOf(settings)).Violation);
    }

    private void RunOthers(RunMode mode) => Run(mode, FirstSeed, ofFour: 120, ofSeven: 15);

    private static IReadOnlyList<FaultEvent> Misled(RunSettings settings) => ScheduleMaker.Misled(
        Simulator.ScheduleOf(settings),
        new Dice(settings.Seed ^ 0xAD),
        settings.Replicas,
        settings.Mode == RunMode.Safety ? settings.Duration : settings.Duration / 10);

    private void Run(
        RunMode mode,
        ulong first,
        int ofFour,
        int ofSeven,
        Func<RunSettings, IReadOnlyList<FaultEvent>>? scheduleOf = null)
    {
        scheduleOf ??= Simulator.ScheduleOf;
        var (totals, failures) = (new Totals(), new List<(RunSettings Settings, RunResult Run)>());
        Parallel.For(0, ofSeven + ofFour, Processors, number =>
        {
            var settings = number < ofSeven
                ? SeedSettings.Of(first + (ulong)number, replicas: 7, mode)
                : SeedSettings.Of(first + (ulong)(number - ofSeven), replicas: 4, mode);
            var run = Simulator.Run(settings, scheduleOf(settings));
            lock (totals)
            {
                totals.Add(run);
                if (run.Violation is not null)
                    failures.Add((settings, run));
            }
        });

        output.WriteLine($"Seeds from {first}: {ofFour} with four replicas, {ofSeven} with seven");
        foreach (var (settings, run) in failures.OrderBy(f => f.Settings.Seed).Take(1))
            output.WriteLine(FailureReport.Of(settings, scheduleOf(settings), run));
        Assert.Empty(failures.Select(f => $"{f.Settings.Seed}: {f.Run.Violation!.Message}"));
        AssertThatMuchHappened(totals, isSafety: mode == RunMode.Safety);
    }

    // Runs without faults would prove nothing.
    private static void AssertThatMuchHappened(Totals totals, bool isSafety)
    {
        Assert.True(totals.Elapsed >= totals.Runs * TimeSpan.FromMinutes(10));
        Assert.True(totals.Commits > totals.Runs * 200L, $"{totals.Commits} commits");
        Assert.True(totals.ViewChanges > 0);
        Assert.True(totals.Trips > totals.Runs);
        // Not all schedules include wrong advice, and liveness runs omit faults that cannot be permanent.
        var kinds = isSafety ? Enum.GetValues<FaultKind>().Length - 1 : 12;
        Assert.True(totals.Faults.Count >= kinds, $"{totals.Faults.Count} kinds of faults");
    }
}
