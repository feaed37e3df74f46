using Akka.Configuration;
using Akka.Dispatch;

namespace CretoAkka.AkkaInternals;

/// <summary>Runs actors on .NET's thread pool, behind the work that is already waiting there. Thread-safe.</summary>
/// <remarks>
/// Akka's default executor runs the newest actor first. A circuit would then send each message by itself, although the
/// work that adds further messages is next in line.
/// </remarks>
internal sealed class FifoExecutor(string id) : ExecutorService(id)
{
    /// <inheritdoc/>
    public override void Execute(IRunnable run) => ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);

    /// <inheritdoc/>
    public override void Shutdown()
    {
        // The pool belongs to the process.
    }

    /// <summary>The type that <c>reference.conf</c> names. Akka creates it.</summary>
    internal sealed class Factory(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        /// <inheritdoc/>
        public override ExecutorService Produce(string id) => new FifoExecutor(id);
    }
}
