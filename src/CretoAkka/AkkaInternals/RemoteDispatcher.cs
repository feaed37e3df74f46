using Akka.Actor;
using Akka.Remote;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// Runs the library's actors on the dispatcher of Akka.Remote, so that actors which block the default dispatcher do not
/// cut the node off. A dispatcher in <c>akka.actor.deployment</c> takes precedence.
/// </summary>
internal static class RemoteDispatcher
{
    /// <summary>Returns the props for a child of a local actor.</summary>
    /// <remarks>Another scheduler belongs to a test, which may control only the default dispatcher.</remarks>
    public static Props BesideRemoting(this Props props, IActorRef parent) =>
        ((ActorRefWithCell)parent).Underlying.System is ExtendedActorSystem
        {
            Provider: IRemoteActorRefProvider remote, Scheduler: HashedWheelTimerScheduler,
        }
            ? remote.RemoteSettings.ConfigureDispatcher(props)
            : props;
}
