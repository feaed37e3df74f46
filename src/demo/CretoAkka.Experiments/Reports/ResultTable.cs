using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Reports;

/// <summary>The results of one experiment, with three variants side by side.</summary>
/// <param name="Title">The table's title.</param>
/// <param name="Notes">Notes on the measurement method, one sentence each.</param>
/// <param name="Rows">One row per metric.</param>
internal sealed record ResultTable(string Title, ImmutableArray<string> Notes, ImmutableArray<ResultRow> Rows)
{
    /// <summary>The column headings of the three variants.</summary>
    public ImmutableArray<string> Ways { get; init; } = [.. Enum.GetValues<Way>().Select(WayNames.Of)];

    /// <summary>The names of their columns in CSV.</summary>
    public ImmutableArray<string> Columns { get; init; } = ["bare", "naive", "creto"];

    /// <summary>Returns a message for each failed check.</summary>
    public IEnumerable<string> Faults() =>
        from row in Rows
        from check in row.Checks
        where !check.Holds
        select $"{row.Measure}: {check.Sentence}";
}

/// <summary>The values of one metric.</summary>
/// <param name="Measure">The metric's name.</param>
/// <param name="Bare">The result with plain Akka.Remote.</param>
/// <param name="Naive">The result with a circuit that refuses messages.</param>
/// <param name="Creto">The result with the library.</param>
internal sealed record ResultRow(string Measure, ResultCell Bare, ResultCell Naive, ResultCell Creto)
{
    /// <summary>A description of the library's target. Empty if there is none.</summary>
    public string Bound { get; init; } = "";

    /// <summary>The checks that must pass for the experiment to support its claim.</summary>
    public ImmutableArray<ResultCheck> Checks { get; init; } = [];

    /// <summary>Whether all checks passed, as text. Empty if there are no checks.</summary>
    public string Reached => Checks.IsEmpty ? "" : Checks.All(check => check.Holds) ? "yes" : "NO";
}

/// <summary>The result of checking one pass criterion.</summary>
/// <param name="Holds">Whether the check passed.</param>
/// <param name="Sentence">The failure message.</param>
internal sealed record ResultCheck(bool Holds, string Sentence);

/// <summary>One value in a result table.</summary>
/// <param name="Text">The display text.</param>
/// <param name="Number">The numeric value for CSV, or null if there is none.</param>
internal sealed record ResultCell(string Text, double? Number = null)
{
    /// <summary>The cell for an event that never occurred.</summary>
    public static readonly ResultCell Never = new("never");

    public static ResultCell Count(long count) => new(count.ToString("N0", CultureInfo.InvariantCulture), count);

    public static ResultCell Megabytes(long bytes)
    {
        var megabytes = bytes / 1e6;
        return new(string.Create(CultureInfo.InvariantCulture, $"{megabytes:0.00} MB"), megabytes);
    }

    /// <summary>Formats a duration in milliseconds, or as "never" if it is null.</summary>
    public static ResultCell Milliseconds(TimeSpan? time) => time is { TotalMilliseconds: var milliseconds }
        ? new(string.Create(CultureInfo.InvariantCulture, $"{milliseconds:0.0} ms"), milliseconds)
        : Never;

    /// <summary>Formats a percentage of the fault-free baseline, followed by the absolute value.</summary>
    public static ResultCell Share(double share, string value) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{share * 100:0}% ({value})"), share);

    /// <summary>Formats a multiple of the fault-free baseline, followed by the absolute value.</summary>
    public static ResultCell Multiple(double multiple, string value) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{multiple:0.00}x ({value})"), multiple);
}

internal sealed record ExperimentResult(ResultTable Table, ImmutableArray<Plot> Plots);

/// <summary>Formats a table as CSV, with unrounded numbers and empty fields for missing values.</summary>
internal static class TableCsv
{
    /// <summary>Returns a header line, followed by one line per metric.</summary>
    public static string Of(ResultTable table)
    {
        var text = new StringBuilder($"measure,{string.Join(',', table.Columns)},bound,reached\n");
        foreach (var row in table.Rows)
        {
            text.AppendJoin(',', Quoted(row.Measure), Number(row.Bare), Number(row.Naive), Number(row.Creto));
            text.Append(',').Append(Quoted(row.Bound)).Append(',').Append(row.Reached).Append('\n');
        }
        return text.ToString();
    }

    private static string Number(ResultCell cell) => cell.Number?.ToString("R", CultureInfo.InvariantCulture) ?? "";

    private static string Quoted(string text) => text.AsSpan().IndexOfAny(',', '"', '\n') < 0
        ? text
        : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}

/// <summary>Formats a table as text with aligned columns.</summary>
internal static class TableText
{
    public static string Of(ResultTable table)
    {
        string[] heads = ["Measure", .. table.Ways, "To reach", "Reached"];
        var lines = table.Rows
            .Select(row => new[] { row.Measure, row.Bare.Text, row.Naive.Text, row.Creto.Text, row.Bound, row.Reached })
            .Prepend(heads)
            .ToList();
        var widths = heads.Select((_, column) => lines.Max(line => line[column].Length)).ToArray();
        var text = new StringBuilder().Append(table.Title).Append("\n\n");
        foreach (var line in lines)
        {
            text.Append(string.Join("  ", line.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
            text.Append('\n');
        }
        text.Append('\n');
        foreach (var note in table.Notes)
            text.Append(note).Append('\n');
        return text.ToString();
    }
}
