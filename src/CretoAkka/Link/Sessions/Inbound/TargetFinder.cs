using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Wire;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Finds the local actors that a peer sends messages to. Used by the actor of one circuit only.</summary>
/// <param name="system">The actor system of this node.</param>
/// <param name="onDeployed">Gets each path at which the actor is deployed to another node, and so is not found.</param>
internal sealed class TargetFinder(ExtendedActorSystem system, Action<string>? onDeployed = null)
{
    private const int MaxPathLength = 2048;
    private const string Users = "user";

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

    /// <summary>Returns whether a path can name an actor of the application.</summary>
    // The path comes from the network, so each element is checked here. Akka's own resolution would go up at "..", skip
    // empty elements and interpret a number after "#".
    public static bool IsValid(string path) => path.Length <= MaxPathLength
        && path.Split('/') is ["", Users, var first, ..] elements
        && !SupervisorName.Is(first)
        && elements.Skip(1).All(IsName);

    /// <summary>Returns whether a path is valid, and was not meant as a selection with wildcards.</summary>
    public static bool NamesOneActor(string path) => IsValid(path) && !path.Contains('*', StringComparison.Ordinal);

    /// <summary>Like <see cref="Find"/>, but does not change <see cref="Last"/>.</summary>
    public IActorRef? Resolve(string path)
    {
        if (!IsValid(path))
            return null;
        var full = path.Split('/').Skip(1).Aggregate<string, ActorPath>(
            new RootActorPath(system.Provider.DefaultAddress), static (parent, name) => parent / name);
        var found = system.Provider.ResolveActorRef(full);
        if (LiveActor.IsRemote(found))
            onDeployed?.Invoke(path);
        return found is EmptyLocalActorRef || found.IsNobody() || !IsUsers(found) ? null : found;
    }

    private static bool IsName(string element) =>
        element is not ("." or "..") && ActorPath.IsValidPathElement(element.TrimStart('$'));

    private static bool IsUsers(IActorRef found) =>
        found.Path.Elements is [Users, var first, ..] && !SupervisorName.Is(first);
}
