using System.Security.Cryptography.X509Certificates;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>Gives each node a folder of PEM files, from authorities that this machine does not trust.</summary>
public abstract class PemTest : TransportTest, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("creto-pem-");
    private readonly List<Authority> _authorities = [];

    protected PemTest(Certificates certificates)
        : base(certificates) => Root = CreateAuthority();

    private protected Authority Root { get; }

    public void Dispose()
    {
        _authorities.ForEach(authority => authority.Dispose());
        _folder.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    protected string PathOf(string file) => Path.Combine(_folder.FullName, file).Replace('\\', '/');

    protected string SettingsOf(string node) => Tcp.Set($$"""
        enable-ssl = on
        ssl.authority-file = "{{PathOf(node)}}/ca.crt"
        ssl.certificate { path = "{{PathOf(node)}}/tls.crt", key-path = "{{PathOf(node)}}/tls.key" }
        """);

    private protected Authority CreateAuthority(Authority? parent = null)
    {
        _authorities.Add(new Authority(_folder.FullName, parent));
        return _authorities[^1];
    }

    /// <summary>Writes a node's files, and returns its settings. Both authorities default to the root.</summary>
    private protected string Write(string node, Authority? issuer = null, params Authority[] trusted)
    {
        issuer ??= Root;
        using var own = issuer.Create(node);
        Directory.CreateDirectory(PathOf(node));
        File.WriteAllText(
            PathOf($"{node}/ca.crt"), string.Concat(trusted.DefaultIfEmpty(Root).Select(authority => authority.Pem)));
        File.WriteAllText(PathOf($"{node}/tls.crt"), $"{own.ExportCertificatePem()}\n{issuer.Pem}");
        File.WriteAllText(PathOf($"{node}/tls.key"), own.GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
        return SettingsOf(node);
    }

    /// <summary>Asserts that a node refuses a peer, whichever of them dials.</summary>
    private protected static async Task AssertRefusesAsync(BareTransport node, BareTransport peer, string cause)
    {
        _ = await Record.ExceptionAsync(() => peer.DialAsync(node.Address)); // With TLS 1.3, a caller finishes first.
        await Await.ThatAsync(() => node.Log.Says(cause), "the caller was refused");
        Assert.Contains(
            cause,
            (await Record.ExceptionAsync(() => node.DialAsync(peer.Address)))?.Message,
            StringComparison.Ordinal);
    }

    private protected static async Task AssertConnectAsync(BareTransport one, BareTransport other)
    {
        await one.ConnectAsync(other);
        await other.ConnectAsync(one);
    }
}
