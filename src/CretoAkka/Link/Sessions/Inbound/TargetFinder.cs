using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Finds the local actors that a peer sends messages to. Used by the actor of one circuit only.</summary>
/// <param name="system">The actor system of this node.</param>
/// <param name="onDeployed">Gets each path at which the actor is deployed to another node, and so is not found.</param>
internal sealed class TargetFinder(ExtendedActorSystem system, Action<string>? onDeployed = null)
{
    private string? _path;

    /// <summary>The result of the latest lookup. Null if there was no lookup, or if it found no actor.</summary>
    public IActorRef? Last { get; private set; }

    /// <summary>Forgets the latest lookup.</summary>
    public void Forget() => Last = null;

    /// <summary>
    /// Returns the application's actor at a path, or null if there is none. The library's own actors are never
    /// returned, so peers cannot send to them.
    /// </summary>
    public IActorRef? Find(string path)
    {
        if (path == _path && Last is not null && !LiveActor.HasStopped(Last))
            return Last;
        Last = Resolve(path);
        _path = path;
        return Last;
    }

    /// <summary>Like <see cref="Find"/>, but does not change <see cref="Last"/>.</summary>
    public IActorRef? Resolve(string path)
    {
        if (!UserPaths.IsValid(path))
            return null;
        var full = path.Split('/').Skip(1).Aggregate<string, ActorPath>(
            new RootActorPath(system.Provider.DefaultAddress), static (parent, name) => parent / name);
        var found = system.Provider.ResolveActorRef(full);
        if (LiveActor.IsRemote(found))
            onDeployed?.Invoke(path);
        return found is EmptyLocalActorRef || found.IsNobody() || !UserPaths.Contain(found) ? null : found;
    }
}
