namespace CretoAkka.Core;

/// <summary>Compares times.</summary>
internal static class Times
{
    public static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    public static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    /// <summary>Returns the earlier of two optional deadlines, or null if both are null.</summary>
    public static TimeSpan? Earliest(TimeSpan? a, TimeSpan? b) => a is null || b < a ? b ?? a : a;
}
