using System.Diagnostics;

namespace CretoAkka.TestSupport;

/// <summary>Polls a condition that depends on other threads or processes.</summary>
internal static class Await
{
    /// <summary>
    /// The default timeout. It only ends a test that hangs, so it is long enough for a very busy machine.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(50);

    public static async Task ThatAsync(Func<bool> condition, string what, TimeSpan? limit = null)
    {
        var started = Stopwatch.GetTimestamp();
        while (!condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(started) < (limit ?? Limit), $"Timed out waiting until {what}.");
            // Polling slows down over time, because each check takes CPU time from the work that is awaited.
            var share = Stopwatch.GetElapsedTime(started) / 10;
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(share.Ticks, Pause.Ticks, LongPause.Ticks)));
        }
    }

    /// <summary>Polls a condition that needs a request to another process, at a lower rate.</summary>
    public static async Task ThatAsync(Func<Task<bool>> condition, string what, TimeSpan limit)
    {
        var started = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(started) < limit, $"Timed out waiting until {what}.");
            await Task.Delay(LongPause);
        }
    }
}
