using System.Diagnostics;

namespace CretoAkka.Benchmarks.Ratios;

/// <summary>
/// One run of a <see cref="Workload"/>: its value, usually in nanoseconds, and its allocated bytes. Both are per
/// operation.
/// </summary>
internal readonly record struct Sample(double Value, double Bytes)
{
    // The JIT compiler optimizes hot methods only after a period in which no new code has run. Asynchronous workloads
    // touch much more code, so they need a longer warm-up.
    private static readonly TimeSpan ShortWarmUp = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan LongWarmUp = TimeSpan.FromSeconds(5);

    /// <summary>Runs a workload until its code is fully optimized.</summary>
    public static async Task WarmUp(Workload workload, int times)
    {
        var started = Stopwatch.GetTimestamp();
        do
            await workload.Measure(times);
        while (Stopwatch.GetElapsedTime(started) < WarmUpOf(workload));
    }

    /// <summary>
    /// Warms a workload up, and returns the number of operations that take about <paramref name="run"/>.
    /// </summary>
    public static async Task<int> Calibrate(Workload workload, TimeSpan run)
    {
        var started = Stopwatch.GetTimestamp();
        var times = 1;
        while (true)
        {
            var began = Stopwatch.GetTimestamp();
            await workload.Measure(times);
            var took = Stopwatch.GetElapsedTime(began);
            if (took < run / 2)
                times *= 2;
            else if (Stopwatch.GetElapsedTime(started) > WarmUpOf(workload))
                return (int)Math.Clamp(times * (run / took), 1, 100_000_000);
            else if (!workload.IsAsync)
                await RunInPieces(workload, times);
        }
    }

    // The JIT compiler optimizes the measuring loop only after a few dozen calls, however long each call takes.
    private static async Task RunInPieces(Workload workload, int times)
    {
        const int pieces = 100;
        for (var piece = 0; piece < pieces && times >= pieces; piece++)
            await workload.Measure(times / pieces);
    }

    public static async Task<Sample> Take(Workload workload, int times)
    {
        var bytes = Allocated(workload);
        var value = await workload.Measure(times);
        return new Sample(value, (double)(Allocated(workload) - bytes) / times);
    }

    private static TimeSpan WarmUpOf(Workload workload) => workload.IsAsync ? LongWarmUp : ShortWarmUp;

    private static long Allocated(Workload workload) =>
        workload.IsAsync ? GC.GetTotalAllocatedBytes(precise: true) : GC.GetAllocatedBytesForCurrentThread();
}
