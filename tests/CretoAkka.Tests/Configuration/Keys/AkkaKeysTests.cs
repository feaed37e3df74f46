using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.TestKit;
using CretoAkka.Configuration;
using static System.StringComparison;

namespace CretoAkka.Tests.Configuration.Keys;

/// <summary>Mistakes in the section of Akka, which Akka itself ignores, or refuses without naming the key.</summary>
[Trait("Rule", "settings")]
public sealed class AkkaKeysTests
{
    private const string Tcp = "akka.remote.dot-netty.tcp";

    [Theory]
    [InlineData($"{Tcp}.prot = 2551", $"{Tcp}.port")]
    [InlineData($"{Tcp} {{ host = \"127.0.0.1\" }}", $"{Tcp}.port")]
    [InlineData($"{Tcp}.public-host = node-1", $"{Tcp}.public-port")]
    [InlineData("akka.remote.netty.tcp.port = 2551", "akka.remote.dot-netty")]
    [InlineData("akka.log-level = DEBUG", "akka.loglevel")]
    [InlineData("akka.actor.provder = remote", "akka.actor.provider")]
    [InlineData("akka.remote.retry-gate-close-for = 1s", "akka.remote.retry-gate-closed-for")]
    public void A_misspelt_key_of_akka_is_a_warning_with_the_key_that_was_meant(string text, string meant)
    {
        var configuration = Texts.Over(text);

        var warning = Assert.Single(configuration.Warnings());
        Assert.StartsWith("node.conf:1:", warning.Sentence, Ordinal);
        Assert.EndsWith(
            $"expected a key that Akka knows (did you mean {meant}?).", warning.Sentence, Ordinal);
        Assert.Empty(configuration.Check());
    }

    [Theory]
    [InlineData("akka.actor.provider = remte", "remte; expected local, remote, cluster or the full name of a class")]
    [InlineData("akka.loglevel = WARN", "WARN; expected OFF, ERROR, WARNING, INFO or DEBUG")]
    [InlineData("akka.stdout-loglevel = verbose", "verbose; expected OFF, ERROR, WARNING, INFO or DEBUG")]
    [InlineData($"{Tcp}.port = 70000", "70000; expected a port from 0 to 65535")]
    [InlineData($"{Tcp}.port = 2551x", "2551x; expected a port from 0 to 65535")]
    [InlineData($"{Tcp}.public-port = -1", "-1; expected a port from 0 to 65535")]
    [InlineData(
        $"{Tcp}.hostname = \"127.0.0.1:2551\"",
        "\"127.0.0.1:2551\"; expected the name or address of a host, without a port")]
    [InlineData($"{Tcp}.maximum-frame-size = 16000b", "16000b; expected a size from 32000b to 2147483647b")]
    [InlineData($"{Tcp}.connection-timeout = 15sec", "15sec; expected a duration with its unit, like 5s")]
    [InlineData("akka.actor.serialize-messages = maybe", "maybe; expected on or off")]
    [InlineData(
        "akka.remote.enabled-transports = akka.remote.dot-netty.tcp",
        "akka.remote.dot-netty.tcp; expected a list in [ ]")]
    [InlineData("akka.remote = on", "on; expected a section in { }")]
    public void A_value_that_akka_cannot_use_is_a_problem_with_key_value_and_what_was_expected(
        string text, string sentence)
    {
        var configuration = Texts.Over(text);

        var problem = Assert.Single(configuration.Check());
        Assert.EndsWith($" is {sentence}.", problem.Sentence, Ordinal);
        Assert.Equal(problem.Sentence, Assert.Single(configuration.Warnings()).Sentence);
        Assert.Equal(CretoSettings.Reference, configuration.ToSettings()); // Only Akka refuses to start with it.
    }

    [Theory]
    [InlineData("akka.persistence.journal.plugin = \"akka.persistence.journal.inmem\"")]
    [InlineData("akka.cluster.sharding { state-store-mode = ddata, role = \"\" }")]
    [InlineData("akka.actor.default-dispatcher-2 { throughput = 1 }")]
    [InlineData("akka.actor.task-dispatchers { type = ForkJoinDispatcher }")]
    [InlineData("akka.actor.serializers.jsn = \"My.Serializer, My\"")]
    [InlineData("akka.actor.deployment { /router { router = round-robin-pool, nr-of-instances = 5 } }")]
    [InlineData("akka.actor.provider = \"My.Provider, My\"")]
    [InlineData("akka.actor.ask-timeout = 10s")]
    [InlineData("akka.log-dead-letters = off")]
    [InlineData("akka.log-dead-letters-suspend-duration = infinite")]
    [InlineData("akka.loglevel = debug")]
    [InlineData("akka.remote.log-remote-lifecycle-events = INFO")]
    [InlineData("akka.remote.log-frame-size-exceeding = 1000b")]
    [InlineData("akka.remote.helios.tcp { port = 2551, hostname = localhost }")]
    [InlineData($"{Tcp} {{ hostname = \"0.0.0.0\", public-hostname = my_host, port = 0, log-transport = on }}")]
    [InlineData($"{Tcp} {{ hostname = \"::\", maximum-frame-size = 4MiB, tcp-reuse-addr = off-for-windows }}")]
    [InlineData($"{Tcp} {{ maximum-frame-size = 256000b, send-buffer-size = 1m, ssl.certificate.flags = [] }}")]
    [InlineData($"{Tcp}.ssl {{ authority-file = ca.crt, certificate.key-path = tls.key }}")]
    [InlineData("akka.cluster { down-removal-margin = 10s, allow-weakly-up-members = off, seed-nodes = [] }")]
    public void Keys_of_akka_its_plugins_and_the_application_cause_no_warning_or_problem(string text)
    {
        Assert.Empty(Texts.Over(text).Warnings().Select(warning => warning.Sentence));
        Assert.Empty(Texts.Over(text).Check().Select(problem => problem.Sentence));
    }

    [Theory]
    [InlineData(typeof(ActorSystem))]
    [InlineData(typeof(RemoteSettings))]
    [InlineData(typeof(TestProbe))]
    [InlineData(typeof(Akka.TestKit.Xunit2.TestKit))]
    public void The_reference_configuration_of_akka_has_no_problems(Type of)
    {
        foreach (var name in of.Assembly.GetManifestResourceNames().Where(name => name.EndsWith(".conf", Ordinal)))
        {
            var config = ConfigurationFactory.FromResource(name, of.Assembly);
            var configuration = CretoConfiguration.Reference.WithConfig(config);
            Assert.Empty(configuration.Warnings().Select(warning => warning.Sentence));
        }
    }
}
