using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets;

/// <summary>How peers are checked. Immutable.</summary>
/// <remarks>
/// As on DotNetty, a setup overrides Akka's keys under <c>ssl</c>. But either can ask for the check of the host name,
/// because a setup that does not mention that check would otherwise undo the profile <c>tls</c>.
/// </remarks>
internal sealed class TlsSettings
{
    public const string AuthorityKey = "ssl.authority-file";

    /// <summary>Reads the settings.</summary>
    /// <exception cref="ConfigurationException">Peers could get past the file of authorities.</exception>
    public TlsSettings(Config ssl, string? authorityFile, DotNettySslSetup? setup)
    {
        (Section, AuthorityFile, Setup) = (ssl, authorityFile, setup);
        IsMutual = setup?.RequireMutualAuthentication ?? ssl.GetBoolean("require-mutual-authentication", true);
        var validates = !(setup?.SuppressValidation ?? ssl.GetBoolean("suppress-validation"));
        if (authorityFile is not null && !(IsMutual && validates))
            throw new ConfigurationException(
                $"{TransportSettings.Section}.{AuthorityKey} would keep nobody out. Set suppress-validation = off and "
                + $"require-mutual-authentication = on{(setup is null ? "" : " in the DotNettySslSetup")}.");

        // A validator replaces Akka's own checks, but not the file.
        ChecksChain = authorityFile is not null || validates && Validator is null;
        ChecksHost = Validator is null
            && (setup is { ValidateCertificateHostname: true } || ssl.GetBoolean("validate-certificate-hostname"));
    }

    public Config Section { get; }

    public DotNettySslSetup? Setup { get; }

    /// <summary>The file of the only authorities that count, or null for those of the machine.</summary>
    public string? AuthorityFile { get; }

    public bool IsMutual { get; }

    public bool ChecksChain { get; }

    public bool ChecksHost { get; }

    public CertificateValidationCallback? Validator => Setup?.CustomValidator;
}
