using System.Globalization;
using System.Text.Json;
using CretoAkka.Replicas.Output;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Runs;
using Spectre.Console;

namespace CretoAkka.Node.Simulations;

/// <summary>Displays progress as a bar on a terminal, or otherwise as a line for every 10% of the runs.</summary>
internal abstract class SimulationProgress : IDisposable
{
    public static SimulationProgress Begin(IAnsiConsole? terminal, TextWriter output, int runs) =>
        terminal is null ? new Lines(output, runs) : new Bar(terminal, runs);

    /// <summary>Updates the display after a run finishes.</summary>
    public abstract void Show(Totals totals, TimeSpan took);

    /// <summary>Finishes the display after the last run.</summary>
    public virtual void End()
    {
    }

    /// <inheritdoc/>
    public void Dispose() => End();

    private static string Text(Totals totals, TimeSpan took, int runs) => string.Create(
        CultureInfo.InvariantCulture,
        $"{totals.Runs}/{runs} runs, {TotalsText.Rate(totals, took):0.0} virtual hours a second, "
        + $"{totals.Violations} violations");

    private sealed class Lines(TextWriter output, int runs) : SimulationProgress
    {
        private const int Parts = 10;
        private int _shown = -1; // The first run is shown too: the first tenth can take minutes.

        /// <inheritdoc/>
        public override void Show(Totals totals, TimeSpan took)
        {
            var part = totals.Runs * Parts / runs;
            if (part == _shown)
                return;
            _shown = part;
            output.WriteLine(Text(totals, took, runs));
        }
    }

    private sealed class Bar(IAnsiConsole terminal, int runs) : SimulationProgress
    {
        private bool _ended;

        /// <inheritdoc/>
        public override void Show(Totals totals, TimeSpan took) =>
            ProgressBar.Draw(terminal, (double)totals.Runs / runs, Text(totals, took, runs));

        /// <inheritdoc/>
        public override void End()
        {
            if (!_ended)
                terminal.WriteLine();
            _ended = true;
        }
    }
}

/// <summary>Formats the totals of all runs as one line of JSON.</summary>
internal static class TotalsText
{
    public static string Of(Totals totals, TimeSpan took) => JsonSerializer.Serialize(new
    {
        runs = totals.Runs,
        violations = totals.Violations,
        commits = totals.Commits,
        viewChanges = totals.ViewChanges,
        trips = totals.Trips,
        virtualHours = Math.Round(totals.Elapsed.TotalHours, 2),
        virtualHoursPerSecond = Math.Round(Rate(totals, took), 2),
        faults = totals.Faults.ToDictionary(f => ScheduleText.Name(f.Key), f => f.Value, StringComparer.Ordinal),
    });

    /// <summary>Returns the virtual hours simulated per second of real time.</summary>
    public static double Rate(Totals totals, TimeSpan took) =>
        totals.Elapsed.TotalHours / Math.Max(took.TotalSeconds, 0.001);
}
