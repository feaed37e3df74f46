using System.Diagnostics;

namespace CretoAkka.Benchmarks.Throughput;

/// <summary>The results of four replicas in one process.</summary>
/// <param name="Took">The duration of the run.</param>
/// <param name="Processor">The CPU time of this process.</param>
/// <param name="Operations">The number of completed operations.</param>
/// <param name="Batches">The number of executed batches.</param>
/// <param name="Messages">The number of messages between replicas.</param>
/// <param name="Created">The number of signatures created.</param>
/// <param name="Verified">The number of signatures verified.</param>
internal sealed record InProcessResult(
    TimeSpan Took, TimeSpan Processor, long Operations, long Batches, long Messages, long Created, long Verified)
{
    private const int WarmUp = 20_000;

    /// <summary>Operations per second.</summary>
    public double Throughput => Operations / Took.TotalSeconds;

    /// <summary>Returns the CPU time spent on signatures.</summary>
    public TimeSpan Signing((TimeSpan Sign, TimeSpan Verify) cost) => (cost.Sign * Created) + (cost.Verify * Verified);

    /// <summary>Returns the operations per second if all cores only created and verified these signatures.</summary>
    public double Ceiling((TimeSpan Sign, TimeSpan Verify) cost) =>
        Operations / Signing(cost).TotalSeconds * Environment.ProcessorCount;

    /// <summary>Runs four replicas, and measures them after a warm-up.</summary>
    public static async Task<InProcessResult> Of(int clients, int operations)
    {
        await using var group = new LocalGroup(clients);
        group.Begin();
        await group.MoreAsync(WarmUp);
        var before = await Now(group);
        await group.MoreAsync(operations);
        var after = await Now(group);
        return new(
            after.Took - before.Took, after.Processor - before.Processor, after.Operations - before.Operations,
            after.Batches - before.Batches, after.Messages - before.Messages, after.Created - before.Created,
            after.Verified - before.Verified);
    }

    private static async Task<InProcessResult> Now(LocalGroup group)
    {
        var batches = await group.ExecutedAsync();
        var (created, verified) = group.Keys.Count;
        return new(
            Stopwatch.GetElapsedTime(0), Environment.CpuUsage.TotalTime, group.Completed, batches, group.Sent, created,
            verified);
    }
}
