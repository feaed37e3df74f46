using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// A supervisor strategy that tells the parent about every child that has stopped, even if the child's constructor
/// failed. A death watch would do the same, but costs memory for each child.
/// </summary>
/// <param name="decide">Decides what happens to a child after an exception.</param>
/// <param name="stopped">Returns the message that the parent gets about a stopped child.</param>
internal sealed class ReportingStrategy(Func<Exception, Directive> decide, Func<IActorRef, object> stopped)
    : OneForOneStrategy(decide)
{
    /// <inheritdoc/>
    public override void HandleChildTerminated(
        IActorContext actorContext, IActorRef child, IEnumerable<IInternalActorRef> children) =>
        actorContext.Self.Tell(stopped(child), ActorRefs.NoSender);
}
