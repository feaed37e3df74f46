using System.Globalization;
using CretoAkka.Simulation.Faults;

namespace CretoAkka.Simulation.Runs;

/// <summary>
/// A scripted run. Each line is a fault event or a setting: <c>replicas 4</c>, <c>mode liveness</c>,
/// <c>seconds 120</c>, <c>seed 3</c> or <c>value 8000</c> (bytes). A # starts a comment.
/// </summary>
/// <param name="Settings">The settings of the run.</param>
/// <param name="Schedule">The faults to inject.</param>
internal sealed record Scenario(RunSettings Settings, IReadOnlyList<FaultEvent> Schedule)
{
    /// <summary>Parses the text of a scenario.</summary>
    /// <exception cref="FormatException">A line is neither a valid setting nor a valid event.</exception>
    public static Scenario Parse(string text)
    {
        var settings = new RunSettings { Seed = 1, KeepsLines = true };
        var schedule = new List<FaultEvent>();
        foreach (var line in text.Split('\n').Select(l => l.Split('#')[0].Trim()).Where(l => l.Length > 0))
        {
            if (char.IsDigit(line[0]))
                schedule.Add(ScheduleText.Parse(line));
            else
                settings = With(settings, line);
        }
        return new(settings, schedule);
    }

    public RunResult Run() => Simulator.Run(Settings, Schedule);

    private static RunSettings With(RunSettings settings, string line) => line.Split(' ') switch
    {
        ["replicas", var n] => settings with { Replicas = Number(n) },
        ["seconds", var n] => settings with { Duration = TimeSpan.FromSeconds(Number(n)) },
        ["seed", var n] => settings with { Seed = (ulong)Number(n) },
        ["value", var n] => settings with { Clients = settings.Clients with { ValueBytes = Number(n) } },
        ["mode", "safety"] => settings with { Mode = RunMode.Safety },
        ["mode", "liveness"] => settings with { Mode = RunMode.Liveness },
        _ => throw new FormatException($"'{line}' is not an event of a scenario."),
    };

    private static int Number(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
}
