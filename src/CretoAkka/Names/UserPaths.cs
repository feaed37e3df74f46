using Akka.Actor;

namespace CretoAkka;

/// <summary>Checks the paths, without an address, that name actors of the application.</summary>
internal static class UserPaths
{
    private const int MaxLength = 2048;
    private const string Users = "user";

    /// <summary>Returns whether a path can name an actor of the application.</summary>
    // The path comes from the network, so each element is checked here. Akka's own resolution would go up at "..", skip
    // empty elements and interpret a number after "#".
    public static bool IsValid(string path) => path.Length <= MaxLength
        && path.Split('/') is ["", Users, var first, ..] elements
        && !SupervisorName.Is(first)
        && elements.Skip(1).All(IsName);

    /// <summary>Returns whether a path is valid, and was not meant as a selection with wildcards.</summary>
    public static bool NamesOneActor(string path) => IsValid(path) && !path.Contains('*', StringComparison.Ordinal);

    /// <summary>Returns whether an actor belongs to the application, and not to Akka or to this library.</summary>
    public static bool Contain(IActorRef actor) =>
        actor.Path.Elements is [Users, var first, ..] && !SupervisorName.Is(first);

    private static bool IsName(string element) =>
        element is not ("." or "..") && ActorPath.IsValidPathElement(element.TrimStart('$'));
}
