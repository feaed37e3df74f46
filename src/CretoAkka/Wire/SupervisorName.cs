using Akka.Actor;

namespace CretoAkka.Wire;

/// <summary>
/// The names of supervisors: <c>creto</c>, or <c>creto.bulk</c> for the instance <c>bulk</c>. Nodes find each other by
/// them.
/// </summary>
internal static class SupervisorName
{
    private const string Alone = "creto";
    private const string Prefix = $"{Alone}.";

    /// <summary>Returns the name of an instance's supervisor; for the circuits without a name, <c>creto</c>.</summary>
    public static string Of(string instance) => instance.Length == 0 ? Alone : Prefix + instance;

    /// <summary>Returns the path at which a node receives the session messages for one supervisor.</summary>
    public static ActorPath EntryPoint(Address node, string name) => new RootActorPath(node) / "temp" / name;

    /// <summary>Returns whether an actor with this name below <c>/user</c> is the supervisor of an instance.</summary>
    public static bool Is(string name) => name == Alone || name.StartsWith(Prefix, StringComparison.Ordinal);
}
