using System.Diagnostics;

namespace CretoAkka.Experiments.Traffic;

/// <summary>A monotonic clock that all processes of a machine share, so that their timestamps are comparable.</summary>
internal static class MachineClock
{
    /// <summary>The current time, from an arbitrary origin.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);
}
