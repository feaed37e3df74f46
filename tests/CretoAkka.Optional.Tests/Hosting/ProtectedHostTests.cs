using Akka.Hosting;
using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Sessions;

namespace CretoAkka.Hosting.Tests;

/// <summary>A host with remoting and signing keys.</summary>
public sealed class ProtectedHostTests : IDisposable
{
    private const string Remoting =
        "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = \"127.0.0.1\", port = 0 } }";

    private const string Adapters = "akka.remote.dot-netty.tcp.applied-adapters";
    private const string Off = $"{RemoteProtection.Switch} = off";

    private readonly TemporaryDirectory _folder = new();

    private readonly PeerCircuitsSetup _keys = new()
    {
        Authenticator = new Ed25519PeerAuthenticator(
            Ed25519PeerAuthenticator.CreateKeyPair().PrivateKey, new Dictionary<PeerId, byte[]>()),
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Keys_turn_the_protection_on_beside_the_adapters_of_a_file(bool isFileFirst)
    {
        var file = Path.Combine(Directory.CreateDirectory(_folder.Path).FullName, "node.conf");
        await File.WriteAllTextAsync(file, $"{Adapters} = [\"trttl\"]");

        await using var node = await StartAsync(b => _ = isFileFirst
            ? b.AddSetup(_keys).AddCretoHoconFile(file).WithCircuitBreakers()
            : b.AddSetup(_keys).WithCircuitBreakers().AddCretoHoconFile(file));

        Assert.True(RemoteFilter.Protects(node.System));
        Assert.True(node.System.Settings.Config.GetBoolean("akka.remote.untrusted-mode"));
        Assert.Equal(["creto-keys", "trttl"], node.System.Settings.Config.GetStringList(Adapters));
    }

    [Fact]
    public async Task One_setting_accepts_the_risk()
    {
        await using var node =
            await StartAsync(b => b.AddSetup(_keys).AddHocon(Off, HoconAddMode.Prepend).WithCircuitBreakers());

        Assert.False(RemoteFilter.Protects(node.System));
    }

    [Theory]
    [InlineData(null, "call WithCircuitBreakers after AddSetup")]
    [InlineData($"{Adapters} = []", "call WithCircuitBreakers after AddSetup")]
    [InlineData(Off, "came too late")]
    public async Task Keys_or_settings_that_come_too_late_refuse_the_start(string? hocon, string advice)
    {
        var refusal = await Assert.ThrowsAsync<CretoConfigurationException>(() => StartAsync(b => _ = hocon is null
            ? b.WithCircuitBreakers().AddSetup(_keys)
            : b.AddSetup(_keys).WithCircuitBreakers().AddHocon(hocon, HoconAddMode.Prepend)));

        Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
    }

    private static Task<Node> StartAsync(Action<AkkaConfigurationBuilder> configure) =>
        Node.StartAsync((b, _) => configure(b.AddHocon(Remoting, HoconAddMode.Prepend)));
}
