using Akka.Actor;

namespace CretoAkka;

/// <summary>
/// The actor names of supervisors: <c>creto</c> for the unnamed instance, and <c>creto.bulk</c> for an instance named
/// <c>bulk</c>. Nodes address each other by these names.
/// </summary>
internal static class SupervisorName
{
    private const string Unnamed = "creto";
    private const string Prefix = $"{Unnamed}.";

    /// <summary>Returns the name of an instance's supervisor. An empty name means the unnamed instance.</summary>
    public static string Of(string instance) => instance.Length == 0 ? Unnamed : Prefix + instance;

    /// <summary>Returns the instance of a supervisor's name. Empty for any other name.</summary>
    public static string InstanceOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..] : "";

    /// <summary>Returns the path at which a node receives the session messages for one supervisor.</summary>
    public static ActorPath EntryPoint(Address node, string name) => new RootActorPath(node) / "temp" / name;

    /// <summary>Returns whether an actor with this name below <c>/user</c> is the supervisor of an instance.</summary>
    public static bool Is(string name) => name == Unnamed || name.StartsWith(Prefix, StringComparison.Ordinal);
}
