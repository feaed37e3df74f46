using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;

namespace CretoAkka.Sockets.Tests;

public sealed class FileTlsTests(Certificates certificates) : PemTest(certificates)
{
    private const string Untrusted = "is not from a trusted authority";

    [Fact]
    public async Task Only_the_authorities_of_the_file_count_in_both_directions()
    {
        var node = await StartAsync(Write("a"));
        var trustedByMachine = await StartAsync(Tls(namesAuthority: false) + Tcp.Set("ssl.suppress-validation = on"));

        await AssertConnectAsync(node, await StartAsync(Write("b")));
        await AssertRefusesAsync(node, trustedByMachine, Untrusted);
    }

    [Fact]
    public async Task A_node_sends_the_chain_of_its_pem_file() =>
        await AssertConnectAsync(
            await StartAsync(Write("a", CreateAuthority(Root))), await StartAsync(Write("b", CreateAuthority(Root))));

    [Fact]
    public async Task A_key_may_be_encrypted_and_share_a_file_that_was_saved_on_windows()
    {
        var settings = Write("a") + Tcp.Set("ssl.certificate { key-path = \"\", password = secret }");
        using var key = ECDsa.Create();
        key.ImportFromPem(await File.ReadAllTextAsync(PathOf("a/tls.key")));
        var text = await File.ReadAllTextAsync(PathOf("a/tls.crt"))
            + key.ExportEncryptedPkcs8PrivateKeyPem(
                "secret", new(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1));
        await File.WriteAllTextAsync(PathOf("a/tls.crt"), text.ReplaceLineEndings("\r\n"), Encoding.Unicode);

        await AssertConnectAsync(await StartAsync(settings), await StartAsync(Write("b")));
    }

    [Theory]
    [InlineData("suppress-validation = on", "would keep nobody out")]
    [InlineData("require-mutual-authentication = off", "would keep nobody out")]
    [InlineData("authority-file = no-such.crt", "ssl.authority-file is 'no-such.crt'")]
    [InlineData("authority-file = \"\"", "ssl.authority-file is ''")]
    [InlineData("authority-file = [one, two]", "ssl.authority-file is")]
    [InlineData("certificate.key-path = no-such.key", "no-such.key")]
    [InlineData("certificate.key-path = \"\"", "ssl.certificate.key-path")]
    public Task A_wrong_setting_stops_the_start(string setting, string error) =>
        AssertNoStartAsync(Write("a") + Tcp.Set($"ssl.{setting}"), error);

    [Theory]
    [InlineData(false, "has no certificate")]
    [InlineData(true, "has no certificate of an authority")]
    public async Task A_file_that_admits_nobody_stops_the_start(bool hasLeaf, string error)
    {
        var settings = Write("a");
        await File.WriteAllTextAsync(PathOf("a/ca.crt"), hasLeaf ? Root.Create("a").ExportCertificatePem() : "");

        await AssertNoStartAsync(settings, error);
    }

    [Fact]
    public async Task Mutual_tls_that_validates_does_not_start_without_a_file_of_authorities()
    {
        var hocon = Tls(namesAuthority: false) + Tcp.Set("ssl.suppress-validation = off");

        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => StartAsync(hocon));

