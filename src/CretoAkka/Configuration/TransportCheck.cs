using Akka.Configuration;
using CretoAkka.Sockets;

namespace CretoAkka.Configuration;

/// <summary>Runs the code with which a node starts its transport, to check a configuration without a node.</summary>
internal static class TransportCheck
{
    private const string Tcp = TransportSettings.Section;

    /// <summary>Returns the first reason for which the transport would not start, if there is one.</summary>
    public static IEnumerable<ConfigurationProblem> Problems(Config config)
    {
        if (NeedsSetup(config))
            config = CretoConfiguration.Reference.WithValue(TlsCheck.Switch, "off").ToOwnConfig()
                .WithFallback(config);
        try
        {
            TlsCheck.RequireOwnAuthority(config, listens: true, setup: null);
            if (config.GetString($"{Tcp}.transport-class", "").Split(',')[0] == typeof(SocketTransport).FullName)
                SocketTransport.Check(config);
            return [];
        }
        catch (CretoConfigurationException refusal)
        {
            return refusal.Problems;
        }
        catch (Exception refusal) when (refusal is not OutOfMemoryException)
        {
            return [Problem(refusal.Message.TrimEnd('.'))];
        }
    }

    /// <summary>Warns if TLS depends on a setup in code, which a check cannot see.</summary>
    public static IEnumerable<ConfigurationProblem> Warnings(Config config) => NeedsSetup(config)
        ? [Problem($"TLS is on without {Tcp}.ssl.certificate, so the node starts only with a DotNettySslSetup")]
        : [];

    private static bool NeedsSetup(Config config) =>
        TlsCheck.IsOn(config) && !config.HasPath($"{Tcp}.ssl.certificate");

    private static ConfigurationProblem Problem(string text) =>
        ConfigurationProblem.OfText(ConfigurationOrigin.Unknown, text, found: null);
}
