using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

public sealed class TlsDefaultsTests
{
    private const string Pause = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause";
    private const string Connect = "akka.remote.dot-netty.tcp.connection-timeout";
    private const string Tls = "akka.remote.dot-netty.tcp.enable-ssl = on\n";

    [Theory]
    [InlineData("", 15, 7)]
    [InlineData(Tls, 120, 15)]
    [InlineData("include \"tls\"", 120, 15)]
    [InlineData($"{Tls}{Pause} = 15s", 15, 15)]
    [InlineData($"include \"tls\"\n{Connect} = 3s", 120, 3)]
    public void With_tls_the_timeouts_are_akkas_own_unless_they_are_written(string hocon, int pause, int connect)
    {
        var config = CretoConfiguration.Reference.WithText(hocon, "test").ToConfig().WithFallback(
            ConfigurationFactory.FromResource<Akka.Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));

        Assert.Equal(
            (pause, connect), (config.GetTimeSpan(Pause).TotalSeconds, config.GetTimeSpan(Connect).TotalSeconds));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("include \"sockets\"", false)]
    public void A_file_of_authorities_stops_the_start_on_dotnetty(string transport, bool stops)
    {
        var hocon = $"{transport}\n{Tls}akka.remote.dot-netty.tcp.ssl.authority-file = ca.crt";
        using var kit = new Akka.TestKit.Xunit2.TestKit(
            CretoConfiguration.Reference.WithText(hocon, "test").ToConfig());

        var failure = Record.Exception(() => PeerCircuits.Get(kit.Sys));

        Assert.Equal(stops ? true : null, failure?.Message.Contains("would ignore the file", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Tls, 1)]
    [InlineData($"{Tls}{Pause} = 120s\n{Connect} = 15s", 0)]
    [InlineData($"{Tls}akka.remote.dot-netty.tcp.transport-class = \"Other.Transport, Other\"", 0)]
    [InlineData("", 0)]
    public void A_node_warns_at_its_start_if_tls_was_turned_on_above_the_defaults(string hocon, int warnings)
    {
        using var kit = new Akka.TestKit.Xunit2.TestKit(
            ConfigurationFactory.ParseString(hocon).WithFallback(CretoConfiguration.Reference.ToConfig()));
        var log = new RecordingRef(kit.Sys);
        kit.Sys.EventStream.Subscribe(log, typeof(Akka.Event.Warning));

        PeerCircuits.Get(kit.Sys);

        Assert.Equal(warnings, log.Messages.Count);
        Assert.All(
            log.Messages,
            line => Assert.Contains($"Set {Pause} = 120s and {Connect} = 15s", $"{line}", StringComparison.Ordinal));
    }
}
