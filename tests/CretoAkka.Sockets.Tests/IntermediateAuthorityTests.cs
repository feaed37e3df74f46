using System.Security.Cryptography.X509Certificates;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets.Tests;

public sealed class IntermediateAuthorityTests(Certificates certificates) : ChainTest(certificates)
{
    // The object identifiers of all standard certificate extensions begin with this.
    private const string ExtensionArc = "2.5.29";

    // Systems name these faults differently. For example, a wrong signature can also mean that no issuer is found.
    private const string Invalid = "the peer's certificate is";

    [Fact]
    public async Task An_intermediate_admits_the_certificates_below_it_without_its_root()
    {
        var node = await StartAsync(Below(Group), Group);

        await AssertConnectAsync(node, await StartAsync([Issue("alone", Group)], Group));
        await AssertConnectAsync(node, await StartAsync(Below(Group, Company), Company));
        await AssertConnectAsync(node, await StartAsync(Below(Issue("team", Group, [IsAuthority]), Group), Group));
        Assert.Empty(node.StartWarnings);
    }

    [Fact]
    public async Task An_expired_root_above_an_intermediate_of_the_file_does_not_count()
    {
        var root = Issue("company", null, [IsAuthority], lastDay: -1, keyOf: Company);

        await AssertConnectAsync(await StartAsync(Below(Group), Group, root), await StartAsync(Below(Group), Group));
    }

    [Fact]
    public async Task An_intermediate_that_is_renewed_with_its_key_still_admits_its_certificates()
    {
        var expired = Issue("group", Company, [IsAuthority], lastDay: -1, keyOf: Group);

        await AssertConnectAsync(
            await StartAsync(Below(Group), expired, Group), await StartAsync(Below(expired), Group));
    }

    [Fact]
    public Task A_sibling_authority_stays_out() =>
        AssertStaysOutAsync(Below(Issue("laptops", Company, [IsAuthority]), Company), Group, Untrusted);

    [Fact]
    public Task A_certificate_from_the_root_itself_stays_out() => AssertStaysOutAsync(Below(Company), Group, Untrusted);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_forged_issuer_of_the_same_name_stays_out(bool isSelfSigned)
    {
        var ours = Issue("group", Company, [IsAuthority, new X509SubjectKeyIdentifierExtension("01", false)]);
        var keyId = new X509SubjectKeyIdentifierExtension("02", false);
        var forged = Issue("group", isSelfSigned ? null : Company, [IsAuthority, keyId]);

        // With the identifier, the chain leads to the forged issuer, and all its signatures are right.
        var own = Issue("node", forged, [X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(keyId)]);

        await AssertStaysOutAsync([own, forged], ours, Untrusted);
        await AssertStaysOutAsync(Below(forged), ours, Invalid);
    }

    [Fact]
    public async Task A_peer_that_merely_appends_the_intermediate_stays_out()
    {
        // .NET sends only certificates whose names form a chain, so the last link claims to be from the group.
        var forged = Issue("group", null, [IsAuthority]);

        // OpenSSL can end these handshakes by itself, with a cause in its own words.
        await AssertStaysOutAsync([Issue("node", forged), Group], Group, cause: "");
        await AssertStaysOutAsync(Below(Issue("team", forged, [IsAuthority]), Group), Group, cause: "");
    }

    [Theory]
    [InlineData("group")]
    [InlineData("laptops")]
    public void An_appended_intermediate_that_has_signed_nothing_ends_no_chain(string name)
    {
        var issuer = Issue(name, Company, [IsAuthority]);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.Add(Group);
        chain.ChainPolicy.ExtraStore.AddRange(new[] { issuer, Group, Company });

        Assert.False(chain.Build(Issue("node", issuer)));
        Assert.NotNull(ChainCheck.FindFault(chain));
    }

    [Fact]
    public async Task The_signature_of_the_last_link_counts()
    {
        var forged = Issue("group", null, [IsAuthority]);

        await AssertStaysOutAsync([Issue("node", forged)], Group, Invalid);
        await AssertStaysOutAsync(Below(Issue("team", forged, [IsAuthority])), Group, Invalid);
    }

    [Theory]
    [InlineData(-9, -1)]
    [InlineData(1, 9)]
    public async Task A_chain_stays_out_if_any_link_is_out_of_date(int firstDay, int lastDay)
    {
        var team = Issue("team", Group, [IsAuthority], firstDay, lastDay);

        await AssertStaysOutAsync([Issue("node", Group, [], firstDay, lastDay), Group], Group, OutOfDate);
        await AssertStaysOutAsync(Below(team, Group), Group, OutOfDate);
        await AssertStaysOutAsync(Below(team), team, OutOfDate);
    }

