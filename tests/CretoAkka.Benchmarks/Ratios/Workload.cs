using System.Diagnostics;

namespace CretoAkka.Benchmarks.Ratios;

/// <summary>
/// A workload to measure. It contains its own loop, so that the cost of calling a delegate is not measured.
/// </summary>
internal sealed class Workload
{
    private Workload(string name, Func<int, Task<double>> measure, bool isAsync) =>
        (Name, Measure, IsAsync) = (name, measure, isAsync);

    public string Name { get; }

    /// <summary>Runs the given number of operations. Returns the value per operation, usually in nanoseconds.</summary>
    public Func<int, Task<double>> Measure { get; }

    /// <summary>
    /// Whether the workload uses other threads. If so, its allocations are counted for the whole process.
    /// </summary>
    public bool IsAsync { get; }

    public static Workload Sync(string name, Action<int> loop) => Parallel(name, 1, loop);

    /// <summary>
    /// Creates a workload whose loop runs on several threads. Its value is the time per operation on one core.
    /// </summary>
    public static Workload Parallel(string name, int threads, Action<int> loop) => new(
        name,
        times =>
        {
            var started = Stopwatch.GetTimestamp();
            loop(times);
            var busy = Math.Min(threads, Environment.ProcessorCount);
            return Task.FromResult(Stopwatch.GetElapsedTime(started).TotalNanoseconds * busy / times);
        },
        isAsync: threads > 1);

    public static Workload Async(string name, Func<int, Task> loop) => Custom(name, async times =>
    {
        var started = Stopwatch.GetTimestamp();
        await loop(times);
        return Stopwatch.GetElapsedTime(started).TotalNanoseconds / times;
    });

    /// <summary>
    /// Creates a workload that is measured in CPU time over all threads. When several actors share the work, elapsed
    /// time depends more on the scheduler than on the actors.
    /// </summary>
    public static Workload Processor(string name, Func<int, Task> loop) => Custom(name, async times =>
    {
        var before = Environment.CpuUsage.TotalTime;
        await loop(times);
        return (Environment.CpuUsage.TotalTime - before).TotalNanoseconds / times;
    });

    /// <summary>Creates a workload that returns its own value, such as a size or a percentile.</summary>
    public static Workload Custom(string name, Func<int, Task<double>> measure) => new(name, measure, isAsync: true);

    /// <summary>Creates a fixed reference value.</summary>
    public static Workload Constant(string name, double value) => Custom(name, _ => Task.FromResult(value));
}
