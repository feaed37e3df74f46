using System.Collections.Immutable;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>A backup isolated by an operator while another is silent, three ways, one after the other.</summary>
internal sealed class AgreementExperiment(FaultPlan plan, RunProgress progress)
{
    /// <summary>Goes through it.</summary>
    public async Task<ExperimentResult> RunAsync(CancellationToken cancellation)
    {
        var runs = new List<AgreementRun>();
        foreach (var way in Enum.GetValues<Way>())
        {
            runs.Add(await progress.ShowAsync(
                $"{WayNames.Of(way)}: a backup is silent, another isolated by an operator",
                plan.WarmUp + (2 * plan.Usual) + plan.Fault + plan.Settle,
                () => AgreementRun.GoAsync(way, plan, cancellation)));
        }
        var measures = runs.ConvertAll(AgreementMeasures.Of);
        return new ExperimentResult(
            ForcedOpenTable.Of(plan, new(measures[0], measures[1], measures[2])), [PlotOf(runs)]);
    }

    private static Plot PlotOf(List<AgreementRun> runs) => new(
        "executed", "Requests executed by the backup that is cut off", "requests a second",
        [.. runs.Select(run => new PlotLine(WayNames.Of(run.Way), PointsOf(run)))],
        [new(0, "cut off"), new(runs[0].Fault.Length.TotalSeconds, "as before")]);

    private static ImmutableArray<(double X, double Y)> PointsOf(AgreementRun run)
    {
        var executed = run.Executed[AgreementGroup.Speaking.ToList().IndexOf(AgreementGroup.CutOff)];
        return
        [
            .. new Measures.Span(run.Usual.From, run.Fault.To).Seconds().Select(second => (
                (second.From - run.Fault.From).TotalSeconds, (double)executed.Count(e => second.Holds(e.At)))),
        ];
    }
}

/// <summary>Four replicas, of which one may be faulty.</summary>
internal static class AgreementGroup
{
    /// <summary>The primary, which serves the users and whose operator cuts a backup off.</summary>
    public const string Primary = "node-a";

    /// <summary>The backup that is cut off, though nothing is wrong with it.</summary>
    public const string CutOff = "node-b";

    /// <summary>A healthy backup.</summary>
    public const string Backup = "node-d";

    /// <summary>The backup that is silent: without it, all the others are needed.</summary>
    public const string Silent = "node-s";

    /// <summary>All of them, in the order in which they take the primary's office.</summary>
    public static readonly IReadOnlyList<string> Names = [Primary, CutOff, Backup, Silent];

    /// <summary>Those that go on.</summary>
    public static readonly IReadOnlyList<string> Speaking = [Primary, CutOff, Backup];

    /// <summary>The primary of a view.</summary>
    public static string PrimaryOf(long view) => Names[(int)(view % Names.Count)];
}