        Assert.Contains("tcp.ssl.authority-file", refusal.Message, StringComparison.Ordinal);
        Assert.Empty((await StartAsync(hocon + Tcp.Set("ssl.suppress-validation = on"))).StartWarnings);
        Assert.Empty((await StartAsync(Write("a"))).StartWarnings);
    }

    [Fact]
    public async Task A_file_of_authorities_without_tls_gets_a_warning()
    {
        var plain = await StartAsync(Write("b") + Tcp.Set("enable-ssl = off"));
        Assert.Contains("enable-ssl is off", Assert.Single(plain.StartWarnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_cannot_load_its_certificate_reports_nothing_else()
    {
        var system = CreateSystem(Tls() + Tcp.Set("ssl.certificate.path = no-such.pfx"));
        var log = new Recorder(system, typeof(Akka.Event.Warning));
        var transport = new SocketTransport(system, system.Settings.Config.GetConfig(TransportSettings.Section), Time);

        await Assert.ThrowsAsync<ConfigurationException>(transport.Listen);

        Assert.Empty(log.Messages);
    }

    [Fact]
    public async Task An_authority_is_rotated_under_traffic_and_no_frame_is_lost()
    {
        var next = CreateAuthority();
        var (a, b) = (await StartAsync(Write("a")), await StartAsync(Write("b")));
        var (near, far) = await a.ConnectAsync(b);
        var frames = Enumerable.Range(1_000, 500).Select(ConnectionEnd.Payload).ToList();
        Action<string>[] steps =
        [
            node => Write(node, Root, Root, next),
            node => Write(node, next, Root, next),
            node => Write(node, next, next)
        ];

        foreach (var (step, node) in steps.SelectMany(step => new[] { (step, "a"), (step, "b") }))
        {
            near.Write(frames);
            step(node);
            await AssertConnectAsync(a, b);
            await far.ReceivesAsync(frames);
        }

        Assert.Empty(a.Log.Messages.Concat(b.Log.Messages));
        await AssertConnectAsync(a, await StartAsync(Write("new", next, next)));
        await AssertRefusesAsync(a, await StartAsync(Write("old", Root, Root, next)), Untrusted);
    }

    [LinuxTheory]
    [InlineData("data")]
    public async Task Files_are_renewed_behind_a_swapped_link(string link)
    {
        var next = CreateAuthority();
        Write("first");
        Write("second", next, next);
        Directory.CreateSymbolicLink(PathOf(link), "first");
        var node = await StartAsync(SettingsOf(link));

        Directory.Delete(PathOf(link));
        Directory.CreateSymbolicLink(PathOf(link), "second");

        await AssertConnectAsync(node, await StartAsync(Write("b", next, next)));
    }

    [Theory]
    [InlineData("ca.crt", 0)]
    [InlineData("ca.crt", 75)]
    [InlineData("tls.crt", 75)]
    [InlineData("tls.crt", 100)]
    [InlineData("tls.key", 50)]
    [InlineData("tls.key", 100)]
    public async Task A_half_written_or_mismatched_file_leaves_the_last_good_one_in_use(string file, int percent)
    {
        var next = CreateAuthority();
        var (a, b) = (await StartAsync(Write("a")), await StartAsync(Write("b")));
        var renewed = await StartAsync(Write("c", next, next, Root));
        var text = await File.ReadAllTextAsync(PathOf($"c/{file}"));

        for (var faults = 1; faults <= 2; faults++)
        {
            await File.WriteAllTextAsync(PathOf($"a/{file}"), text[..(text.Length * percent / 100)]);
            await AssertConnectAsync(a, b);
            Assert.Equal(
                faults, a.Log.Messages.Count(line => line.Contains("keeps the last good", StringComparison.Ordinal)));

            Write("a", Root, Root, next);
            await AssertConnectAsync(a, renewed);
        }
    }

    [Fact]
    public async Task A_new_certificate_without_its_chain_waits_until_the_chain_is_written()
    {
        var (next, b) = (CreateAuthority(), await StartAsync(Write("b")));
        var (issuer, a) = (CreateAuthority(next), await StartAsync(Write("a")));
        Write("a", issuer, Root, next);
        var whole = await File.ReadAllTextAsync(PathOf("a/tls.crt"));

        await File.WriteAllTextAsync(PathOf("a/tls.crt"), whole[..^issuer.Pem.Length]);
        await AssertConnectAsync(a, b);
        Assert.Contains("would refuse the new certificate", Assert.Single(a.Log.Messages), StringComparison.Ordinal);

        await File.WriteAllTextAsync(PathOf("a/tls.crt"), whole);
        await AssertConnectAsync(a, await StartAsync(Write("c", next, next)));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task A_renewal_that_has_expired_or_is_for_servers_only_is_not_used(bool isExpired, bool isForClients)
    {
        var a = await StartAsync(
            Write("a") + Tcp.Set("ssl.certificate.key-path = \"\"") + Root.Issue("a", "127.0.0.1"));

        Root.Issue("a", "127.0.0.1", isExpired, isForClients);

        await AssertConnectAsync(a, await StartAsync(Write("b")));
        Assert.Contains("would refuse the new certificate", Assert.Single(a.Log.Messages), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idle_node_warns_when_its_own_certificate_expires()
    {
        var node = await StartAsync(Write("a"));
        using var own = Root.Create("a");

        Time.AdjustTime(new DateTimeOffset(own.NotAfter));
        Time.Advance(TimeSpan.FromMinutes(1));

        await Await.ThatAsync(() => node.Log.Says("The certificate of this node, CN=a, expired at"), "the node warned");
    }

    private Task<BareTransport> StartAsync(string hocon) => ListenAsync(Driver.Sockets, hocon);

    private async Task AssertNoStartAsync(string hocon, string error) => Assert.Contains(
        error,
        (await Assert.ThrowsAsync<ConfigurationException>(() => StartAsync(hocon))).Message,
        StringComparison.Ordinal);
}
