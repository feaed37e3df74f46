using System.Collections.Concurrent;
using System.Diagnostics;
using CretoAkka.Core.Queues;
using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Benchmarks.Links;

/// <summary>
/// Sends bulk data between two new nodes over the <see cref="DelayedLink"/>, and critical messages at the same time.
/// </summary>
internal sealed class BulkTransfer(int megabytes, bool usesCircuit, string hocon)
{
    private const int ChunkBytes = 100_000;

    private static readonly TimeSpan CriticalInterval = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentQueue<TimeSpan> _latencies = [];
    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _chunks = megabytes * 1_000_000 / ChunkBytes;
    private int _receivedChunks;

    /// <summary>
    /// Returns the duration of the transfer, and the sorted one-way latencies of the critical messages.
    /// </summary>
    public async Task<(TimeSpan Duration, TimeSpan[] Latencies)> RunAsync()
    {
        TimeSpan duration;
        await using (var nodes = await LinkedNodes.StartAsync(usesCircuit, hocon, Receive))
        {
            var clock = Stopwatch.StartNew();
            var critical = SendCriticalAsync(nodes);
            for (var i = 0; i < _chunks; i++)
                await nodes.SendAsync(new byte[ChunkBytes], MessageClass.Bulk);
            await _arrived.Task.WaitAsync(LinkedNodes.Limit);
            duration = clock.Elapsed;
            await critical;
        }
        return (duration, [.. _latencies.Order()]);
    }

    private async Task SendCriticalAsync(LinkedNodes nodes)
    {
        using var timer = new PeriodicTimer(CriticalInterval);
        while (await timer.WaitForNextTickAsync() && !_arrived.Task.IsCompleted)
            await nodes.SendAsync(Stopwatch.GetTimestamp(), MessageClass.Critical);
    }

    private void Receive(object message)
    {
        if (message is long sent)
            _latencies.Enqueue(Stopwatch.GetElapsedTime(sent));
        else if (++_receivedChunks == _chunks)
            _arrived.SetResult();
    }
}
