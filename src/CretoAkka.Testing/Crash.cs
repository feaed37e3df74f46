using Akka.Actor;
using Akka.Dispatch;
using CretoAkka.AkkaInternals;
using CretoAkka.Wire;

namespace CretoAkka.Testing;

/// <summary>
/// Terminates an actor system without running the application's actors again. Akka's and the library's actors stop
/// normally, so that the system releases its resources.
/// </summary>
internal static class Crash
{
    /// <summary>Begins the termination. Stopping the guardian directly skips the coordinated shutdown.</summary>
    public static Task Terminate(ActorSystem system)
    {
        ((ExtendedActorSystem)system).Guardian.Stop();
        return system.WhenTerminated;
    }

    /// <summary>
    /// Call this method before running a mailbox of a crashed system. If the mailbox belongs to the application, its
    /// actor is abandoned, so that the actor's parent does not wait for it to stop.
    /// </summary>
    /// <returns>True if the mailbox must not run.</returns>
    public static bool TryAbandon(ActorSystem system, IRunnable mailbox)
    {
        var root = ((ExtendedActorSystem)system).Provider.RootGuardian;
        if (LiveActor.OwnerOf(mailbox, root) is not { } actor)
            return true; // Its parent has been abandoned.
        if (actor.Path.Elements is not ["user", var top, ..] || SupervisorName.Is(top))
            return false;
        LiveActor.Abandon(actor);
        return true;
    }
}
