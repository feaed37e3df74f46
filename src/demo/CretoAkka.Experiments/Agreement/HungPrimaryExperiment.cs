using System.Globalization;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>
/// The primary of four replicas hangs, and the next one is slow. Measured with view timers of three lengths, each alone
/// and with the advice of the circuits.
/// </summary>
internal sealed class HungPrimaryExperiment(HungPrimaryPlan plan, RunProgress progress)
{
    /// <summary>A replica's default view timeout, which is as short as the circuits' detection time.</summary>
    public static readonly TimeSpan ShortTimer = TimeSpan.FromSeconds(1);

    /// <summary>A view timeout typical of blockchain nodes.</summary>
    public static readonly TimeSpan MiddleTimer = TimeSpan.FromSeconds(5);

    /// <summary>The default timeout of a call to a peer.</summary>
    public static readonly TimeSpan LongTimer = TimeSpan.FromSeconds(10);

    public async Task<ExperimentResult> RunAsync(CancellationToken cancellation)
    {
        var ways = new HungPrimaryWays(
            await RunBothAsync(ShortTimer, cancellation),
            await RunBothAsync(MiddleTimer, cancellation),
            await RunBothAsync(LongTimer, cancellation));
        return new ExperimentResult(HungPrimaryTable.Of(ways), [PlotOf(ways)]);
    }

    private async Task<AloneAndAdvised> RunBothAsync(TimeSpan timer, CancellationToken cancellation) =>
        new(
            await RunAsync(timer, isAdvised: false, cancellation),
            await RunAsync(timer, isAdvised: true, cancellation));

    private Task<HungPrimaryRun> RunAsync(TimeSpan timer, bool isAdvised, CancellationToken cancellation)
    {
        var replicas = new WorkerSpec
        {
            Name = "", Way = Way.Creto, ViewTimeout = timer, IsAdvised = isAdvised, WritesOneByOne = true,
        };
        return progress.ShowAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $"View timer of {timer.TotalSeconds:0} s{(isAdvised ? " and advice" : "")}: the primary hangs"),
            plan.LengthWith(timer),
            () => HungPrimaryRun.GoAsync(replicas, plan.HangWith(timer), plan, cancellation));
    }

    private static Plot PlotOf(HungPrimaryWays ways) => new(
        "commits", "Writes committed while the primary hangs, by view timer", "writes",
        [
            new("5 s", ways.Middle.Alone.Points()),
            new("1 s", ways.Short.Alone.Points()),
            new("5 s, advice", ways.Middle.Advised.Points()),
        ],
        [new(0, "hangs")]);
}

/// <summary>The duration of each phase of a run.</summary>
/// <param name="Healthy">
/// Traffic before the primary hangs. After 8 s, slow replies during startup no longer affect the circuits' timeouts.
/// </param>
/// <param name="AfterTimer">
/// How much longer than the view timer the primary hangs. With a short timer it hangs as long as with the middle one.
/// </param>
/// <param name="Settle">Traffic after the primary hung, which is not measured.</param>
/// <param name="Slow">Traffic while the next primary is slow.</param>
internal sealed record HungPrimaryPlan(TimeSpan Healthy, TimeSpan AfterTimer, TimeSpan Settle, TimeSpan Slow)
{
    public static readonly HungPrimaryPlan Full = new(
        TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(20));

    public static readonly HungPrimaryPlan Quick = new(
        TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(5));

    /// <summary>How long the primary hangs.</summary>
    public TimeSpan HangWith(TimeSpan timer) =>
        (timer > HungPrimaryExperiment.MiddleTimer ? timer : HungPrimaryExperiment.MiddleTimer) + AfterTimer;

    /// <summary>About how long a run takes.</summary>
    public TimeSpan LengthWith(TimeSpan timer) => Healthy + HangWith(timer) + Settle + Slow;
}
