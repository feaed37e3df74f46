using System.Diagnostics;

namespace CretoAkka.Node.Tests;

/// <summary>Waits for a condition that other threads or processes bring about, never for a length of time.</summary>
internal static class Await
{
    /// <summary>The watchdog of real tests. It only ends a test that hangs, so it allows for a very busy machine.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(50);

    public static async Task ThatAsync(Func<bool> condition, string what, TimeSpan? limit = null)
    {
        var started = Stopwatch.GetTimestamp();
        while (!condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(started) < (limit ?? Limit), $"It never came to pass that {what}.");
            // The longer it takes, the less often it is checked: each check takes time from what is awaited.
            var share = Stopwatch.GetElapsedTime(started) / 10;
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(share.Ticks, Pause.Ticks, LongPause.Ticks)));
        }
    }

    /// <summary>The same for a condition that costs another process a request, so it is asked less often.</summary>
    public static async Task ThatAsync(Func<Task<bool>> condition, string what, TimeSpan limit)
    {
        var started = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(started) < limit, $"It never came to pass that {what}.");
            await Task.Delay(LongPause);
        }
    }
}
