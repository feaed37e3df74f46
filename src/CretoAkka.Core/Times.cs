namespace CretoAkka.Core;

/// <summary>Compares times.</summary>
internal static class Times
{
    public static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    public static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    /// <summary>Returns the earlier of two optional deadlines, or null if both are null.</summary>
    public static TimeSpan? Earliest(TimeSpan? a, TimeSpan? b) => a is null || b < a ? b ?? a : a;

    /// <summary>Returns whether a deadline is set and has come.</summary>
    public static bool IsDue(TimeSpan? deadline, TimeSpan now) => deadline <= now;

    /// <summary>Returns whether something has happened, and at most <paramref name="limit"/> ago.</summary>
    public static bool IsWithin(TimeSpan? time, TimeSpan limit, TimeSpan now) => now - time <= limit;

    /// <summary>Returns how long ago something happened, or the longest time if it never did.</summary>
    public static TimeSpan Since(TimeSpan? time, TimeSpan now) => now - time ?? TimeSpan.MaxValue;
}
