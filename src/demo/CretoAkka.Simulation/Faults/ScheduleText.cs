using System.Globalization;
using System.Text.Json;

namespace CretoAkka.Simulation.Faults;

/// <summary>
/// Formats and parses schedules, one event per line, such as <c>12.5s for 3s cut node-1 node-2</c>,
/// <c>0s for ever twins node-4</c> or <c>5s for 20s loss 30 all</c>.
/// </summary>
internal static class ScheduleText
{
    private const string All = "all";

    /// <summary>Formats an event as one line.</summary>
    public static string Of(FaultEvent fault)
    {
        var length = fault.Duration is { } duration ? $"for {Seconds(duration)}" : "for ever";
        var amount = fault.Kind.HasAmount() ? string.Create(CultureInfo.InvariantCulture, $" {fault.Amount}") : "";
        var nodes = fault.Nodes.Count == 0 ? All : string.Join(' ', fault.Nodes.Select(NameOf));
        return $"{Seconds(fault.At)} {length} {Name(fault.Kind)}{amount} {nodes}";
    }

    /// <summary>Returns the node name for a zero-based index, such as <c>node-1</c> for 0.</summary>
    public static string NameOf(int node) => string.Create(CultureInfo.InvariantCulture, $"node-{node + 1}");

    /// <summary>Parses one line as an event.</summary>
    /// <exception cref="FormatException">The line is not a valid event.</exception>
    public static FaultEvent Parse(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words is not [var at, "for", var length, var name, .. var rest]
            || !TryKind(name, out var kind)
            || rest.Length < (kind.HasAmount() ? 2 : 1))
            throw new FormatException($"'{line}' is not an event of a schedule.");
        var amount = kind.HasAmount() ? int.Parse(rest[0], CultureInfo.InvariantCulture) : 0;
        var nodes = kind.HasAmount() ? rest[1..] : rest;
        return new FaultEvent(
            Time(at),
            length == "ever" ? null : Time(length),
            kind,
            nodes is [All] ? [] : [.. nodes.Select(Node)],
            amount);
    }

    /// <summary>Returns the name of a fault kind in lower case with hyphens.</summary>
    public static string Name(FaultKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());

    private static bool TryKind(string name, out FaultKind kind)
    {
        kind = Enum.GetValues<FaultKind>().FirstOrDefault(k => Name(k) == name);
        return Name(kind) == name;
    }

    private static string Seconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s");

    private static TimeSpan Time(string seconds) =>
        TimeSpan.FromSeconds(double.Parse(seconds.TrimEnd('s'), CultureInfo.InvariantCulture));

    private static int Node(string name) => int.Parse(name["node-".Length..], CultureInfo.InvariantCulture) - 1;
}
