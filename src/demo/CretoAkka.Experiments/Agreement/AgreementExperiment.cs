using System.Collections.Immutable;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>An operator isolates one backup while another is silent. Runs once for each sending method.</summary>
internal sealed class AgreementExperiment(FaultPlan plan, RunProgress progress)
{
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
    /// <summary>The primary. It serves the clients, and its operator isolates a backup.</summary>
    public const string Primary = "node-a";

    /// <summary>The backup that is isolated although it is healthy.</summary>
    public const string CutOff = "node-b";

    /// <summary>A healthy backup.</summary>
    public const string Backup = "node-d";

    /// <summary>The silent backup. Without it, a quorum needs all other replicas.</summary>
    public const string Silent = "node-s";

    /// <summary>All replicas, in the order in which they become primary.</summary>
    public static readonly IReadOnlyList<string> Names = [Primary, CutOff, Backup, Silent];

    /// <summary>All replicas except the silent backup.</summary>
    public static readonly IReadOnlyList<string> Speaking = [Primary, CutOff, Backup];

    public static string PrimaryOf(long view) => Names[(int)(view % Names.Count)];
}
