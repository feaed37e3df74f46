using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Finds sections that belong inside <c>creto</c> but were written outside it, where they have no effect.
/// </summary>
internal static class StraySections
{
    private const string Expected = $"this key inside the section {CretoKeys.Root}, because it has no effect elsewhere";

    /// <summary>
    /// Returns one problem for each section that was written outside <c>creto</c> but belongs inside it. The problem is
    /// located at the section's first value.
    /// </summary>
    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root) =>
        from section in Candidates(root)
        let first = section.Value.Leaves("")
            .OrderBy(leaf => leaf.Value.Origin.Line)
            .ThenBy(leaf => leaf.Value.Origin.Column)
            .FirstOrDefault()
        // An unknown origin means that Akka has parsed the configuration. Its top-level sections, such as session or
        // metrics, may belong to other libraries, so report only circuit-breaker and misplaced copies of creto.
        where first.Value is not null
            && (first.Value.Origin != ConfigurationOrigin.Unknown || section.Within is "" or $"{CretoKeys.Circuits}.")
        select Problem(section.Path, section.Within, first.Path[1..], first.Value);

    // Returns the suspicious sections. Path is where a section is, and Within is the prefix that its keys would have
    // inside creto.
    private static IEnumerable<(string Path, string Within, ObjectNode Value)> Candidates(ObjectNode root)
    {
        foreach (var (key, value) in root.Fields.OrderBy(field => field.Key, StringComparer.Ordinal))
        {
            if (value is not ObjectNode section)
                continue;
            if (CretoKeys.OfNode.IsSection(key))
                yield return (key, $"{key}.", section);
            else if (key != CretoKeys.Root && IsMeantAsRoot(key, section))
                yield return (key, "", section);
            else if (key == "akka" && section.Fields.GetValueOrDefault(CretoKeys.Root) is ObjectNode inside)
                yield return ($"akka.{CretoKeys.Root}", "", inside);
        }
    }

    // A name that is merely similar, such as crypto, counts only if the section holds one of our keys.
    private static bool IsMeantAsRoot(string key, ObjectNode section) =>
        string.Concat(key.Where(char.IsLetterOrDigit)).ToLowerInvariant() is CretoKeys.Root or "cretoakka"
        || (MisspeltRoot.IsNear(key) && section.Leaves("").Any(leaf => IsKnown(leaf.Path[1..])));

    private static ConfigurationProblem Problem(string section, string within, string path, ConfigurationNode value)
    {
        var key = within + path;
        var meant = IsKnown(key) ? key : CretoKeys.OfNode.Suggest(key);
        return ConfigurationProblem.OfNode(
            value.Origin, $"{section}.{path}", CretoKeys.OfNode.Shown(key, value), Expected,
            meant is null ? null : $"{CretoKeys.Root}.{meant}");
    }

    // In a section whose keys are names that the user chooses, such as peers, every key counts as known.
    private static bool IsKnown(string path) =>
        CretoKeys.OfNode.Find(path) is not null
        || CretoKeys.OfNode.OfNames.Any(names => path.StartsWith($"{names}.", StringComparison.Ordinal));
}

/// <summary>Finds sections whose name is almost <c>creto</c>. Everything in them would be ignored silently.</summary>
internal static class MisspeltRoot
{
    private const int Near = 2;

    public static bool IsNear(string key) => NearestKey.Distance(key, CretoKeys.Root) is > 0 and <= Near;

    public static IEnumerable<ConfigurationProblem> Find(ObjectExpression whole) =>
        from field in whole.Fields
        let written = field.Value[^1]
        // Configuration that Akka has read belongs to the application, and may have sections of other libraries.
        where IsNear(field.Key) && written.Origin != ConfigurationOrigin.Unknown
        where written is not TextExpression { IsImported: true }
        select ConfigurationProblem.OfNode(
            written.Origin, HoconText.Segment(field.Key), ObjectNode.Empty, "a known section", CretoKeys.Root);
}
