using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;

namespace CretoAkka.Testing;

/// <summary>
/// Counts the running and scheduled actors of one system. If there are none, a test can advance its clock without first
/// asking each actor, which takes far longer. Thread-safe.
/// </summary>
internal sealed class RunningActors
{
    /// <summary>The settings that make both of Akka's usual dispatchers count their running actors.</summary>
    public const string Hocon = """
        akka.actor.default-dispatcher.executor = "CretoAkka.Testing.RunningActors+Configurator, CretoAkka.Testing"
        akka.actor.internal-dispatcher.executor = "CretoAkka.Testing.RunningActors+Configurator, CretoAkka.Testing"
        """;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);
    private static readonly ConditionalWeakTable<Settings, RunningActors> Systems = [];

    private readonly object _changed = new();
    private int _count;

    /// <summary>Returns the count of a system that has the settings of <see cref="Hocon"/>.</summary>
    public static RunningActors Of(Settings system) => Systems.GetOrCreateValue(system);

    /// <summary>Waits until no actor runs.</summary>
    /// <returns>False if an actor keeps running, which an actor of the test may do on purpose.</returns>
    public bool WaitForNone()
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

    /// <summary>Akka creates this class by its type name.</summary>
    internal sealed class Configurator(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        public override ExecutorService Produce(string id) => new Executor(id, Of(Prerequisites.Settings));
    }

    // An actor that sends a message schedules the receiver before its own run ends, so the count never drops to zero in
    // between.
    private sealed class Executor(string id, RunningActors running) : ExecutorService(id)
    {
        public override void Execute(IRunnable run)
        {
            running.Add(1);
            ThreadPool.UnsafeQueueUserWorkItem(Run, run, preferLocal: true);
        }

        public override void Shutdown()
        {
            // The threads belong to the process.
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
