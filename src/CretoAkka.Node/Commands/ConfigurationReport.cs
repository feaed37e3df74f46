using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Node.Commands;

/// <summary>
/// Formats configurations and their problems as human-readable text. Lines end in a line feed, and the text does not
/// depend on the current culture.
/// </summary>
internal static class ConfigurationReport
{
    /// <summary>
    /// Returns one line for each setting: <c>key = value  # origin</c>. The text is valid HOCON with the same values.
    /// </summary>
    /// <param name="settings">The settings, from <see cref="CretoConfiguration.Effective"/>.</param>
    public static string Show(IEnumerable<EffectiveSetting> settings)
    {
        var lines = settings
            .Select(s => (Assignment: $"{s.Key} = {HoconText.Value(s.Value)}", s.Origin))
            .ToList();
        var width = lines.Select(l => l.Assignment.Length).Where(length => length <= 80).DefaultIfEmpty().Max();
        var text = new StringBuilder();
        foreach (var (assignment, origin) in lines)
            text.Append(assignment.PadRight(width)).Append("  # ").Append(Printable.Line($"{origin}")).Append('\n');
        return text.ToString();
    }

    /// <summary>
    /// Returns one line for each problem, followed by a line with their count. Without problems, returns a single line
    /// that says so.
    /// </summary>
    /// <param name="file">The path of the checked file. The last line of the report names it.</param>
    /// <param name="problems">The problems, from <see cref="CretoConfiguration.Check(string)"/>.</param>
    public static string Check(string file, ImmutableArray<ConfigurationProblem> problems)
    {
        if (problems.IsEmpty)
            return $"{Printable.Line(file)}: no problems.\n";
        var text = new StringBuilder();
        foreach (var problem in problems)
            text.Append(problem.Sentence).Append('\n');
        var noun = problems.Length == 1 ? "problem" : "problems";
        text.Append(CultureInfo.InvariantCulture, $"{Printable.Line(file)}: {problems.Length} {noun}.").Append('\n');
        return text.ToString();
    }
}
