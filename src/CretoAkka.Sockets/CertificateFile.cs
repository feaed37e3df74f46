using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;

namespace CretoAkka.Sockets;

/// <summary>Reads the node's certificate, with its key and its chain, from PEM files or a PKCS #12 file.</summary>
internal sealed class CertificateFile
{
    public const string PathKey = "certificate.path";

    // .NET's limits guard against the files of strangers. GnuTLS writes twice as many iterations as they allow.
    private static readonly Pkcs12LoaderLimits Limits = new(Pkcs12LoaderLimits.Defaults)
    {
        MacIterationLimit = null,
        IndividualKdfIterationLimit = null,
        TotalKdfIterationLimit = null,
    };

    private readonly string? _keyPath;
    private readonly string? _password;
    private readonly X509KeyStorageFlags _flags;

    /// <summary>Reads the settings from the section <c>ssl</c>.</summary>
    /// <exception cref="ConfigurationException">Another source is configured, or a flag is unknown.</exception>
    public CertificateFile(Config ssl)
    {
        if (OtherSource(ssl) is { } source)
            throw TransportSettings.NeedsDotNetty(
                source, $"Name a file in {TransportSettings.Section}.ssl.{PathKey}, pass a DotNettySslSetup");
        Path = ssl.GetString(PathKey, "");
        _keyPath = TransportSettings.Text(ssl, "certificate.key-path");
        _password = ssl.GetString("certificate.password");
        _flags = Flags(ssl);
    }

    public string Path { get; }

    /// <summary>Builds a certificate's chain, and allows downloads only if its issuer is missing.</summary>
    /// <remarks>.NET would also download the root, which peers do not need, and wait for a silent server.</remarks>
    public static SslStreamCertificateContext WithChain(X509Certificate2 own, X509Certificate2Collection issuers) =>
        SslStreamCertificateContext.Create(own, issuers, offline: issuers.Any(issuer => issuer.Subject == own.Issuer));

    public Snapshot<SslStreamCertificateContext> Read()
    {
        var file = File.ReadAllBytes(Path);
        var key = _keyPath is null ? file : File.ReadAllBytes(_keyPath);
        return new(
            [.. file, .. key],
            () => Pem.TextOf(file) is var text && (_keyPath is not null || Pem.IsIn(text))
                ? FromPem(text, Pem.TextOf(key))
                : FromPkcs12(file));
    }

    private SslStreamCertificateContext FromPkcs12(byte[] file)
    {
        var all = X509CertificateLoader.LoadPkcs12Collection(file, _password, _flags, Limits);
        var own = all.LastOrDefault(certificate => certificate.HasPrivateKey)
            ?? throw new CryptographicException("The file has no private key.");
        return WithChain(own, all);
    }

    private SslStreamCertificateContext FromPem(string certificates, string key)
    {
        var all = Pem.Certificates(certificates);
        using var own = key.Contains("ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
            ? X509Certificate2.CreateFromEncryptedPem(certificates, key, _password)
            : X509Certificate2.CreateFromPem(certificates, key);

        // TLS on Windows cannot use a key that exists only in memory, so it is imported once more.
        var imported = X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null, _flags);
        return SslStreamCertificateContext.Create(imported, all, offline: true);
    }

    // DotNetty prefers each of these to the file.
    private static string? OtherSource(Config ssl) =>
        TransportSettings.Text(ssl, "certificate.common-name") is not null ? "ssl.certificate.common-name"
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
