namespace CretoAkka.Core.Latency;

/// <summary>
/// The shortest timeout for one kind of call to a peer. It is zero until the adaptive timeout proves too short: an
/// answer comes later than that, or a call is cut off and the next one is answered. Immutable; a method that changes
/// nothing returns the same object.
/// </summary>
internal sealed record TimeoutFloor
{
    public static readonly TimeoutFloor None = new();

    private const int Factor = 4;

    private static readonly TimeSpan Minimum = TimeSpan.FromSeconds(1);

    // A slow call counts in its own period and in the next, so that no list of calls is needed.
    private static readonly TimeSpan PeriodLength = TimeSpan.FromMinutes(30);

    /// <summary>Whether the floor was ever above zero.</summary>
    public bool HasLearned => OfPeriod.Ticks > 0;

    /// <summary>Whether the latest call was cut off, so that even a quick answer changes the floor.</summary>
    public bool AwaitsAnswer => CutOff.Ticks > 0;

    private long Period { get; init; }

    private TimeSpan OfPeriod { get; init; }

    private TimeSpan OfPeriodBefore { get; init; }

    // The timeout of the latest call, if that call was cut off. Otherwise zero.
    private TimeSpan CutOff { get; init; }

    /// <summary>Returns the floor at a time.</summary>
    public TimeSpan At(TimeSpan now) => Times.Max(LearnedIn(PeriodOf(now)), LearnedIn(PeriodOf(now) - 1));

    /// <summary>Records a call that has failed without an answer.</summary>
    /// <param name="cutOff">Its timeout, if an adaptive timeout has ended it. Otherwise zero.</param>
    public TimeoutFloor OnFailure(TimeSpan cutOff) => cutOff == CutOff ? this : this with { CutOff = cutOff };

    /// <summary>Records an answer.</summary>
    /// <param name="slow">Its latency, if that exceeded the adaptive timeout. Otherwise zero.</param>
    /// <param name="now">The current monotonic time.</param>
    public TimeoutFloor OnAnswer(TimeSpan slow, TimeSpan now) =>
        Times.Max(slow, CutOff) is { Ticks: > 0 } duration ? Learn(duration, PeriodOf(now)) : this;

    private TimeoutFloor Learn(TimeSpan duration, long period) => new()
    {
        Period = period,
        OfPeriod = Times.Max(LearnedIn(period), Times.Max(duration * Factor, Minimum)),
        OfPeriodBefore = LearnedIn(period - 1),
    };

    // Calls on several threads may bring their times slightly out of order.
    private long PeriodOf(TimeSpan now) => Math.Max(Period, now.Ticks / PeriodLength.Ticks);

    private TimeSpan LearnedIn(long period) =>
        period == Period ? OfPeriod : period == Period - 1 ? OfPeriodBefore : TimeSpan.Zero;
}
