using Akka.Actor;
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
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);

    private readonly object _changed = new();
    private int _count;

    /// <summary>Runs a mailbox on the thread pool, and counts it until the run ends.</summary>
    /// <remarks>
    /// An actor that sends a message schedules the receiver before its own run ends, so the count never drops to zero
    /// in between.
    /// </remarks>
    public void Execute(IRunnable mailbox)
    {
        Add(1);
        ThreadPool.UnsafeQueueUserWorkItem(Run, mailbox, preferLocal: true);
    }

    /// <summary>Waits until no actor runs.</summary>
    /// <returns>
    /// False if an actor is still running after two seconds. A test's own actor may run that long on purpose.
    /// </returns>
    /// <remarks>
    /// A thread outside the dispatchers, such as one that pipes the result of a task, marks a mailbox as scheduled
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

    private void Run(IRunnable mailbox)
    {
        try
        {
            mailbox.Run();
        }
        finally
        {
            Add(-1);
        }
    }
}
