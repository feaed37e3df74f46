using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>Creates the actors of health checks. A check may block, so they get threads of their own.</summary>
/// <remarks>They have a common parent, so that a deployment of the circuits does not apply to them.</remarks>
internal sealed class CheckActors(IActorRef supervisor)
{
    private const string Dispatcher = "akka.actor.creto-check-dispatcher";

    private readonly Lazy<IActorRef> _parent = new(() => ActorCreation.Create(
        supervisor, Props.Empty.WithSupervisorStrategy(new OneForOneStrategy(_ => Directive.Resume)), "checks"));

    private long _count;

    /// <summary>Creates an actor. Returns null if the node is stopping.</summary>
    public IActorRef? TryCreate(Props props)
    {
        try
        {
            // Another scheduler belongs to a test, which may control only the default dispatcher.
            var isReal = ((ActorRefWithCell)_parent.Value).Underlying.System.Scheduler is HashedWheelTimerScheduler;
            return ActorCreation.Create(
                _parent.Value,
                isReal ? props.WithDispatcher(Dispatcher) : props,
                FormattableString.Invariant($"check-{Interlocked.Increment(ref _count)}"));
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
