using System.Collections.Immutable;
using CretoAkka.Experiments.Reports;
using static System.FormattableString;

namespace CretoAkka.Experiments.Detection;

/// <summary>The table and the plot of <c>creto simulate detection</c>.</summary>
internal static class DetectionReport
{
    private const int Seed = 1;
    private const int QuickDivisor = 5;

    private static readonly ResultCell None = new("");

    /// <summary>Runs all situations, busy and idle.</summary>
    /// <param name="isQuick">Whether to shorten the runs.</param>
    /// <param name="progress">Gets a line for each run.</param>
    /// <param name="cancellation">Cancels the runs.</param>
    public static ExperimentResult Run(bool isQuick, TextWriter progress, CancellationToken cancellation)
    {
        List<ResultRow> rows = [];
        List<Plot> plots = [];
        foreach (var full in Situation.All.SelectMany(s => new[] { s, s with { IsBusy = false } }))
        {
            var situation = isQuick ? full with { Duration = full.Duration / QuickDivisor, Faults = 1 } : full;
            var name = $"{situation.Name}, {(situation.IsBusy ? "busy" : "idle")}";
            progress.WriteLine($"{name} ...");
            var trace = DetectionRun.Of(situation, Seed, cancellation);
            rows.AddRange(RowsOf(name, situation, trace));
            if (full == Situation.Stalls)
                plots.Add(PlotOf(name, trace));
        }
        return new(TableOf([.. rows]), [.. plots]);
    }

    private static ResultTable TableOf(ImmutableArray<ResultRow> rows) => new(
        "Failure detection on modelled traces",
        [
            "Two real nodes run in virtual time. Delays, bandwidth, stalls and pauses are modelled, not recorded.",
            "Busy: 20 votes a second each way, and a heartbeat every 0.1 s. Idle: a heartbeat every second.",
            "Heartbeats are asked for, as in Akka.Cluster, over the connection of the session. Akka's detectors are",
            "tuned to the circuit's mean detection time for a hang, and to 1 s for the other faults.",
        ],
        rows)
    {
        Ways = [HeartbeatDetector.PhiAccrual.Name, HeartbeatDetector.Deadline.Name, "CretoAkka"],
        Columns = ["phi", "deadline", "creto"],
    };

    private static IEnumerable<ResultRow> RowsOf(string name, Situation situation, Trace trace)
    {
        var own = trace.Circuits;
        var target = situation.Fault == Fault.Hang ? own.Detection ?? 1 : 1;
        var phi = HeartbeatDetector.PhiAccrual.TunedTo(target, trace);
        var deadline = HeartbeatDetector.Deadline.TunedTo(target, trace);
        ResultRow Row(string measure, Func<Score, ResultCell> cell) =>
            new($"{name}: {measure}", cell(phi), cell(deadline), cell(own));

        yield return Row("detected after", s => Seconds(s.Detection) ?? ResultCell.Never);
        yield return situation.Fault == Fault.SilentConnection // Only the circuit triggers a reconnect.
            ? new($"{name}: trusted again after", None, None, Seconds(own.Recovery) ?? None)
            : Row("trusted again after", s => Seconds(s.Recovery) ?? None);
        if (situation.Duration == TimeSpan.Zero)
            yield break;
        yield return Row("false trips an hour", s => new(Invariant($"{s.MistakesPerHour:0}"), s.MistakesPerHour));
        if (phi.Mistakes + deadline.Mistakes + own.Mistakes > 0)
            yield return Row("their mean length", s => Seconds(s.MistakeLength) ?? None);
        yield return new($"{name}: false trips of the peer", None, None, ResultCell.Count(trace.MistakesOfPeer));
        yield return new($"{name}: messages lost", None, None, ResultCell.Count(trace.Lost))
        {
            Bound = "none",
            Checks = [new(trace.Lost == 0, "messages to a healthy peer were lost.")],
        };
    }

    private static Plot PlotOf(string name, Trace trace)
    {
        PlotLine Line(HeartbeatDetector detector) => new(
            detector.Name,
            Points(Enumerable.Range(0, 16).Select(i => detector.ScoreOf(trace, TimeSpan.FromSeconds(i / 4.0)))));

        PlotLine own = new("CretoAkka", Points([trace.Circuits]));
        return new(
            "mistakes",
            $"Mistakes against detection time, modelled: {name}",
            "false trips an hour",
            [Line(HeartbeatDetector.PhiAccrual), Line(HeartbeatDetector.Deadline), own],
            []);
    }

    private static ImmutableArray<(double X, double Y)> Points(IEnumerable<Score> scores) =>
        [.. scores.Where(s => s.Detection is not null).Select(s => (s.Detection!.Value, s.MistakesPerHour))];

    private static ResultCell? Seconds(double? seconds) =>
        seconds is null ? null : new(Invariant($"{seconds:0.00} s"), seconds);
}
