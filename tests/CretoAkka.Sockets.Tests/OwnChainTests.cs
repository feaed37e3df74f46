using System.Security.Cryptography.X509Certificates;
using Akka.Event;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets.Tests;

public sealed class OwnChainTests(Certificates certificates) : ChainTest(certificates)
{
    [Fact]
    public async Task A_node_that_peers_would_refuse_starts_and_names_the_cause()
    {
        var issuer = Issue("issuer", Company, [IsAuthority], lastDay: -1);
        var root = Issue("root", null, [IsAuthority], lastDay: -1);

        AssertWarned(await StartAsync(Below(issuer), Company), $"{OutOfDate} (CN=issuer is valid from");
        AssertWarned(await StartAsync(Below(issuer), issuer), $"{OutOfDate} (CN=issuer is valid from");
        AssertWarned(await StartAsync(Below(root), root), $"{OutOfDate} (CN=root is valid from");
        AssertWarned(await StartAsync([Issue("node", Group, firstDay: 1)], Group), $"{OutOfDate} (CN=node is valid");
        AssertWarned(await StartAsync([Issue("node", Group, [ForServers])], Group), WrongUsage);
        AssertWarned(await StartAsync([Issue("node", Group)], Company), Untrusted);
    }

    [Fact]
    public async Task An_expired_certificate_gets_no_second_warning_for_its_chain() =>
        AssertWarned(await StartAsync([Issue("node", Group, lastDay: -1)], Group), "CN=node, expired at");

    [Fact]
    public async Task An_idle_node_warns_within_a_minute_after_its_issuer_expires()
    {
        var issuer = Issue("issuer", Company, [IsAuthority], lastDay: 1);
        var node = await StartAsync(Below(issuer), Company);
        Assert.Empty(node.StartWarnings);

        Time.AdjustTime(new DateTimeOffset(issuer.NotAfter).ToUniversalTime());
        Time.Advance(TimeSpan.FromMinutes(1));

        await Await.ThatAsync(() => node.Log.Says("CN=issuer is valid from"), "the node warned");
    }

    [Fact]
    public void A_fault_is_reported_once_each_time_it_appears()
    {
        var system = CreateSystem(WriteChain("a", Below(Group), Group));
        var log = new Recorder(system, typeof(Warning));
        var ssl = system.Settings.Config.GetConfig($"{TransportSettings.Section}.ssl");
        var credentials = new TlsCredentials(new(ssl, PathOf("a/ca.crt"), null), new(system.Log, Time));
        var other = Issue("other", null, [IsAuthority]);

        Assert.Equal([0, 1, 1, 1, 2], new[] { Group, other, other, Group, other }.Select(CountWarnings).ToList());

        int CountWarnings(X509Certificate2 trusted)
        {
            File.WriteAllText(PathOf("a/ca.crt"), trusted.ExportCertificatePem());
            credentials.CheckOwnCertificate(Time.GetUtcNow());
            return log.Messages.Count;
        }
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Only_a_node_that_checks_chains_warns_of_its_own(bool suppresses, bool hasValidator, bool warns)
    {
        CertificateValidationCallback? validator = hasValidator ? (_, _, _, _, _) => true : null;
        var setup = new DotNettySslSetup(Import(Issue("node", Group)), suppresses, hasValidator, validator);

        var node = await StartAsync(Tcp.Set("enable-ssl = on"), setup);

        Assert.Equal(warns, node.StartWarnings.Any(line => line.Contains(Untrusted, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_certificate_for_servers_only_is_enough_without_mutual_authentication()
    {
        var node = await StartAsync(
            Tls("for servers only", namesAuthority: false) + Tcp.Set("ssl.require-mutual-authentication = off"));

        Assert.Empty(node.StartWarnings);
    }

    private static void AssertWarned(BareTransport node, string cause) =>
        Assert.Contains(cause, Assert.Single(node.StartWarnings), StringComparison.Ordinal);
}
