using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace CretoAkka.Samples.Tests.Tls;

/// <summary>An authority of certificates for one test, and the environment of processes that trust it alone.</summary>
internal sealed class Authority : IDisposable
{
    private const string Password = "of this test";

    private static readonly DateTimeOffset Yesterday = DateTimeOffset.UtcNow.AddDays(-1);

    private readonly string _folder;
    private readonly X509Certificate2 _own;

    /// <summary>Creates a root, or with a parent an intermediate authority.</summary>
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
            : request.Create(parent._own, Yesterday, Yesterday.AddDays(2), RandomNumberGenerator.GetBytes(8)).CopyWithPrivateKey(key);
        File.WriteAllText(AuthoritiesFile, Pem);
        Directory.CreateDirectory(NoAuthorities);
    }

    public string Pem => $"{_own.ExportCertificatePem()}\n";

    private string AuthoritiesFile => Path.Combine(_folder, "authority.pem");

    private string NoAuthorities => Path.Combine(_folder, "none");

    /// <summary>What makes a process trust this authority, and no other.</summary>
    public Dictionary<string, string> Environment => new()
    {
        ["SSL_CERT_FILE"] = AuthoritiesFile,
        ["SSL_CERT_DIR"] = NoAuthorities,
    };

    /// <summary>Makes the certificate of a node, with its key.</summary>
    /// <returns>What the node's file says of it.</returns>
    public string Issue(string node, string host, bool isExpired = false, bool isForClients = true)
    {
        using var whole = Create(node, host, isExpired, isForClients);
        var path = Path.Combine(_folder, $"{node}.pfx");
        File.WriteAllBytes(path, whole.Export(X509ContentType.Pkcs12, Password));
        return $$"""
            akka.remote.dot-netty.tcp.ssl.certificate { path = "{{path.Replace('\\', '/')}}", password = "{{Password}}" }
            """;
    }

    public X509Certificate2 Create(string node, string host = "127.0.0.1", bool isExpired = false, bool isForClients = true)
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
