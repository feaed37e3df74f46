using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Configuration;
using Akka.Dispatch;

namespace CretoAkka.AkkaInternals;

/// <summary>Runs health checks. Starts a thread whenever all are busy, up to a limit. Thread-safe.</summary>
/// <remarks>
/// Akka's fork-join executor wakes only one thread per processor for a burst of work. If those threads block, the rest
/// of the burst waits although other threads are idle.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Threads that block may still use the queue after the shutdown.")]
internal sealed class CheckExecutor(string id, int maxThreads) : ExecutorService(id)
{
    private readonly Lock _lock = new();
    private readonly BlockingCollection<IRunnable> _queue = [];
    private int _unfinished;
    private int _threads;

    /// <inheritdoc/>
    public override void Execute(IRunnable run)
    {
        lock (_lock)
        {
            if (_queue.IsAddingCompleted)
                throw new RejectedExecutionException($"{Id} has been shut down.");
            if (Interlocked.Increment(ref _unfinished) > _threads && _threads < maxThreads)
            {
                new Thread(Work) { IsBackground = true, Name = "creto-check" }.UnsafeStart();
                _threads++;
            }
            _queue.Add(run);
        }
    }

    /// <inheritdoc/>
    public override void Shutdown()
    {
        lock (_lock)
            _queue.CompleteAdding();
    }

    private void Work()
    {
        foreach (var run in _queue.GetConsumingEnumerable())
        {
            run.Run();
            Interlocked.Decrement(ref _unfinished);
        }
    }

    /// <summary>The type that <c>reference.conf</c> names. Akka creates it.</summary>
    internal sealed class Factory(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        /// <inheritdoc/>
        public override ExecutorService Produce(string id) =>
            new CheckExecutor(id, Math.Max(1, Config.GetInt("max-threads")));
    }
}
