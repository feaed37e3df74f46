using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>Creates child actors from any thread. The child exists when the call returns.</summary>
internal static class ActorCreation
{
    /// <summary>Creates a child.</summary>
    /// <param name="parent">An actor that this class created, or the guardian of <c>/user</c>.</param>
    /// <param name="props">The props of the child. Its constructor runs later, on its own dispatcher.</param>
    /// <param name="name">The name, which no other child may have.</param>
    /// <remarks>
    /// Adding a child from any thread is safe, because an actor cell updates its children by compare-and-swap. Akka's
    /// own <see cref="ActorSystem.ActorOf"/> relies on that too. However, an actor that
    /// <see cref="ActorSystem.ActorOf"/> has created cannot be the parent: such an actor starts asynchronously, and may
    /// have no cell yet.
    /// </remarks>
    public static IActorRef Create(IActorRef parent, Props props, string name) =>
        ((ActorCell)((ActorRefWithCell)parent).Underlying).ActorOf(props.AsLocal(), name);

    /// <summary>
    /// Marks an actor as one that is never deployed remotely, so that <c>serialize-creators</c> does not try to
    /// serialize its arguments. Unlike <see cref="Deploy.Local"/>, this keeps the dispatcher and the mailbox.
    /// </summary>
    public static Props AsLocal(this Props props) => props.WithDeploy(props.Deploy.WithScope(LocalScope.Instance));
}
