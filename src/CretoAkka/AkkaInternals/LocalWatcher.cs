using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace CretoAkka.AkkaInternals;

/// <summary>Watches actors and <c>Ask</c>s of this process, without being an actor. Thread-safe.</summary>
/// <param name="path">
/// The actor path of this watcher. It must be unique, because Akka tells watchers apart by their paths.
/// </param>
/// <param name="onEnded">Called on any thread with an actor that has stopped, or an <c>Ask</c> that has ended.</param>
internal sealed class LocalWatcher(ActorPath path, Action<IActorRef> onEnded) : DirectActorRef(path, provider: null)
{
    /// <summary>Starts watching an actor, unless it is remote or is a <see cref="DirectActorRef"/>.</summary>
    /// <returns>Whether the actor is watched now.</returns>
    public bool TryWatch(IActorRef actor)
    {
        if (actor is DirectActorRef || actor is not IInternalActorRef { IsLocal: true } local)
            return false;
        Watch(local);
        return true;
    }

    /// <summary>Starts watching a reference of this process.</summary>
    public void Watch(IInternalActorRef actor) => actor.SendSystemMessage(new Watch(actor, this));

    /// <summary>Returns whether an <c>Ask</c> has ended. If so, it answers a watch on the calling thread.</summary>
    public static bool HasEnded(IActorRef ask)
    {
        var hasEnded = false;
        new LocalWatcher(ask.Path / "check", _ => hasEnded = true).TryWatch(ask);
        return hasEnded;
    }

    /// <summary>Ends the watch of an actor.</summary>
    public void Unwatch(IActorRef actor) =>
        ((IInternalActorRef)actor).SendSystemMessage(new Unwatch((IInternalActorRef)actor, this));

    /// <inheritdoc/>
    public override void SendSystemMessage(ISystemMessage message)
    {
        if (message is DeathWatchNotification notification)
            onEnded(notification.Actor);
    }
}
