using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;
using CretoAkka.Configuration;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Configuration;

public sealed class TlsCheckTests
{
    private const string Pause = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause";
    private const string Connect = "akka.remote.dot-netty.tcp.connection-timeout";
    private const string Tls = "akka.remote.dot-netty.tcp.enable-ssl = on\n";
    private const string Ssl = "akka.remote.dot-netty.tcp.ssl";
    private const string DotNetty = $"{RemoteNetworkTest.DotNetty}\n";

    [Theory]
    [InlineData("", 120, 7)]
    [InlineData(Tls, 120, 7)]
    [InlineData("include \"tls\"", 120, 15)]
    [InlineData($"{Tls}{Pause} = 15s", 15, 7)]
    [InlineData($"include \"tls\"\n{Connect} = 3s", 120, 3)]
    public void Only_the_tls_profile_gives_a_connection_more_time(string hocon, int pause, int connect)
    {
        var config = CretoConfiguration.Reference.WithText(hocon, "test").ToConfig().WithFallback(
            ConfigurationFactory.FromResource<Akka.Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));

        Assert.Equal(
            (pause, connect), (config.GetTimeSpan(Pause).TotalSeconds, config.GetTimeSpan(Connect).TotalSeconds));
    }

    [Theory]
    [InlineData(DotNetty, true)]
    [InlineData("", false)]
    public void A_file_of_authorities_stops_the_start_on_dotnetty(string transport, bool stops)
    {
        var hocon = $"{transport}\n{Tls}akka.remote.dot-netty.tcp.ssl.authority-file = ca.crt";
        using var kit = new Akka.TestKit.Xunit2.TestKit(
            CretoConfiguration.Reference.WithText(hocon, "test").ToConfig());

        var failure = Record.Exception(() => PeerCircuits.Get(kit.Sys));

        Assert.Equal(stops ? true : null, failure?.Message.Contains("on DotNetty admits", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", null, false)]
    [InlineData($"{Ssl}.suppress-validation = on", null, true)]
    [InlineData($"{Ssl}.require-mutual-authentication = off", null, true)]
    [InlineData("", false, false)]
    [InlineData("", true, true)]
    [Trait("Category", "Long")]
    public void Mutual_tls_on_dotnetty_needs_a_validator(string hocon, bool? setupValidates, bool starts)
    {
        using var folder = new TemporaryFolder();
        using var authority = new Authority(Path.GetDirectoryName(folder.Write("empty", ""))!);
        using var certificate = authority.Create("node");
        var config = CretoConfiguration.Reference.WithText($$"""
            akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = localhost, port = 0 } }
            {{DotNetty}}{{Tls}}{{authority.Issue("node", "127.0.0.1")}}
            {{hocon}}
            """, "test").ToConfig();
        var setups = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        if (setupValidates is { } validates)
            setups = setups.And(
                new DotNettySslSetup(certificate, false, true, validates ? (_, _, _, _, _) => true : null));
        using var system = ActorSystem.Create("node", setups);

        Assert.Equal(starts, Record.Exception(() => PeerCircuits.Get(system)) is not CretoConfigurationException);
    }
}
