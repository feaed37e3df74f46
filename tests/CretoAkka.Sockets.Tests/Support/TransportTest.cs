using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Transport;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Sockets.Tests.Support;

public enum Driver
{
    Sockets,
    DotNetty,
}

/// <summary>Starts transports and whole nodes on loopback, and stops them after the test.</summary>
[Collection(nameof(Certificates))]
public abstract class TransportTest(Certificates certificates) : IAsyncLifetime
{
    private static readonly Config Defaults = ConfigurationFactory.ParseString("""
        akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [] }
        akka.remote.retry-gate-closed-for = 50ms
        akka.remote.transport-failure-detector.heartbeat-interval = 200ms
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, tcp-reuse-addr = off, connection-timeout = 60s }
        """).WithFallback(ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));

    private readonly List<Func<Task>> _cleanUps = [];

    /// <summary>The caller's transport, the listener's transport, and whether they use TLS.</summary>
    public static TheoryData<Driver, Driver, bool> Pairings { get; } = new()
    {
        { Driver.Sockets, Driver.Sockets, false }, { Driver.Sockets, Driver.Sockets, true },
        { Driver.Sockets, Driver.DotNetty, false }, { Driver.Sockets, Driver.DotNetty, true },
        { Driver.DotNetty, Driver.Sockets, false }, { Driver.DotNetty, Driver.Sockets, true },
        { Driver.DotNetty, Driver.DotNetty, false }, { Driver.DotNetty, Driver.DotNetty, true },
    };

    /// <summary>The clock of the socket transports that run without Akka's protocol.</summary>
    protected FakeTimeProvider Time { get; } = new(Authority.Now);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => AdvanceUntilAsync(Task.WhenAll(_cleanUps.Select(cleanUp => cleanUp())));

    protected string Tls(string certificate = "valid", bool namesAuthority = true) =>
        certificates.Tls(certificate, namesAuthority);

    protected string TlsIf(bool isOn) => isOn ? Tls() : "";

    protected async Task AdvanceUntilAsync(Task task)
    {
        await Await.ThatAsync(
            () =>
            {
                Time.Advance(TimeSpan.FromSeconds(10));
                return task.IsCompleted;
            },
            "the task ended");
        await task;
    }

    /// <summary>Starts a transport alone, so that the test takes the place of Akka's protocol.</summary>
    private protected async Task<BareTransport> ListenAsync(Driver driver, string hocon = "", params Setup[] setups)
    {
        var system = CreateSystem(hocon, setups);
        var log = new Recorder(system, typeof(Akka.Event.Warning));
        var config = system.Settings.Config.GetConfig(TransportSettings.Section);
        var transport = driver == Driver.Sockets
            ? new SocketTransport(system, config, Time)
            : (Transport)Activator.CreateInstance(Type.GetType(config.GetString("transport-class"))!, system, config)!;
        _cleanUps.Add(transport.Shutdown);
        var (address, registration) = await transport.Listen();
        var bare = new BareTransport(transport, address) { StartWarnings = [.. log.Messages] };
        registration.SetResult(bare);
        return bare;
    }

    private protected EchoNode StartNode(Driver driver, string hocon = "", params Setup[] setups)
    {
        var transport = driver == Driver.Sockets
            ? Tcp.Set("transport-class = \"CretoAkka.Sockets.SocketTransport, CretoAkka.Sockets\"")
            : "";
        return new EchoNode(CreateSystem($"akka.actor.provider = remote\n{transport}{hocon}", setups));
    }

    private protected ExtendedActorSystem CreateSystem(string hocon = "", params Setup[] setups)
    {
        var config = ConfigurationFactory.ParseString(hocon).WithFallback(Defaults);
        var system = ActorSystem.Create(
            "node", ActorSystemSetup.Create([BootstrapSetup.Create().WithConfig(config), .. setups]));
        _cleanUps.Add(system.Terminate);
        return (ExtendedActorSystem)system;
    }
}

internal static class Tcp
{
    /// <summary>Some containers have no IPv6.</summary>
    public static bool HasIPv6 { get; } = IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses()
        .Any(unicast => unicast.Address.Equals(IPAddress.IPv6Loopback));

    /// <summary>Puts settings into the transport's section.</summary>
    public static string Set(string settings) => $"\n{TransportSettings.Section} {{ {settings} }}\n";

    public static TcpClient Dial(Address address) => new(address.Host!, address.Port!.Value);

    /// <summary>Reads until the other end closes or resets the connection.</summary>
    public static async Task EndsAsync(this TcpClient client)
    {
        var failure = await Record.ExceptionAsync(
            () => client.GetStream().CopyToAsync(Stream.Null).WaitAsync(Await.Limit));
        Assert.True(failure is null or IOException, $"{failure}");
    }
}
