using CretoAkka.Experiments.Faults;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Runs;

/// <summary>Runs the same fault with each of the three sending methods, and tabulates the results.</summary>
/// <param name="fault">Creates a new fault for each run.</param>
/// <param name="plan">The duration of each phase.</param>
/// <param name="table">Builds the table from the metrics of the three runs.</param>
/// <param name="seed">The random seed.</param>
/// <param name="progress">Displays the progress.</param>
internal sealed class FaultExperiment(
    Func<IFault> fault,
    FaultPlan plan,
    Func<FaultPlan, ThreeWays, ResultTable> table,
    int seed,
    RunProgress progress)
{
    public async Task<ExperimentResult> RunAsync(CancellationToken cancellation)
    {
        var runs = new List<FaultRun>();
        var last = fault();
        foreach (var way in Enum.GetValues<Way>())
        {
            last = fault();
            runs.Add(await progress.ShowAsync(
                $"{WayNames.Of(way)}: the peer is {last.Begins}",
                plan.Length,
                () => FaultRun.GoAsync(way, last, plan, seed, cancellation)));
        }
        var measures = runs.ConvertAll(FaultMeasures.Of);
        return new ExperimentResult(
            table(plan, new ThreeWays(measures[0], measures[1], measures[2])), FaultPlots.Of(last, runs));
    }
}

/// <summary>
/// The duration of each phase of an experiment. Baseline and fault periods alternate, so that drift in the machine's
/// performance affects both.
/// </summary>
/// <param name="WarmUp">Traffic that is not measured.</param>
/// <param name="Usual">Traffic without a fault, before each fault and after the last.</param>
/// <param name="Fault">The first fault, from which most metrics are taken.</param>
/// <param name="Again">Each later fault, if the fault can be repeated.</param>
/// <param name="Settle">The wait after each fault, before the links are measured again.</param>
/// <param name="Faults">The number of faults, if the fault can be repeated. At least 1.</param>
internal sealed record FaultPlan(
    TimeSpan WarmUp, TimeSpan Usual, TimeSpan Fault, TimeSpan Again, TimeSpan Settle, int Faults)
{
    /// <summary>Whether all nodes use the socket transport instead of DotNetty.</summary>
    public bool UsesSockets { get; init; }

    /// <summary>The approximate duration of a run, excluding process startup.</summary>
    public TimeSpan Length => WarmUp + ((Faults + 1) * Usual) + Fault + ((Faults - 1) * Again) + (Faults * Settle);

    /// <summary>The plan used for the published results.</summary>
    public static readonly FaultPlan Full = new(
        TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30),
        TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(3), 3);

    /// <summary>
    /// Brings the peer back before an open period of 30 s ends. If the peer returned just as that period ended, a probe
    /// sent too early could fail, and the next ping would come more than a probe interval later.
    /// </summary>
    public static readonly FaultPlan FullButBackInTime = Full with { Fault = TimeSpan.FromSeconds(20) };

    public static readonly FaultPlan Quick = new(
        TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(10),
        TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(1.5), 3);
}
