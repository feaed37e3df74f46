using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Channels.Shutdown;

/// <summary>Stops the application's actors, and then tells its parent <see cref="ShutdownFlush.Done"/>.</summary>
internal sealed class ApplicationStop : ReceiveActor
{
    private int _running;

    public static Props Props() => Akka.Actor.Props.Create(() => new ApplicationStop());

    /// <summary>For <see cref="Props"/> only.</summary>
    public ApplicationStop()
    {
        var system = (ExtendedActorSystem)Context.System;
        // Akka does the same before it stops these actors.
        if (!system.Settings.LogDeadLettersDuringShutdown
            && LiveActor.ChildrenOf(system.SystemGuardian).FirstOrDefault(IsDeadLetterListener) is { } listener)
            system.EventStream.Unsubscribe(listener);
        var actors = LiveActor.ChildrenOf(system.Guardian).Where(one => !SupervisorName.Is(one.Path.Name)).ToList();
        actors.ForEach(actor => system.Stop(Context.Watch(actor)));
        Receive<Terminated>(_ => Await(_running - 1));
        Await(actors.Count);
    }

    private static bool IsDeadLetterListener(IActorRef actor) => actor.Path.Name == "deadLetterListener";

    private void Await(int running)
    {
        _running = running;
        if (running > 0)
            return;
        Context.Parent.Tell(new ShutdownFlush.Done());
        Context.Stop(Self);
    }
}
