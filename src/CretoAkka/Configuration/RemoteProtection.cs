using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;

namespace CretoAkka.Configuration;

/// <summary>The settings of Akka.Remote that a node with signing keys needs: untrusted mode and the filter.</summary>
/// <remarks>
/// Without them, another node can tell this node's supervisor to send a message, which then arrives in this node's
/// proven name. Akka reads them when the actor system starts, so they cannot be added later.
/// </remarks>
internal static class RemoteProtection
{
    /// <summary>The key that lets a node with signing keys run without the protection.</summary>
    /// <remarks>It is not below <c>creto</c>, because a host must know it before it reads that section.</remarks>
    public const string Switch = "akka.remote.keys-protect-remoting";

    public const string TrustedPaths = "akka.remote.trusted-selection-paths";

    private const string UntrustedMode = "akka.remote.untrusted-mode";
    private const string Filter = "CretoAkka.Sessions.RemoteFilter,CretoAkka";
    private const string Adapter = "creto-keys";

    // Akka.Cluster forms no cluster without these.
    private static readonly string[] ClusterPaths =
        ["/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver"];

    /// <summary>Returns the settings to put above a configuration. They keep what its own lists contain.</summary>
    public static Config Above(Config config)
    {
        if (!config.GetBoolean(Switch, true))
            return Config.Empty;
        var lines = Lines(config, Adapter, needsUntrustedMode: !config.HasPath(UntrustedMode));
        return CretoConfiguration.Reference.WithText(string.Join('\n', lines), "signing keys").ToOwnConfig();
    }

    /// <summary>Checks the actor system of a node that has signing keys.</summary>
    /// <exception cref="CretoConfigurationException">It has remoting, but not the protection.</exception>
    public static void Require(ExtendedActorSystem system)
    {
        var config = system.Settings.Config;
        if (system.Provider.DefaultAddress.HasLocalScope)
            return;
        if (!config.GetBoolean(Switch, true))
        {
            if (config.HasPath($"akka.remote.adapters.{Adapter}"))
                throw Refusal($"{Switch} = off came too late. Add it before you call WithCircuitBreakers");
        }
        else if (!config.GetBoolean(UntrustedMode) || Unfiltered(config).Any())
            throw Refusal(
                "this node has signing keys, but other nodes could send messages in its name. Start it with CreateNode,"
                + " or in a host call WithCircuitBreakers after AddSetup and AddHocon, and do not turn untrusted-mode"
                + " off. Or add these lines:\n"
                + string.Concat(Lines(config, "creto", needsUntrustedMode: true).Select(line => $"  {line}\n"))
                + $"To accept the risk instead, set {Switch} = off");
    }

    /// <summary>Returns whether a transport has an adapter other than the filter.</summary>
    public static bool HasOtherAdapters(Config config) =>
        AdapterLists(config).SelectMany(key => config.GetStringList(key, [])).Any(name => !IsFilter(config, name));

    private static IEnumerable<string> Lines(Config config, string adapter, bool needsUntrustedMode)
    {
        if (needsUntrustedMode)
            yield return $"{UntrustedMode} = on";
        yield return List(TrustedPaths, config.GetStringList(TrustedPaths, []).Union(ClusterPaths));
        if (Unfiltered(config).Any())
            yield return $"akka.remote.adapters.{adapter} = \"{Filter}\"";
        // The first adapter is the outermost, so the filter sees the bytes that Akka.Remote will read.
        foreach (var key in Unfiltered(config))
            yield return List(key, config.GetStringList(key, []).Prepend(adapter));
    }

    // The keys of the transports' lists of adapters that lack the filter.
    private static IEnumerable<string> Unfiltered(Config config) =>
        AdapterLists(config).Where(key => !config.GetStringList(key, []).Any(name => IsFilter(config, name)));

    private static IEnumerable<string> AdapterLists(Config config) =>
        from transport in config.GetStringList("akka.remote.enabled-transports", ["akka.remote.dot-netty.tcp"])
        select $"{transport}.applied-adapters";

    private static bool IsFilter(Config config, string adapter) =>
        config.GetString($"akka.remote.adapters.{adapter}", "").Split(',')[0] == Filter.Split(',')[0];

    private static string List(string key, IEnumerable<string> items) =>
        $"{key} = [{string.Join(", ", items.Select(Quote))}]";

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    private static CretoConfigurationException Refusal(string text) =>
        new(ConfigurationProblem.OfText(ConfigurationOrigin.Unknown, text, found: null));
}

/// <summary>A setup that can give a node signing keys.</summary>
internal interface IKeySetup
{
    bool HasKeys { get; }
}
