using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Finds keys that one file sets twice, so that the first value has no effect. A common cause is two peers with the
/// same name.
/// </summary>
internal static class WrittenTwice
{
    /// <summary>
    /// Returns one problem for each key that a file sets twice, located at the later value. The problem does not quote
    /// the values.
    /// </summary>
    public static IEnumerable<ConfigurationProblem> Find(ObjectExpression whole)
    {
        var problems = new ProblemList();
        Find(whole, above: "", problems);
        return problems.ToImmutable();
    }

    private static void Find(ObjectExpression section, string above, ProblemList problems)
    {
        foreach (var (name, assigned) in section.Fields)
        {
            var key = above + HoconText.Segment(name);
            foreach (var inner in assigned.OfType<ObjectExpression>())
                Find(inner, $"{key}.", problems);
            foreach (var (earlier, later) in assigned.Zip(assigned.Skip(1)))
                if (earlier is TextExpression first && later is TextExpression second && IsOverridden(first, second))
                    problems.Add(Problem(key, first.Origin, second.Origin));
        }
    }

    private static bool IsOverridden(TextExpression earlier, TextExpression later) =>
        earlier is { Origin.Line: > 0, IsImported: false }
        && earlier.Origin.Source == later.Origin.Source && earlier.Text != later.Text;

    private static ConfigurationProblem Problem(string key, ConfigurationOrigin earlier, ConfigurationOrigin later)
    {
        var hint = key.Contains($".{CretoKeys.Peers}.", StringComparison.Ordinal) ? " (two peers with one name?)" : "";
        return ConfigurationProblem.OfText(
            later, $"{key} is set a second time, so the value at {earlier} has no effect{hint}", found: null);
    }
}
