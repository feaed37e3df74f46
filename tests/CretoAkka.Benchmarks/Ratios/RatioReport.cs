using System.Globalization;
using System.Text.Json;

namespace CretoAkka.Benchmarks.Ratios;

/// <summary>Formats the table for the terminal, and writes <c>ratios.json</c> and <c>ratios.svg</c>.</summary>
internal static class RatioReport
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    public static string Heading =>
        Row("", "ratio", "[95% interval]", "recorded", "bound", "ours", "theirs", "bytes", "theirs", "");

    public static string Line(RatioResult result) => Row(
        result.Name,
        Number(result.Ratio),
        $"[{Number(result.Low)}, {Number(result.High)}]",
        result.Recorded is { } recorded ? Number(recorded) : "-",
        result.Bound is { } bound ? "<= " + Number(bound) : "-",
        WithUnit(result.Ours, result.Unit),
        WithUnit(result.Theirs, result.Unit),
        Bytes(result, result.OursBytes),
        Bytes(result, result.TheirsBytes),
        $"{Verdict(result)}{result.What}, against {result.Against}");

    public static async Task Write(IReadOnlyList<RatioResult> results, DirectoryInfo folder)
    {
        folder.Create();
        await File.WriteAllTextAsync(
            Path.Combine(folder.FullName, "ratios.json"), JsonSerializer.Serialize(results, Json) + "\n");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "ratios.svg"), RatioPlot.ToSvg(results));
    }

    public static async Task<RatioResult[]> Read(DirectoryInfo folder) => JsonSerializer.Deserialize<RatioResult[]>(
        await File.ReadAllTextAsync(Path.Combine(folder.FullName, "ratios.json")), Json)!;

    private static string Verdict(RatioResult result) => result switch
    {
        { Problem: { } problem } => $"INVALID ({problem}): ",
        { Reached: false } => "MISSED: ",
        _ => "",
    };

    private static string Row(params string[] cells) => string.Format(
        CultureInfo.InvariantCulture, "{0,-46} {1,8} {2,-20} {3,8} {4,-10} {5,14} {6,14} {7,7} {8,7}  {9}", cells);

    private static string Number(double value) => value.ToString("0.0####", CultureInfo.InvariantCulture);

    private static string WithUnit(double value, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{value:0.0} {unit}");

    // Quorum rounds run in other processes, so their allocations are reported in separate rows.
    private static string Bytes(RatioResult result, double value) =>
        result.Name.StartsWith("round/", StringComparison.Ordinal)
            ? "-"
            : value.ToString("0 B", CultureInfo.InvariantCulture);
}
