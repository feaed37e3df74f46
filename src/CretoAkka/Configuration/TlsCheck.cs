using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Configuration;

/// <summary>Checks that a node with mutual TLS admits only the authorities of its group.</summary>
internal static class TlsCheck
{
    /// <summary>The key that turns TLS on.</summary>
    public const string Switch = $"{Tcp}.enable-ssl";

    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string AuthorityFile = $"{Tcp}.ssl.authority-file";
    private const string TransportClass = $"{Tcp}.transport-class";

    /// <summary>Returns whether a configuration turns TLS on.</summary>
    public static bool IsOn(Config config) => config.GetString(Switch, null) is "on" or "true" or "yes";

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
}
