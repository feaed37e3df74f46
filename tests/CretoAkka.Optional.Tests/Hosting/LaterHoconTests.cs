using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using CretoAkka.Authentication;

namespace CretoAkka.Hosting.Tests;

/// <summary>HOCON that a host adds takes effect, or the start says why not.</summary>
public sealed class LaterHoconTests
{
    private const string Remoting =
        "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = \"127.0.0.1\", port = 0 } }";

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
