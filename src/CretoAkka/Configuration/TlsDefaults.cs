using Akka.Configuration;
using Akka.Event;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration;

/// <summary>Keeps settings that are unsafe on DotNetty away from nodes that use TLS.</summary>
/// <remarks>
/// With two defaults of <c>reference.conf</c>, a node soon dials a hung peer again. If that peer is then killed, the
/// handshake fails, and DotNetty stops the healthy node. Other transports keep the longer times too, because their
/// peers may use DotNetty.
/// </remarks>
internal static class TlsDefaults
{
    /// <summary>The key that turns DotNetty's TLS on.</summary>
    public const string Switch = "akka.remote.dot-netty.tcp.enable-ssl";

    private const string AuthorityFile = "akka.remote.dot-netty.tcp.ssl.authority-file";

    private static readonly (string Key, string AkkaDefault)[] Unsafe =
    [
        ("akka.remote.transport-failure-detector.acceptable-heartbeat-pause", "120s"),
        ("akka.remote.dot-netty.tcp.connection-timeout", "15s"),
    ];

    /// <summary>Returns whether a configuration turns TLS on.</summary>
    public static bool IsOn(Config config) => IsOn(config.GetString(Switch, null));

    /// <summary>Removes the two defaults if TLS is on, so that Akka's own apply. Written values stay.</summary>
    public static ObjectNode Apply(ObjectNode root) => IsOn((root.Find(Switch.Split('.')) as TextNode)?.Text)
        ? Unsafe.Aggregate(root, static (rest, setting) => WithoutDefault(rest, setting.Key.Split('.')))
        : root;

    /// <summary>Warns if DotNetty's TLS was turned on where <see cref="Apply"/> could not see it.</summary>
    public static void Check(Config config, ILoggingAdapter log)
    {
        if (!IsOn(config) || !UsesDotNetty(config))
            return;
        var reference = CretoConfiguration.Reference.ToConfig();
        var remedies = Unsafe.Where(setting => config.GetString(setting.Key, null) == reference.GetString(setting.Key))
            .Select(setting => $"{setting.Key} = {setting.AkkaDefault}").ToList();
        if (remedies.Count > 0)
            log.Warning(
                "Akka's TLS is on, with timeouts that are meant for plain TCP. A peer that is killed while it hangs "
                + "can then stop this node. Set {Settings}",
                string.Join(" and ", remedies));
    }

    /// <summary>Refuses a file of authorities that the transport would ignore.</summary>
    public static void RequireSocketsForAuthorities(Config config)
    {
        if (config.HasPath(AuthorityFile) && UsesDotNetty(config))
            throw new CretoConfigurationException(ConfigurationProblem.OfValue(
                ConfigurationOrigin.Unknown, AuthorityFile, config.GetString(AuthorityFile, null) ?? "",
                "no such key on DotNetty, which would ignore the file and admit every authority of this machine. Add "
                + "the package CretoAkka.Sockets, and include \"sockets\""));
    }

    private static bool UsesDotNetty(Config config) =>
        config.GetString("akka.remote.dot-netty.tcp.transport-class", null) is not { } transport
        || transport.Contains("DotNetty", StringComparison.Ordinal);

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
