using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using CretoAkka.Authentication;
using CretoAkka.Configuration;

namespace CretoAkka.Hosting.Tests;

/// <summary>HOCON that a host adds takes effect, or the start says why not.</summary>
public sealed class LaterHoconTests
{
    private const string Remoting =
        "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = \"127.0.0.1\", port = 0 } }";

    private const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }";
    private const string Timeout = "akka.remote.dot-netty.tcp.connection-timeout";
    private const string Paths = "akka.remote.trusted-selection-paths";

    [Theory]
    [InlineData($"{Timeout} = 9s", HoconAddMode.Append, $"{Timeout} = 9s has no effect")]
    [InlineData("akka.remote.keys-protect-remoting = off", HoconAddMode.Append, "remoting = off has no effect")]
    [InlineData($"{Paths} = [\"/user/a\"]", HoconAddMode.Append, $"{Paths} = [/user/a] has no effect")]
    [InlineData($"{Paths} = [\"/user/a\"]", HoconAddMode.Prepend, "has removed /system/cluster/core/daemon")]
    [InlineData("akka.extensions = [\"Shop.Audit, Shop\"]", HoconAddMode.Prepend, "lists Shop.Audit, Shop")]
    [InlineData("akka.extensions = [\"Shop.Audit, Shop\"]", HoconAddMode.Append, "lists Shop.Audit, Shop")]
    public async Task Hocon_that_is_overruled_is_reported_once(string hocon, HoconAddMode mode, string report)
    {
        var lines = await StartAsync(b => b.WithCircuitBreakers().AddHocon(hocon, mode));

        Assert.Contains(report, Assert.Single(lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Timeout} = 9s", HoconAddMode.Prepend)]
    [InlineData($"{Timeout} = 7s", HoconAddMode.Append)]
    [InlineData("akka.remote.dot-netty.tcp.backlog = 9", HoconAddMode.Append)]
    [InlineData("akka.extensions = [\"CretoAkka.PeerCircuitsProvider, CretoAkka\"]", HoconAddMode.Append)]
    public async Task Later_hocon_that_holds_is_not_reported(string hocon, HoconAddMode mode) =>
        Assert.Empty(await StartAsync(b => b.WithCircuitBreakers().AddHocon(hocon, mode)));

    [Fact]
    public async Task Hocon_that_the_application_overrules_itself_is_not_reported() => Assert.Empty(
        await StartAsync(b => b
            .AddHocon($"{Timeout} = 8s, {Paths} = [\"/user/a\"]", HoconAddMode.Append)
            .WithCircuitBreakers()
            .AddHocon($"{Timeout} = 9s", HoconAddMode.Append)));

    [Fact]
    public async Task Hocon_that_replaces_the_defaults_stops_the_start_with_the_remedy()
    {
        var failure = await Record.ExceptionAsync(
            () => Node.StartAsync((b, _) => b.WithCircuitBreakers().AddHocon(Quiet, HoconAddMode.Replace)));

        var refusal = Assert.IsType<CretoConfigurationException>(failure.GetBaseException());
        Assert.Matches("HoconAddMode.Replace has discarded .* before WithCircuitBreakers", refusal.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Hocon_may_replace_all_others_if_it_comes_first_or_has_the_defaults(bool comesFirst)
    {
        var complete = CretoConfiguration.Reference.WithText(Quiet, "test").ToConfig();

        await using var node = await Node.StartAsync((b, services) => _ = comesFirst
            ? b.AddHocon(Quiet, HoconAddMode.Replace).WithCircuitBreakers()
            : b.WithCircuitBreakers().AddHocon(complete, HoconAddMode.Replace));

        Assert.False(node.System.Settings.Config.GetBoolean("akka.remote.use-passive-connections", true));
    }

    // Returns the warnings and errors of the start.
    private static async Task<List<string>> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var keys = new PeerCircuitsSetup
        {
            Authenticator = new Ed25519PeerAuthenticator(
                Ed25519PeerAuthenticator.CreateKeyPair().PrivateKey, new Dictionary<PeerId, byte[]>()),
        };
        var logging = $"akka {{ loglevel = WARNING, loggers = [\"{typeof(Lines).AssemblyQualifiedName}\"] }}";
        await using var node = await Node.StartAsync((b, _) => configure(b
            .AddHocon($"{Remoting}\n{logging}\nakka.logger-startup-timeout = 5m", HoconAddMode.Prepend)
            .AddSetup(keys)));
        var lines = await node.System.ActorSelection("/system/log*").Ask<List<string>>("all", Await.Limit);
        return [.. lines.Where(line => !Pauses.IsWarning(line))];
    }

    internal sealed class Lines : UntypedActor
    {
        private readonly List<string> _lines = [];

        protected override void OnReceive(object message)
        {
            if (message is LogEvent line)
                _lines.Add($"{line.Message}");
            else
                Sender.Tell(message is InitializeLogger ? new LoggerInitialized() : _lines.ToList());
        }
    }
}
