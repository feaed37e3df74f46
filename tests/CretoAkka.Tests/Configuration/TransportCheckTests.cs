using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

/// <summary>The check of a file and the start of its node agree.</summary>
public sealed class TransportCheckTests
{
    private const string DotNetty = "transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"";
    private const string Tls = "enable-ssl = on, ssl.certificate.path = \"FOLDER/node.pfx\"";
    private const string Authority = "ssl.authority-file = \"FOLDER/ca.crt\"";

    [Theory]
    [InlineData("transport-protocol = Tcp", null)]
    [InlineData($"{Tls}, {Authority}", null)]
    [InlineData($"{Tls}, ssl.suppress-validation = on", null)]
    [InlineData($"{DotNetty}, enable-backwards-compatibility = on", null)]
    [InlineData(Tls, "any public authority")]
    [InlineData($"{Tls}, {DotNetty}", "on DotNetty admits")]
    [InlineData($"{Tls}, {Authority}, ssl.suppress-validation = on", "would keep nobody out")]
    [InlineData("enable-ssl = on, ssl.certificate.path = missing.pfx", "ssl.certificate.path is 'missing.pfx'")]
    [InlineData($"{Tls}, ssl.certificate.use-thumbprint-over-file = on", "does not support")]
    [InlineData("transport-protocol = udp", "does not support akka.remote.dot-netty.tcp.transport-protocol")]
    [InlineData("enable-backwards-compatibility = on", "enable-backwards-compatibility")]
    [InlineData("acknowledgement-timeout = 15 sec", "acknowledgement-timeout is '15 sec'; expected a duration")]
    [InlineData("acknowledgement-timeout = off", "acknowledgement-timeout is 'off'; expected a duration")]
    [InlineData("log-transport = maybe", "log-transport is 'maybe'; expected on or off")]
    [InlineData("backlog = many", "backlog is 'many'; expected a whole number")]
    [InlineData("send-buffer-size = large", "send-buffer-size is 'large'; expected a size")]
    public void The_check_refuses_a_transport_with_the_words_of_the_start(string lines, string? refusal)
    {
        using var folder = new TemporaryFolder();
        var file = Read(lines.Replace("FOLDER", WriteCertificate(folder), StringComparison.Ordinal));

        var problems = file.Check();
        var failure = Record.Exception(() =>
        {
            using var system = ActorSystem.Create("node", file.ToConfig());
            PeerCircuits.Get(system);
        });

        Assert.Equal(refusal is null ? (0, true) : (1, false), (problems.Length, failure is null));
        Assert.Contains(refusal ?? "", string.Concat(problems), StringComparison.Ordinal);
        Assert.Contains(refusal ?? "", $"{failure}", StringComparison.Ordinal);
        Assert.Empty(file.Warnings());
    }

    [Fact]
    public void Tls_without_a_certificate_gets_only_a_warning_because_a_setup_may_bring_one()
    {
        var file = Read("enable-ssl = on");

        Assert.Empty(file.Check());
        Assert.Contains(
            "only with a DotNettySslSetup", Assert.Single(file.Warnings()).Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void The_settings_of_another_transport_are_left_to_that_transport() =>
        Assert.Empty(Read("transport-class = \"Other.Transport, Other\", transport-protocol = udp").Check());

    private static CretoConfiguration Read(string lines) => CretoConfiguration.Reference.WithText($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """, "base").WithText($"akka.remote.dot-netty.tcp {{ {lines} }}", "node.conf");

    private static string WriteCertificate(TemporaryFolder folder)
    {
        var path = Path.GetDirectoryName(folder.Write("empty", ""))!;
        using var authority = new Authority(path);
        using var certificate = authority.Create("node");
        File.WriteAllBytes(
            Path.Combine(path, "node.pfx"),
            certificate.Export(System.Security.Cryptography.X509Certificates.X509ContentType.Pfx));
        File.WriteAllText(Path.Combine(path, "ca.crt"), authority.Pem);
        return path.Replace('\\', '/');
    }
}
