namespace CretoAkka.Node.Demo;

/// <summary>What the tour has measured of one fault so far. A time is null until its event has happened.</summary>
/// <param name="Step">The line that announces the fault.</param>
/// <param name="Past">The fault in the past tense, for the summary.</param>
internal sealed record FaultReport(string Step, string Past)
{
    /// <summary>The time from the start of the fault until the other replicas had reacted.</summary>
    public TimeSpan? Noticed { get; init; }

    /// <summary>For a hung primary, the time until a new write succeeded.</summary>
    public TimeSpan? Resumed { get; init; }

    /// <summary>The time from the end of the fault until all was well again.</summary>
    public TimeSpan? Recovered { get; init; }

    /// <summary>The longest time without an acknowledged write, during the fault and the recovery.</summary>
    public TimeSpan LongestPause { get; init; }

    /// <summary>For a hung primary, the time that PBFT alone would have waited.</summary>
    public TimeSpan? ViewTimeout { get; init; }

    /// <summary>The results so far, as one line.</summary>
    public string Results => string.Join(
        "; ",
        from result in new (string Name, TimeSpan? Time)[]
        {
            ("noticed after", Noticed), ("writes resume after", Resumed), ("recovery took", Recovered),
        }
        where result.Time is not null
        select $"{result.Name} {Cells.Time(result.Time)}");
}
