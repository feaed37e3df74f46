using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets;

/// <summary>Loads the node's certificate, with its key and intermediate certificates, from a PKCS #12 file.</summary>
internal static class CertificateFile
{
    private const string PathKey = "certificate.path";

    /// <summary>Loads the file that the section <c>ssl</c> names.</summary>
    /// <exception cref="ConfigurationException">The file is unusable, or another source is configured.</exception>
    public static SslStreamCertificateContext Load(Config ssl, ActorSystemSetup setup)
    {
        if (OtherSource(ssl, setup) is { } source)
            throw new ConfigurationException(
                $"CretoAkka.Sockets does not support {source}. Name one PKCS #12 file in "
                + $"{TransportSettings.Section}.ssl.{PathKey} instead, or use the DotNetty transport.");
        var path = ssl.GetString(PathKey, "");
        try
        {
            var all = X509CertificateLoader.LoadPkcs12CollectionFromFile(
                path, ssl.GetString("certificate.password"), Flags(ssl));
            var own = all.LastOrDefault(certificate => certificate.HasPrivateKey)
                ?? throw new CryptographicException("The file has no private key.");
            return SslStreamCertificateContext.Create(own, all);
        }
        catch (Exception e) when (e is not ConfigurationException)
        {
            var reason = e.GetBaseException().Message.TrimEnd('.');
            throw TransportSettings.Invalid($"ssl.{PathKey}", path, $"a PKCS #12 file with a private key. {reason}", e);
        }
    }

    // DotNetty prefers each of these to the file, and a setup can add checks. Ignoring them could admit more peers.
    private static string? OtherSource(Config ssl, ActorSystemSetup setup) =>
        setup.Get<DotNettySslSetup>().HasValue ? "a DotNettySslSetup"
        : TransportSettings.Text(ssl, "certificate.common-name") is not null ? "ssl.certificate.common-name"
        : UsesThumbprint(ssl) ? "ssl.certificate.use-thumbprint-over-file"
        : Directory.Exists(ssl.GetString(PathKey)) ? "a folder of certificates"
        : null;

    // Akka also reads the misspelt key.
    private static bool UsesThumbprint(Config ssl) =>
        ssl.GetBoolean("certificate.use-thumbprint-over-file") || ssl.GetBoolean("certificate.use-thumprint-over-file");

    private static X509KeyStorageFlags Flags(Config ssl) => ssl.GetStringList("certificate.flags", [])
        .Aggregate(X509KeyStorageFlags.DefaultKeySet, (flags, name) => flags | Flag(name));

    private static X509KeyStorageFlags Flag(string name) =>
        Enum.TryParse(name.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out X509KeyStorageFlags flag)
            ? flag
            : throw TransportSettings.Invalid("ssl.certificate.flags", name, "a flag such as machine-key-set");
}