    [Fact]
    public async Task A_leaf_that_signs_admits_nobody_even_if_it_is_in_the_file()
    {
        X509Extension[][] kinds =
        [
            [],
            [X509BasicConstraintsExtension.CreateForEndEntity()],
            [new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true)],
        ];

        foreach (var leaf in kinds.Select(extensions => Issue("leaf", Group, extensions)))
        {
            await AssertStaysOutAsync(Below(leaf, Group), Group, Invalid);
            await AssertStaysOutAsync(Below(leaf), leaf, Invalid);
        }
    }

    [Fact]
    public async Task The_usages_of_the_certificate_and_of_the_intermediate_count()
    {
        var mail = Issue("mail", Company, [IsAuthority, ForEmail]);
        var lists = Issue("lists", Company, [IsAuthority, new X509KeyUsageExtension(X509KeyUsageFlags.CrlSign, true)]);

        await AssertStaysOutAsync([Issue("node", Group, [ForEmail]), Group], Group, WrongUsage);
        await AssertStaysOutAsync(Below(mail), mail, WrongUsage);
        await AssertStaysOutAsync(Below(lists), lists, Invalid);
    }

    [Fact]
    public async Task The_path_length_of_the_intermediate_counts()
    {
        var last = Issue("last", Company, [X509BasicConstraintsExtension.CreateForCertificateAuthority(0)]);

        await AssertConnectAsync(await StartAsync(Below(last), last), await StartAsync(Below(last), last));
        await AssertStaysOutAsync(Below(Issue("team", last, [IsAuthority]), last), last, Invalid);
    }

    [Fact]
    public async Task The_name_constraints_of_the_intermediate_count()
    {
        var permitted = new X509Extension(
            $"{ExtensionArc}.30", [0x30, 12, 0xA0, 10, 0x30, 8, 0x82, 6, .. "a.test"u8], true);
        var limited = Issue("limited", Company, [IsAuthority, permitted]);
        X509Certificate2[] inside = [Issue("node", limited, [Host("node.a.test")])];

        await AssertConnectAsync(await StartAsync(inside, limited), await StartAsync(inside, limited));
        await AssertStaysOutAsync([Issue("node", limited, [Host("node.b.test")])], limited, Invalid);
    }

    [Fact]
    public Task An_intermediate_with_an_unknown_critical_extension_admits_nobody()
    {
        var odd = Issue("odd", Company, [IsAuthority, new X509Extension("2.999.1", [5, 0], critical: true)]);

        return AssertStaysOutAsync(Below(odd), odd, Invalid);
    }

    [Fact]
    public async Task The_host_name_is_checked_below_an_intermediate()
    {
        var checksHost = Tcp.Set("ssl.validate-certificate-hostname = on");
        var node = await StartAsync(WriteChain("a", Below(Group), Group) + checksHost);
        var peer = await StartAsync([Issue("node", Group, [Host("other.test")])], Group);

        var failure = await Record.ExceptionAsync(() => node.DialAsync(peer.Address));

        Assert.Contains("is for another host", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_validator_gets_no_chain_error_below_an_intermediate_and_can_still_refuse()
    {
        var validator = CertificateValidation.Combine(
            CertificateValidation.ValidateChain(), (shown, _, _, _, _) => shown!.Subject == "CN=node");
        var setup = new DotNettySslSetup(Import(Issue("a", Group)), false, true, validator);
        var node = await StartAsync(WriteChain("a", Below(Group), Group), setup);

        await AssertConnectAsync(node, await StartAsync(Below(Group), Group));
        await AssertRefusesAsync(node, await StartAsync([Issue("outsider", Group)], Group), "validator has refused");
    }

    [Fact]
    public async Task A_renewal_from_outside_the_intermediate_is_not_used()
    {
        var node = await StartAsync(WriteChain("a", Below(Group), Group));

        WriteChain("a", Below(Company), Group);

        await AssertConnectAsync(node, await StartAsync(Below(Group), Group));
        Assert.True(node.Log.Says("would refuse the new certificate"));
    }

    private static X509Extension Host(string name)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        return names.Build();
    }

    // The node's own certificate is from an unrelated root, so that the peer has no reason to hang up first.
    private async Task AssertStaysOutAsync(X509Certificate2[] chain, X509Certificate2 trusted, string cause)
    {
        var root = Issue("unrelated", null, [IsAuthority]);
        await AssertRefusesAsync(await StartAsync(Below(root), root, trusted), await StartAsync(chain, root), cause);
    }
}
