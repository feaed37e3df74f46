using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Reports;

/// <summary>What one experiment found, three ways side by side.</summary>
/// <param name="Title">What it is about.</param>
/// <param name="Notes">How it was measured, a sentence each.</param>
/// <param name="Rows">The measures.</param>
internal sealed record ResultTable(string Title, ImmutableArray<string> Notes, ImmutableArray<ResultRow> Rows)
{
    /// <summary>The names of the three ways.</summary>
    public ImmutableArray<string> Ways { get; init; } = [.. Enum.GetValues<Way>().Select(WayNames.Of)];

    /// <summary>The names of their columns in CSV.</summary>
    public ImmutableArray<string> Columns { get; init; } = ["bare", "naive", "creto"];

    /// <summary>What was to be reached, or to be shown, and was not: sentences.</summary>
    public IEnumerable<string> Faults() =>
        from row in Rows
        from check in row.Checks
        where !check.Holds
        select $"{row.Measure}: {check.Sentence}";
}

/// <summary>One measure.</summary>
/// <param name="Measure">What it is.</param>
/// <param name="Bare">By Akka.Remote alone.</param>
/// <param name="Naive">By a circuit that refuses.</param>
/// <param name="Creto">By the library.</param>
internal sealed record ResultRow(string Measure, ResultCell Bare, ResultCell Naive, ResultCell Creto)
{
    /// <summary>What the library is to reach, in words; empty: nothing.</summary>
    public string Bound { get; init; } = "";

    /// <summary>What must hold for the experiment to have shown what it claims.</summary>
    public ImmutableArray<ResultCheck> Checks { get; init; } = [];

    /// <summary>In a word whether everything holds; empty: nothing was claimed.</summary>
    public string Reached => Checks.IsEmpty ? "" : Checks.All(check => check.Holds) ? "yes" : "NO";
}

/// <summary>Something that must hold.</summary>
/// <param name="Holds">Whether it does.</param>
/// <param name="Sentence">What is said if it does not.</param>
internal sealed record ResultCheck(bool Holds, string Sentence);

/// <summary>One value.</summary>
/// <param name="Text">As people read it.</param>
/// <param name="Number">As programs do; null: there is none.</param>
internal sealed record ResultCell(string Text, double? Number = null)
{
    /// <summary>Something that did not come to pass.</summary>
    public static readonly ResultCell Never = new("never");

    /// <summary>A number of things.</summary>
    public static ResultCell Count(long count) => new(count.ToString("N0", CultureInfo.InvariantCulture), count);

    /// <summary>Bytes, as megabytes.</summary>
    public static ResultCell Megabytes(long bytes)
    {
        var megabytes = bytes / 1e6;
        return new(string.Create(CultureInfo.InvariantCulture, $"{megabytes:0.00} MB"), megabytes);
    }

    /// <summary>A length of time, as milliseconds; null: it never ended.</summary>
    public static ResultCell Milliseconds(TimeSpan? time) => time is { TotalMilliseconds: var milliseconds }
        ? new(string.Create(CultureInfo.InvariantCulture, $"{milliseconds:0.0} ms"), milliseconds)
        : Never;

    /// <summary>A share of what it was without a fault, and the value itself beside it.</summary>
    public static ResultCell Share(double share, string value) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{share * 100:0}% ({value})"), share);

    /// <summary>A multiple of what it was without a fault, and the value itself beside it.</summary>
    public static ResultCell Multiple(double multiple, string value) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{multiple:0.00}x ({value})"), multiple);
}

/// <summary>All that an experiment leaves behind.</summary>
/// <param name="Table">What it found.</param>
/// <param name="Plots">What it saw over time.</param>
internal sealed record ExperimentResult(ResultTable Table, ImmutableArray<Plot> Plots);

/// <summary>A table as CSV: numbers as they were measured, an empty field where there is none.</summary>
internal static class TableCsv
{
    /// <summary>Writes it, a line for each measure below a line of heads.</summary>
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

/// <summary>A table as lines, its columns aligned.</summary>
internal static class TableText
{
    /// <summary>Writes it.</summary>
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
