namespace CretoAkka.TestSupport;

/// <summary>Short ways to write a duration. All test projects import them.</summary>
internal static class Durations
{
    public static TimeSpan Ms(double milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    public static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
