using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// A stable reference to an actor that may be replaced. Watching or stopping the reference applies to the current
/// actor.
/// </summary>
/// <param name="path">The path. It stays the same when the actor is replaced.</param>
/// <param name="first">Any actor of the same actor system. Only its provider is used.</param>
internal abstract class StandInRef(ActorPath path, IActorRef first)
    : DirectActorRef(path, ((IInternalActorRef)first).Provider)
{
    /// <summary>The current actor.</summary>
    protected abstract IActorRef Actor { get; }

    /// <summary>Gets each request to stop the actor, which then keeps running. Null if it may be stopped.</summary>
    protected virtual Action<object>? RefuseStop => null;

    /// <inheritdoc/>
    public sealed override void Stop()
    {
        if (RefuseStop is { } refuse)
            refuse(new Terminate());
        else
            ((IInternalActorRef)Actor).Stop();
    }

    /// <inheritdoc/>
    public override void SendSystemMessage(ISystemMessage message)
    {
        var actor = (IInternalActorRef)Actor;
        actor.SendSystemMessage(message switch
        {
            Watch watch => new Watch(actor, new Watcher(watch.Watcher, this)),
            Unwatch unwatch => new Unwatch(actor, new Watcher(unwatch.Watcher, this)),
            _ => message,
        });
        if (message is Watch begun)
            OnWatchChanged(begun.Watcher, isOn: true);
        else if (message is Unwatch ended)
            OnWatchChanged(ended.Watcher, isOn: false);
    }

    /// <summary>Gives a watcher <c>Terminated</c> for this reference, although the current actor runs on.</summary>
    public void EndWatch(IActorRef watcher)
    {
        var local = (IInternalActorRef)watcher;
        SendSystemMessage(new Unwatch(this, local));
        local.SendSystemMessage(new DeathWatchNotification(this, existenceConfirmed: true, addressTerminated: false));
    }

    /// <summary>Called when somebody begins or ceases to watch this reference.</summary>
    protected virtual void OnWatchChanged(IActorRef watcher, bool isOn)
    {
    }

    /// <summary>
    /// Tells the current actor a message. An <see cref="Identify"/> is answered with this reference instead, unless the
    /// actor has stopped.
    /// </summary>
    protected void TellActor(object message, IActorRef sender)
    {
        if (message is Identify identify)
            sender?.Tell(new ActorIdentity(identify.MessageId, LiveActor.HasStopped(Actor) ? null : this), this);
        else if (message is PoisonPill or Kill && RefuseStop is { } refuse)
            refuse(message);
        else
            Actor.Tell(message, sender);
    }

    // Watches the current actor on behalf of an actor that watches the stand-in, and reports the termination as that of
    // the stand-in. The path includes the stand-in's path and UID, so that the watches of one actor on different
    // stand-ins stay distinct.
    private sealed class Watcher(IInternalActorRef watcher, StandInRef watched) : DirectActorRef(
        (watcher.Path / Uri.EscapeDataString(watched.Path.ToSerializationFormat())).WithUid(watcher.Path.Uid),
        provider: null)
    {
        public override void SendSystemMessage(ISystemMessage message)
        {
            if (message is DeathWatchNotification ended)
                watcher.SendSystemMessage(
                    new DeathWatchNotification(watched, ended.ExistenceConfirmed, ended.AddressTerminated));
        }
    }
}
