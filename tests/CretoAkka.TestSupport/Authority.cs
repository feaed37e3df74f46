using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace CretoAkka.TestSupport;

/// <summary>A certificate authority for one test.</summary>
internal sealed class Authority : IDisposable
{
    private const string Password = "of this test";

    private static readonly DateTimeOffset Yesterday = DateTimeOffset.UtcNow.AddDays(-1);

    private readonly string _folder;
    private readonly X509Certificate2 _own;

    /// <summary>Creates a root authority, or an intermediate one if a parent is given.</summary>
    public Authority(string folder, Authority? parent = null)
    {
        _folder = folder;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=Authority {Guid.NewGuid()}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        _own = parent is null
            ? request.CreateSelfSigned(Yesterday, Yesterday.AddDays(2))
            : request.Create(parent._own, Yesterday, Yesterday.AddDays(2), RandomNumberGenerator.GetBytes(8))
                .CopyWithPrivateKey(key);
        File.WriteAllText(AuthoritiesFile, Pem);
        Directory.CreateDirectory(NoAuthorities);
    }

    /// <summary>The time around which certificates are valid. TLS checks them by the machine's clock.</summary>
    public static DateTimeOffset Now => Yesterday.AddDays(1);

    public string Pem => $"{_own.ExportCertificatePem()}\n";

    /// <summary>The HOCON that makes a node trust only this authority.</summary>
    public string Trust => $"akka.remote.dot-netty.tcp.ssl.authority-file = \"{AuthoritiesFile.Replace('\\', '/')}\"";

    private string AuthoritiesFile => Path.Combine(_folder, "authority.pem");

    private string NoAuthorities => Path.Combine(_folder, "none");

    /// <summary>The environment variables that make a process trust only this authority.</summary>
    public Dictionary<string, string> Environment => new()
    {
        ["SSL_CERT_FILE"] = AuthoritiesFile,
        ["SSL_CERT_DIR"] = NoAuthorities,
    };

    /// <summary>Issues a node's certificate, and writes it with its key to a PKCS #12 file.</summary>
    /// <returns>The HOCON that makes the node use the certificate.</returns>
    public string Issue(string node, string host, bool isExpired = false, bool isForClients = true)
    {
        using var whole = Create(node, host, isExpired, isForClients);
        var path = Path.Combine(_folder, $"{node}.pfx");
        File.WriteAllBytes(path, whole.Export(X509ContentType.Pkcs12, Password));
        return $$"""
            akka.remote.dot-netty.tcp.ssl.certificate { path = "{{path.Replace('\\', '/')}}", password = "{{Password}}" }
            """;
    }

    public X509Certificate2 Create(
        string node, string host = "127.0.0.1", bool isExpired = false, bool isForClients = true)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={node}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        var (server, client) = (new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2"));
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension(isForClients ? [server, client] : [server], critical: false));
        using var issued = request.Create(
            _own, Yesterday, Yesterday.AddDays(isExpired ? 0.5 : 1.9), RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }

    public void Dispose() => _own.Dispose();
}
