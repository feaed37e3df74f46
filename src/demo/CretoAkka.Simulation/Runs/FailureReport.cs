using System.Globalization;
using System.Text;
using CretoAkka.Simulation.Faults;

namespace CretoAkka.Simulation.Runs;

/// <summary>Reports a run that broke a rule, with the shortest schedule found that breaks the same rule.</summary>
internal static class FailureReport
{
    /// <summary>Formats a multi-line report for a run whose schedule was derived from its seed.</summary>
    public static string Of(RunSettings settings, RunResult failed) =>
        Of(settings, Simulator.ScheduleOf(settings), failed);

    /// <summary>Formats a multi-line report for a run with the given schedule.</summary>
    public static string Of(RunSettings settings, IReadOnlyList<FaultEvent> schedule, RunResult failed)
    {
        var shrunk = Shrinker.Shrink(settings, schedule, failed);
        var again = Simulator.Run(settings, shrunk);
        return Of(settings, failed, schedule.Count, shrunk, again);
    }

    private static string Of(
        RunSettings settings, RunResult failed, int events, IReadOnlyList<FaultEvent> shrunk, RunResult again)
    {
        var mode = settings.Mode == RunMode.Safety ? "safety" : "liveness";
        var text = new StringBuilder();
        Line($"run {settings.Seed}, {settings.Replicas} replicas, {mode}, after {failed.Elapsed.TotalSeconds:0.000}s:");
        Line($"  {failed.Violation!.Message}");
        Line($"{shrunk.Count} of {events} events are enough to fail, after {again.Elapsed.TotalSeconds:0.000}s:");
        foreach (var fault in shrunk)
            Line($"  {fault}");
        Line($"  {again.Violation?.Message}");
        Line($"run it again: creto simulate --replay {settings.Seed} --replicas {settings.Replicas} --mode {mode}");
        return text.ToString();

        void Line(FormattableString line) => text.AppendLine(line.ToString(CultureInfo.InvariantCulture));
    }
}

/// <summary>Removes events from the schedule of a failed run as long as the same rule is still broken.</summary>
internal static class Shrinker
{
    // Each attempt is a full run. After this many attempts, the schedule is short enough to read.
    private const int MostTries = 120;

    /// <summary>Returns the shortest failing schedule found.</summary>
    /// <param name="settings">The settings of the run.</param>
    /// <param name="schedule">The schedule with which it failed.</param>
    /// <param name="failed">The result of the failed run.</param>
    public static IReadOnlyList<FaultEvent> Shrink(
        RunSettings settings, IReadOnlyList<FaultEvent> schedule, RunResult failed)
    {
        var rule = failed.Violation!.Rule;
        var end = failed.Elapsed;
        var left = schedule.Where(e => e.At <= end).ToList();
        var tries = 0;
        for (var chunk = Math.Max(1, left.Count / 2); ; chunk = Math.Max(1, chunk / 2))
        {
            var before = left.Count;
            for (var at = 0; at < left.Count && tries < MostTries; tries++)
            {
                var fewer = left.Take(at).Concat(left.Skip(at + chunk)).ToList();
                if (StillFails(settings, fewer, rule))
                    left = fewer;
                else
                    at += chunk;
            }
            if (tries >= MostTries || (chunk == 1 && left.Count == before))
                return left;
        }
    }

    private static bool StillFails(RunSettings settings, IReadOnlyList<FaultEvent> schedule, string rule) =>
        Simulator.Run(settings, schedule).Violation?.Rule == rule;
}
