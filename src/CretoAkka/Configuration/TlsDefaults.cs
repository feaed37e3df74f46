using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport.DotNetty;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration;

/// <summary>Keeps settings that are unsafe on DotNetty away from nodes that use TLS.</summary>
/// <remarks>
/// With the connection timeout of <c>reference.conf</c>, a node soon dials a hung peer again. If that peer is then
/// killed, the handshake fails, and DotNetty stops the healthy node. Other transports keep the longer time too, because
/// their peers may use DotNetty.
/// </remarks>
internal static class TlsDefaults
{
    /// <summary>The key that turns TLS on.</summary>
    public const string Switch = $"{Tcp}.enable-ssl";

    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string AuthorityFile = $"{Tcp}.ssl.authority-file";
    private const string ConnectionTimeout = $"{Tcp}.connection-timeout";
    private const string TransportClass = $"{Tcp}.transport-class";

    /// <summary>Returns whether a configuration turns TLS on.</summary>
    public static bool IsOn(Config config) => IsOn(config.GetString(Switch, null));

    /// <summary>Removes our connection timeout if TLS is on, so that Akka's applies. A written value stays.</summary>
    public static ObjectNode Apply(ObjectNode root) => IsOn((root.Find(Switch.Split('.')) as TextNode)?.Text)
        ? WithoutDefault(root, ConnectionTimeout.Split('.'))
        : root;

    /// <summary>Warns if DotNetty's TLS was turned on where <see cref="Apply"/> could not see it.</summary>
    public static void Check(Config config, ILoggingAdapter log)
    {
        if (IsOn(config) && UsesDotNetty(config) && config.GetString(ConnectionTimeout) == DefaultOf(ConnectionTimeout))
            log.Warning(
                "Akka's TLS is on, with a timeout that is meant for plain TCP. A peer that is killed while it hangs "
                + "can then stop this node. Set {Key} = 15s",
                ConnectionTimeout);
    }

    /// <summary>Refuses mutual TLS on DotNetty that would admit every authority of this machine.</summary>
    public static void RequireOwnAuthority(ExtendedActorSystem system) => RequireOwnAuthority(
        system.Settings.Config,
        system.Provider.DefaultAddress.HasGlobalScope,
        system.Settings.Setup.Get<DotNettySslSetup>().GetOrElse(null!));

    /// <inheritdoc cref="RequireOwnAuthority(ExtendedActorSystem)"/>
    public static void RequireOwnAuthority(Config config, bool listens, DotNettySslSetup? setup)
    {
        if (UsesDotNetty(config) && (config.HasPath(AuthorityFile) || (listens && AdmitsAnyAuthority(config, setup))))
            throw new CretoConfigurationException(ConfigurationProblem.OfText(
                ConfigurationOrigin.Unknown,
                "mutual TLS on DotNetty admits a certificate from any public authority, and ignores "
                + $"{AuthorityFile}. Name your authority in that key, and set {TransportClass} = "
                + $"\"{DefaultOf(TransportClass)}\". To stay on DotNetty, "
                + "leave that key out, and pass a validator in a DotNettySslSetup",
                found: null));
    }

    private static bool AdmitsAnyAuthority(Config config, DotNettySslSetup? setup) => IsOn(config) && (setup is null
        ? config.GetBoolean($"{Tcp}.ssl.require-mutual-authentication", true)
            && !config.GetBoolean($"{Tcp}.ssl.suppress-validation")
        : setup is { RequireMutualAuthentication: true, SuppressValidation: false, CustomValidator: null });

    private static bool UsesDotNetty(Config config) =>
        config.GetString(TransportClass, null) is not { } transport
        || transport.Contains("DotNetty", StringComparison.Ordinal);

    private static string DefaultOf(string key) => CretoConfiguration.Reference.ToConfig().GetString(key);

    private static bool IsOn(string? value) => value is "on" or "true" or "yes";

    private static ObjectNode WithoutDefault(ObjectNode section, string[] path) => section with
    {
        Fields = section.Fields.GetValueOrDefault(path[0]) switch
        {
            ObjectNode inner when path.Length > 1 => section.Fields.SetItem(path[0], WithoutDefault(inner, path[1..])),
            TextNode value when CretoConfiguration.IsReference(value.Origin) => section.Fields.Remove(path[0]),
            _ => section.Fields,
        },
    };
}
