using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor.Setup;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>Issues chains of certificates, including those that a real authority would refuse to sign.</summary>
public abstract class ChainTest : PemTest
{
    protected const string OutOfDate = "has expired or is not valid yet";
    protected const string Untrusted = "is not from a trusted authority";
    protected const string WrongUsage = "is not valid for both";

    protected ChainTest(Certificates certificates)
        : base(certificates)
    {
        Company = Issue("company", null, [IsAuthority]);
        Group = Issue("group", Company, [IsAuthority]);
    }

    protected static X509Extension IsAuthority => X509BasicConstraintsExtension.CreateForCertificateAuthority();

    protected static X509Extension ForServers => Usage("1.3.6.1.5.5.7.3.1");

    protected static X509Extension ForEmail => Usage("1.3.6.1.5.5.7.3.4");

    /// <summary>A root authority.</summary>
    protected X509Certificate2 Company { get; }

    /// <summary>An intermediate authority below <see cref="Company"/>.</summary>
    protected X509Certificate2 Group { get; }

    /// <summary>Issues a certificate with its key. It is self-signed without an issuer. Days count from now.</summary>
    protected static X509Certificate2 Issue(
        string name, X509Certificate2? issuer, X509Extension[]? extensions = null, int firstDay = -9, int lastDay = 9,
        X509Certificate2? keyOf = null)
    {
        using var key = keyOf?.GetECDsaPrivateKey() ?? ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = issuer?.GetECDsaPrivateKey();
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        Array.ForEach(extensions ?? [], request.CertificateExtensions.Add);
        using var issued = request.Create(
            issuer?.SubjectName ?? request.SubjectName, X509SignatureGenerator.CreateForECDsa(issuerKey ?? key),
            Authority.Now.AddDays(firstDay), Authority.Now.AddDays(lastDay), RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }

    /// <summary>Returns a new certificate from the first issuer, followed by all issuers.</summary>
    protected static X509Certificate2[] Below(params X509Certificate2[] issuers) =>
        [Issue("node", issuers[0]), .. issuers];

    /// <summary>Returns a copy whose key TLS can also use on Windows.</summary>
    protected static X509Certificate2 Import(X509Certificate2 own) =>
        X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null);

    /// <summary>Writes a node's files, and returns its settings.</summary>
    protected string WriteChain(string node, X509Certificate2[] chain, params X509Certificate2[] trusted)
    {
        Directory.CreateDirectory(PathOf(node));
        File.WriteAllLines(PathOf($"{node}/ca.crt"), trusted.Select(authority => authority.ExportCertificatePem()));
        File.WriteAllLines(PathOf($"{node}/tls.crt"), chain.Select(link => link.ExportCertificatePem()));
        File.WriteAllText(PathOf($"{node}/tls.key"), chain[0].GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
        return SettingsOf(node);
    }

    private protected Task<BareTransport> StartAsync(string hocon, params Setup[] setups) =>
        ListenAsync(Driver.Sockets, hocon, setups);

    private protected Task<BareTransport> StartAsync(X509Certificate2[] chain, params X509Certificate2[] trusted) =>
        StartAsync(WriteChain($"{Guid.NewGuid()}", chain, trusted));

    private static X509EnhancedKeyUsageExtension Usage(string oid) => new([new Oid(oid)], critical: false);
}
