using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets.Tests;

public sealed class IssuerDownloadTests(Certificates certificates) : ChainTest(certificates)
{
    [Fact]
    public async Task A_pkcs12_file_with_the_issuer_causes_no_download() => Assert.False(
        await DownloadsAsync(async address =>
        {
            var issuer = Issue("issuer", Company, [IsAuthority, address]);
            var node = await StartAsync(WritePkcs12(Issue("node", issuer), issuer));
            await AssertConnectAsync(node, await StartAsync(Below(Company), Company));
        }));

    [LinuxTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pkcs12_file_without_the_issuer_still_asks_for_it(bool hasRoot) => Assert.True(
        await DownloadsAsync(
            address => StartAsync(WritePkcs12(Issue("node", Group, [address]), hasRoot ? [Company] : []))));

    [Fact]
    public async Task A_setup_whose_issuer_is_among_the_authorities_causes_no_download() => Assert.False(
        await DownloadsAsync(address =>
        {
            var issuer = Issue("issuer", Company, [IsAuthority, address]);
            var setup = new DotNettySslSetup(Import(Issue("node", issuer)), suppressValidation: false);
            return StartAsync(WriteChain("a", Below(issuer), issuer), setup);
        }));

    [Fact]
    public async Task A_pkcs12_file_may_have_as_many_iterations_as_gnutls_writes()
    {
        var own = Issue("node", Company);
        var hocon = WritePkcs12(own);
        var strong = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 600_000);
        await File.WriteAllBytesAsync(PathOf("a.pfx"), own.ExportPkcs12(strong, "secret"));

        await AssertConnectAsync(await StartAsync(hocon), await StartAsync(Below(Company), Company));
    }

    // Offers a web address for an issuer, and returns whether it was requested. A start waits for its downloads.
    private static async Task<bool> DownloadsAsync(Func<X509Extension, Task> start)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var request = server.AcceptSocketAsync();
        var address = new X509AuthorityInformationAccessExtension(null, [$"http://{server.LocalEndpoint}/issuer.cer"]);
        var started = Task.Run(() => start(address));
        var wasRequested = await Task.WhenAny(request, started) == request;
        server.Stop();
        if (wasRequested)
            (await request).Dispose();
        await started;
        return wasRequested;
    }

    private string WritePkcs12(X509Certificate2 own, params X509Certificate2[] others)
    {
        X509Certificate2Collection all = [own, .. others.Select(c => X509CertificateLoader.LoadCertificate(c.RawData))];
        File.WriteAllBytes(PathOf("a.pfx"), all.Export(X509ContentType.Pkcs12, "secret")!);
        return WriteChain("a", [own], Company)
            + Tcp.Set($$"""ssl.certificate { path = "{{PathOf("a.pfx")}}", key-path = "", password = secret }""");
    }
}
