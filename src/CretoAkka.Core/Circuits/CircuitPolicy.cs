namespace CretoAkka.Core.Circuits;

/// <summary>The settings of a <see cref="Circuit"/>. The values are not validated here.</summary>
public sealed record CircuitPolicy
{
    /// <summary>The default settings.</summary>
    public static readonly CircuitPolicy Default = new();

    /// <summary>
    /// The number of consecutive failures that opens a closed circuit. Failures of calls and failures of the session
    /// are counted separately. At least 1.
    /// </summary>
    [Setting("failure-threshold", MaxInCode = SettingAttribute.Unlimited)]
    public int FailureThreshold { get; init; } = 5;

    /// <summary>How long a circuit stays open before it becomes half-open. Longer than zero.</summary>
    [Setting("timeout", MaxInCode = SettingAttribute.Unlimited)]
    public TimeSpan OpenTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of probes (trial calls or pings) that a half-open circuit admits at the same time. At least 1.
    /// </summary>
    [Setting("half-open-max-calls", MaxInCode = SettingAttribute.Unlimited)]
    public int HalfOpenMaxCalls { get; init; } = 3;

    /// <summary>The number of successes that closes a half-open circuit. At least 1.</summary>
    [Setting("success-threshold")]
    public int SuccessThreshold { get; init; } = 2;

    /// <summary>How the open period grows when the circuit opens repeatedly. By default it does not grow.</summary>
    [Section("backoff")]
    public BackoffPolicy Backoff { get; init; } = BackoffPolicy.None;

    /// <summary>
    /// The mode in which a circuit starts, and to which it returns after a forced mode: Automatic, ObserveOnly or Off.
    /// </summary>
    [Setting("mode", Words = ["automatic", "observe-only", "off"])]
    public CircuitMode Mode { get; init; } = CircuitMode.Automatic;
}

/// <summary>How the open period grows when a circuit opens repeatedly.</summary>
/// <param name="Factor">
/// The factor by which the open period is multiplied each time that the circuit opens again. At least 1; with 1 the
/// period does not grow.
/// </param>
/// <param name="Maximum">
/// The upper limit of the open period. A limit below the circuit's <c>OpenTimeout</c> is raised to that timeout.
/// </param>
/// <param name="Jitter">The largest fraction of a period that is subtracted at random. From 0 to less than 1.</param>
public sealed record BackoffPolicy(
    [property: Setting("factor", 1, 100)] double Factor,
    TimeSpan Maximum,
    [property: Setting("jitter", 0, 1, BelowMax = true)] double Jitter)
{
    /// <summary>No back-off: every open period is as long as the first.</summary>
    public static readonly BackoffPolicy None = new(1, TimeSpan.MaxValue, 0);

    /// <summary>Whether the open period grows when the circuit opens repeatedly.</summary>
    public bool Grows => Factor > 1;

    // If the period does not grow, the maximum has no effect, and settings built in code may leave it unlimited.
    [Setting("max")]
    private TimeSpan MaxSetting { get => Grows ? Maximum : TimeSpan.FromDays(1); init => Maximum = value; }

    /// <summary>
    /// Returns the length of an open period: <c>basePeriod x Factor^exponent</c>, limited to <see cref="Maximum"/>,
    /// minus the random part.
    /// </summary>
    /// <param name="basePeriod">The length of the first period.</param>
    /// <param name="exponent">The number of earlier openings of the circuit that lengthen this period.</param>
    /// <param name="seed">Determines the random part: the same seed gives the same length.</param>
    public TimeSpan Period(TimeSpan basePeriod, int exponent, ulong seed)
    {
        var grown = Math.Min(basePeriod.Ticks * Math.Pow(Factor, exponent), MaxTicks(basePeriod));
        if (Jitter > 0)
            grown *= 1 - Jitter * UnitRandom(seed);
        return TimeSpan.FromTicks((long)grown); // The conversion saturates at long.MaxValue.
    }

    // Returns the exponent after another trip. The exponent stops growing once the previous period has reached the
    // maximum. Otherwise a long outage would build up a large exponent, which would take a long time to decay.
    internal int Grow(TimeSpan basePeriod, int exponent) =>
        Grows && basePeriod.Ticks * Math.Pow(Factor, Math.Max(0, exponent - 1)) < MaxTicks(basePeriod)
            ? exponent + 1
            : exponent;

    private long MaxTicks(TimeSpan basePeriod) => Math.Max(Maximum.Ticks, basePeriod.Ticks);

    // Returns a number from 0 to less than 1. This is the finalizer of SplitMix64 (Steele, Lea, Flood, OOPSLA 2014), so
    // neighbouring seeds give unrelated numbers.
    private static double UnitRandom(ulong seed)
    {
        var z = seed + 0x9E3779B97F4A7C15UL;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
        return ((z ^ (z >> 31)) >> 11) * (1.0 / (1UL << 53));
    }
}
