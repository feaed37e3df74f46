using static System.FormattableString;

namespace CretoAkka.Node.Demo;

/// <summary>The summary in words at the end of a run. It fits a terminal of 80 by 24, together with the JSON.</summary>
internal static class Epilogue
{
    /// <param name="faults">The faults that the tour has begun.</param>
    /// <param name="summary">The result of the run.</param>
    /// <param name="failedChecks">A sentence for each check that has failed.</param>
    public static IEnumerable<string> Lines(
        IEnumerable<FaultReport> faults, RunSummary summary, IEnumerable<string> failedChecks) =>
    [
        "",
        .. faults.SelectMany(Describe),
        Invariant($"{summary.Committed} writes were acknowledged, and {summary.Lost} were lost."),
        .. failedChecks.Select(check => $"The run has failed: {check}"),
        "To build a node of your own, follow the tutorial in docs/tutorial.md.",
        "",
    ];

    private static IEnumerable<string> Describe(FaultReport fault)
    {
        yield return fault.Noticed is { } noticed
            ? $"{fault.Past}. The others noticed it after {Cells.Time(noticed)}."
            : $"{fault.Past}. The tour did not see all others notice it.";
        if (fault.Recovered is not { } recovered)
        {
            yield return $"  Writes paused for at least {Cells.Time(fault.LongestPause)}. No recovery was measured.";
            yield break;
        }
        yield return $"  Writes paused for at most {Cells.Time(fault.LongestPause)}. "
            + $"All was well {Cells.Time(recovered)} after the fault ended.";
        if (fault.ViewTimeout is { } timer)
            yield return $"  PBFT alone would have waited {Cells.Time(timer)} for its view timer.";
    }
}
