using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Configuration;

/// <summary>Warns a node with detours if Akka.Cluster would stop it during a cut.</summary>
/// <remarks>
/// The cluster's own heartbeats take no detour. Hiding the cut from them would stall gossip, singletons and sharding,
/// whose messages take none either.
/// </remarks>
internal static class DowningCheck
{
    private const string Provider = "akka.cluster.downing-provider-class";
    private const string AutoDown = "akka.cluster.auto-down-unreachable-after";

    public static void Run(Settings akka, SessionSettings session, ILoggingAdapter log)
    {
        if (session.Detours && akka.HasCluster && Remedy(akka) is { } remedy)
            log.Warning(
                "Detours are on, but Akka.Cluster still sees a cut link, and can down the nodes at both of its ends. "
                + "To keep them running, set {Setting}",
                remedy);
    }

    // Returns the setting that turns downing off, or null if it is off.
    private static string? Remedy(Settings akka)
    {
        if (akka.Config.GetString(Provider) is { Length: > 0 } provider)
            return provider.Contains("NoDowning", StringComparison.Ordinal) ? null : $"{Provider} = \"\"";
        return akka.Config.GetString(AutoDown) is null or "off" or "false" or "no" ? null : $"{AutoDown} = off";
    }
}
