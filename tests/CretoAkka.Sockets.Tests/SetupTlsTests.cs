using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets.Tests;

public sealed class SetupTlsTests(Certificates certificates) : PemTest(certificates)
{
    // A setup overrides these lenient settings, so they must have no effect.
    private static readonly string Lenient =
        Tcp.Set("enable-ssl = on, ssl { suppress-validation = on, require-mutual-authentication = off }");

    private static readonly CertificateValidationCallback OnlyMembers = (shown, _, _, _, _) =>
        shown!.Subject == "CN=odd"
            ? throw new InvalidOperationException("A bug in the validator.")
            : shown.Subject == "CN=member";

    [Theory]
    [InlineData("member", false, true, true)]
    [InlineData("outsider", true, true, false)]
    [InlineData("odd", true, true, false)]
    [InlineData("outsider", true, false, true)]
    [Trait("Category", "Long")]
    public async Task A_setup_admits_the_same_peers_as_on_dotnetty(
        string name, bool suppresses, bool validates, bool isAdmitted)
    {
        var setup = new DotNettySslSetup(Issue(Root), suppresses, true, validates ? OnlyMembers : null);
        foreach (var (driver, dials) in Enum.GetValues<Driver>()
            .SelectMany(driver => new[] { (driver, true), (driver, false) }))
        {
            var node = StartNode(driver, Lenient, setup);
            var peer = StartNode(
                Driver.Sockets, Lenient, new DotNettySslSetup(Issue(Root, name), suppressValidation: true));
            var (caller, listener) = dials ? (node, peer) : (peer, node);

            Assert.Equal(
                isAdmitted, await caller.ConnectsAsync(listener.Address, () => node.Log.Says("TLS handshake")));
        }
    }

    [Fact]
    public async Task A_peer_must_pass_both_the_file_and_the_validator()
    {
        var node = await ListenAsync(
            Driver.Sockets, Write("a"), new DotNettySslSetup(Issue(Root), false, true, OnlyMembers));

        await AssertConnectAsync(node, await ListenAsync(Driver.Sockets, Write("member")));
        await AssertRefusesAsync(node, await ListenAsync(Driver.Sockets, Write("outsider")), "validator has refused");
        await AssertRefusesAsync(
            node,
            await ListenAsync(Driver.Sockets, Write("member", CreateAuthority())),
            "not from a trusted authority");
        Assert.Contains("certificate.path has no effect", Assert.Single(node.StartWarnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setup_does_not_undo_the_check_of_the_host_name_that_the_settings_ask_for()
    {
        var node = await ListenAsync(
            Driver.Sockets,
            $"{Write("a")}\n{Tcp.Set("ssl.validate-certificate-hostname = on")}",
            new DotNettySslSetup(Issue(Root), false));
        var other = await ListenAsync(
            Driver.Sockets, Write("b"), new DotNettySslSetup(Issue(Root, host: "other.example"), false));

        var refusal = await Record.ExceptionAsync(() => node.DialAsync(other.Address));

        Assert.Contains("is for another host", refusal?.Message, StringComparison.Ordinal);
        await AssertConnectAsync(node, await ListenAsync(Driver.Sockets, Write("c")));
    }

    [Fact]
    public async Task A_setup_that_asks_for_the_check_of_the_host_name_refuses_a_peer_that_another_setup_accepts()
    {
        var strict = await ListenAsync(Driver.Sockets, Write("a"), SetupThat(checksHost: true));
        var lenient = await ListenAsync(Driver.Sockets, Write("b"), SetupThat(checksHost: false));
        var other = await ListenAsync(
            Driver.Sockets, Write("c"), new DotNettySslSetup(Issue(Root, host: "other.example"), false));

        var refusal = await Record.ExceptionAsync(() => strict.DialAsync(other.Address));

        Assert.Contains("is for another host", refusal?.Message, StringComparison.Ordinal);
        await AssertConnectAsync(strict, lenient);
        await AssertConnectAsync(lenient, other);

        DotNettySslSetup SetupThat(bool checksHost) => new(
            Issue(Root), suppressValidation: false, requireMutualAuthentication: true,
            validateCertificateHostname: checksHost);
    }

    [Fact]
    public async Task A_setup_takes_its_chain_from_the_file_of_authorities()
    {
        var issuer = CreateAuthority(Root);

        var node = await ListenAsync(
            Driver.Sockets, Write("a", Root, Root, issuer), new DotNettySslSetup(Issue(issuer), false));

        await AssertConnectAsync(node, await ListenAsync(Driver.Sockets, Write("b")));
    }

    [Fact]
    public async Task The_source_of_a_setup_renews_the_certificate()
    {
        var current = Issue(CreateAuthority());
        var setup = DotNettySslSetup.FromSource(
            Akka.IO.TlsCertificateSource.FromCallback(() => current), true, true, false, null);
        var node = await ListenAsync(Driver.Sockets, Lenient, setup);

        current = Issue(Root);

        await AssertConnectAsync(node, await ListenAsync(Driver.Sockets, Write("b")));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public Task A_setup_cannot_turn_the_file_of_authorities_off(bool suppresses, bool isMutual) =>
        Assert.ThrowsAsync<ConfigurationException>(
            () => ListenAsync(Driver.Sockets, Write("a"), new DotNettySslSetup(Issue(Root), suppresses, isMutual)));

    [Fact]
    public void A_setup_without_a_certificate_refuses_the_start_only_if_tls_is_on()
    {
        var setup = new DotNettySslSetup(null!, suppressValidation: false);

        var failure = Record.Exception(() => StartNode(Driver.Sockets, Tls(), setup));

        Assert.Contains("needs a certificate", failure?.Message, StringComparison.Ordinal);
        Assert.Equal("akka.tcp", StartNode(Driver.Sockets, "", setup).Address.Protocol);
    }

    private static X509Certificate2 Issue(Authority authority, string name = "member", string host = "127.0.0.1") =>
        X509CertificateLoader.LoadPkcs12(authority.Create(name, host).Export(X509ContentType.Pkcs12), null);
}
