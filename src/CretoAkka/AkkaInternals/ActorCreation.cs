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
    /// This is safe because an actor cell updates its children by compare-and-swap. Akka relies on that too:
    /// <see cref="ActorSystem.ActorOf"/> adds children to the guardian from any thread. The parent must not come from
    /// <see cref="ActorSystem.ActorOf"/>, though: such an actor starts asynchronously, and may have no cell yet.
    /// </remarks>
    public static IActorRef Create(IActorRef parent, Props props, string name) =>
        ((ActorCell)((ActorRefWithCell)parent).Underlying).ActorOf(props, name);
}
