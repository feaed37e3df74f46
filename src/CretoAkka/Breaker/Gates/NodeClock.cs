namespace CretoAkka.Gates;

/// <summary>Monotonic time since the node started. Thread-safe.</summary>
/// <remarks>
/// The clock starts at zero, because converting large raw timestamps would cause rounding errors that shift deadlines.
/// </remarks>
internal sealed class NodeClock(TimeProvider time)
{
    /// <summary>How many times a periodic timer fires within the shortest timeout that it checks.</summary>
    public const int TicksPerTimeout = 10;

    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly long _origin = time.GetTimestamp();

    // Computed once: a division by a variable would be a large part of the cost of reading the clock.
    private readonly double _ticksPerUnit = (double)TimeSpan.TicksPerSecond / time.TimestampFrequency;
    private readonly bool _isInNanoseconds = time.TimestampFrequency == NanosecondsPerSecond;

    /// <summary>The time since the node started.</summary>
    public TimeSpan Now
    {
        get
        {
            var elapsed = time.GetTimestamp() - _origin;
            return new(_isInNanoseconds ? elapsed / TimeSpan.NanosecondsPerTick : (long)(elapsed * _ticksPerUnit));
        }
    }

    /// <summary>The source of the time, for timers outside of actors.</summary>
    public TimeProvider Provider => time;

    /// <summary>
    /// Adds a duration to a time, and returns <see cref="TimeSpan.MaxValue"/> on overflow. Both arguments must be
    /// non-negative.
    /// </summary>
    public static TimeSpan SaturatingAdd(TimeSpan at, TimeSpan by) =>
        new(at.Ticks > long.MaxValue - by.Ticks ? long.MaxValue : at.Ticks + by.Ticks);

    /// <summary>Returns the time left until a deadline; zero if it has passed.</summary>
    public static TimeSpan Until(TimeSpan deadline, TimeSpan now) => deadline > now ? deadline - now : TimeSpan.Zero;
}
