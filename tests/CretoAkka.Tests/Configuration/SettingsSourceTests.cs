using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

/// <summary>A node reads its settings from a file when it starts, and again at each reload.</summary>
[Trait("Rule", "settings")]
public sealed class SettingsSourceTests : IDisposable
{
    private const string UnusedRate = "creto.circuit-breaker.failure-rate.rate = 0.3\n";
    private const string Threshold = "creto.circuit-breaker.failure-threshold";

    private readonly TemporaryFolder _folder = new();
    private readonly RecordingRef _log;
    private readonly ActorSystem _system;

    public SettingsSourceTests()
    {
        var file = Write("");
        var layers = ConfigurationLayers.None.With(configuration => configuration.WithFile(file));
        _system = ActorSystem.Create("a", VirtualCircuits.Setup().And(layers));
        _log = new(_system);
        _system.EventStream.Subscribe(_log, typeof(Warning));
    }

    private IEnumerable<string> Warnings => _log.Messages.OfType<Warning>().Select(warning => $"{warning.Message}");

    public void Dispose()
    {
        _system.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void A_starting_node_warns_once_of_a_setting_without_effect()
    {
        Start(UnusedRate + "creto.instances.bulk {}");
        PeerCircuits.Get(_system, "bulk");

        Assert.Contains("creto.circuit-breaker.failure-rate", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_reload_logs_only_the_new_warnings()
    {
        var circuits = Start(UnusedRate);

        Write(UnusedRate + "session.keep-alive = 2s");
        circuits.ReloadSettings();

        Assert.Collection(
            Warnings,
            first => Assert.Contains("failure-rate", first, StringComparison.Ordinal),
            second => Assert.Contains("session.keep-alive", second, StringComparison.Ordinal));
    }

    [Fact]
    public void A_reload_applies_a_changed_file_once()
    {
        var circuits = Start($"{Threshold} = 7");

        Write($"{Threshold} = 9");

        Assert.True(circuits.ReloadSettings());
        Assert.Equal(9, circuits.Settings.Default.Circuit.FailureThreshold);
        Assert.False(circuits.ReloadSettings());
    }

    [Fact]
    public void A_reload_refuses_an_emptied_file_and_keeps_the_settings()
    {
        var circuits = Start($"{Threshold} = 7");

        Write("# half written\n");

        Assert.Throws<CretoConfigurationException>(() => circuits.ReloadSettings());
        Assert.Equal(7, circuits.Settings.Default.Circuit.FailureThreshold);
    }

    private string Write(string text) => _folder.Write(Texts.Name, text);

    private PeerCircuits Start(string text)
    {
        Write(text);
        return PeerCircuits.Get(_system);
    }
}
