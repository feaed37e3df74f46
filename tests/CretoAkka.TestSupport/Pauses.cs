namespace CretoAkka.TestSupport;

/// <summary>
/// Recognizes the warning that the process was paused. On a busy machine, a node on the real clock may log it at any
/// moment, so a test that expects certain warnings and no others must leave it out.
/// </summary>
internal static class Pauses
{
    public const string Beginning = "This process did not run for ";

    /// <summary>Returns whether a log event or a line of output is that warning.</summary>
    public static bool IsWarning(object entry) => $"{entry}".Contains(Beginning, StringComparison.Ordinal);
}
