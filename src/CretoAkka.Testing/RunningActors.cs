using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Testing;

/// <summary>
/// Counts the running and scheduled actors of one system. A count of zero shows that all messages have been handled, so
/// a test can advance its clock. This is much faster than sending a message to each actor and awaiting the answers.
/// Thread-safe.
/// </summary>
internal sealed class RunningActors
{
    /// <summary>The settings that make Akka's default and internal dispatchers count their running actors.</summary>
    public const string Hocon = """
        akka.actor.default-dispatcher.executor = "CretoAkka.Testing.RunningActors+Configurator, CretoAkka.Testing"
        akka.actor.internal-dispatcher.executor = "CretoAkka.Testing.RunningActors+Configurator, CretoAkka.Testing"
        """;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);
    private static readonly ConditionalWeakTable<Settings, RunningActors> Systems = [];

    private readonly object _changed = new();
    private int _count;

    /// <summary>
    /// Returns the counter of an actor system. The system must have the settings in <see cref="Hocon"/>.
    /// </summary>
    public static RunningActors Of(Settings system) => Systems.GetOrCreateValue(system);

    /// <summary>Waits until no actor runs.</summary>
    /// <returns>
    /// False if an actor is still running after two seconds. A test's own actor may run that long on purpose.
    /// </returns>
    /// <remarks>
    /// A thread outside the dispatchers, such as the one that reports the end of an Ask, marks a mailbox as scheduled
    /// before the run is counted. Until that thread goes on, only the waiting messages show that the actor has work.
    /// </remarks>
    public bool WaitForNone(params IActorRef[] actors) =>
        WaitForRuns() && SpinWait.SpinUntil(() => !actors.Any(LiveActor.HasMessages), IdleTimeout) && WaitForRuns();

    private bool WaitForRuns()
    {
        lock (_changed)
            return _count == 0 || Monitor.Wait(_changed, IdleTimeout);
    }

    private void Add(int change)
    {
        lock (_changed)
        {
            _count += change;
            if (_count == 0)
                Monitor.PulseAll(_changed);
        }
    }

    /// <summary>
    /// Configures the counting executor. Akka creates this class from the type name in <see cref="Hocon"/>.
    /// </summary>
    internal sealed class Configurator(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        public override ExecutorService Produce(string id) => new Executor(id, Of(Prerequisites.Settings));
    }

    // Counts each mailbox run from scheduling to completion. An actor that sends a message schedules the receiver
    // before its own run ends, so the count never drops to zero in between.
    private sealed class Executor(string id, RunningActors running) : ExecutorService(id)
    {
        public override void Execute(IRunnable run)
        {
            running.Add(1);
            ThreadPool.UnsafeQueueUserWorkItem(Run, run, preferLocal: true);
        }

        public override void Shutdown()
        {
            // There is nothing to shut down: the threads belong to the .NET thread pool.
        }

        private void Run(IRunnable mailbox)
        {
            try
            {
                mailbox.Run();
            }
            finally
            {
                running.Add(-1);
            }
        }
    }
}
