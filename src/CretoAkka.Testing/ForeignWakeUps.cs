using System.Collections.Immutable;
using Akka.Actor;
using Akka.Dispatch;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Testing;

/// <summary>
/// Records the application's actors that another thread wakes while virtual time passes. The clock does not wait for
/// that thread, so such an actor runs at a time that no seed decides. Thread-safe.
/// </summary>
internal sealed class ForeignWakeUps
{
    private ImmutableSortedSet<string> _paths = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private volatile Thread? _passing;

    public IReadOnlyList<string> Paths => Volatile.Read(ref _paths);

    /// <summary>Runs an action that lets time pass on this thread.</summary>
    public void WatchDuring(Action pass)
    {
        var outer = _passing;
        _passing = Thread.CurrentThread;
        try
        {
            pass();
        }
        finally
        {
            _passing = outer;
        }
    }

    /// <summary>Call this method on the thread that has given a mailbox work.</summary>
    public void OnWoken(ActorSystem? system, IRunnable mailbox)
    {
        if (_passing is { } thread && thread != Thread.CurrentThread && system is ExtendedActorSystem started
            && LiveActor.OwnerOf(mailbox, started.Guardian) is { Path: { Elements: [_, var top, ..] } path }
            && !SupervisorName.Is(top))
            ImmutableInterlocked.Update(ref _paths, paths => paths.Add(path.ToString()));
    }
}
