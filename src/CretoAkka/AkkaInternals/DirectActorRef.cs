using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// An actor reference without an actor or a mailbox. A subclass handles each message in <c>TellInternal</c>, on the
/// sending thread.
/// </summary>
/// <param name="path">The path. Akka treats references with the same path as equal.</param>
/// <param name="provider">
/// The provider of the actor system, or null if the reference belongs to no actor system.
/// </param>
internal abstract class DirectActorRef(ActorPath path, IActorRefProvider? provider) : MinimalActorRef
{
    /// <summary>Creates a reference that has the same path and provider as an existing actor.</summary>
    protected DirectActorRef(IActorRef actor)
        : this(actor.Path, (actor as IInternalActorRef)?.Provider)
    {
    }

    /// <inheritdoc/>
    public sealed override ActorPath Path => path;

    /// <inheritdoc/>
    public override IActorRefProvider Provider =>
        provider ?? throw new NotSupportedException("It belongs to no actor system.");
}
