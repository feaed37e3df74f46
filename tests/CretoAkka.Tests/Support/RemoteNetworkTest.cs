using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Tests.Support;

/// <summary>Nodes that are actor systems of their own, over real Akka.Remote on loopback.</summary>
public abstract class RemoteNetworkTest : TestKit
{
    /// <summary>The setting that selects DotNetty.</summary>
    public const string DotNetty =
        "akka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"";

    private const string Remote = """
        akka.loglevel = ERROR
        akka.stdout-loglevel = OFF
        akka.actor.provider = remote
        akka.remote {
          retry-gate-closed-for = 1s
          log-remote-lifecycle-events = off
          dot-netty.tcp { hostname = 127.0.0.1, port = 0, batching.enabled = off, connection-timeout = 5s }
        }
        """;

    /// <summary>For <c>AwaitCondition</c>, which otherwise sleeps for a tenth of its timeout between checks.</summary>
    protected static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly List<ActorSystem> _systems = [];

    /// <summary>The setting that selects the transport of all nodes. Empty for DotNetty.</summary>
    protected virtual string Transport => "";

    protected override void AfterAll()
    {
        foreach (var system in _systems)
            Shutdown(system);
        base.AfterAll();
    }

    protected Akka.TestKit.TestProbe CreateTestProbe(RemoteNode node, string name)
    {
        var probe = CreateTestProbe();
        node.System.ActorOf(Props.Create(() => new Relay(probe)), name);
        return probe;
    }

    protected RemoteNode Node(
        string name,
        int port = 0,
        bool processed = false,
        IPeerAuthenticator? by = null,
        PeerSettings? peer = null,
        TimeSpan? probeInterval = null,
        string more = "",
        Action<ActorSystem>? before = null,
        bool isNamed = true,
        string? system = null,
        TimeProvider? time = null,
        bool detours = false,
        string? target = null)
    {
        peer ??= TestSettings.Peer with
        {
            Circuit = CircuitPolicy.Default with { OpenTimeout = TimeSpan.FromSeconds(2) },
            Session = true,
        };
        var settings = TestSettings.Of(peer) with { Node = isNamed ? name : "" };
        settings = settings with
        {
            // Room for the largest message, including its sender.
            Fallback = settings.Fallback with { MaxQueueBytes = 1 << 25, MaxTotalBytes = 1 << 25 },
            Quorum = detours && by is null ? settings.Quorum with { FaultModel = FaultModel.Crash } : settings.Quorum,
            Session = settings.Session with
            {
                AcknowledgeProcessed = processed,
                Detours = detours,
                OpenPaths = target is null ? [] : [$"/user/{target}"],
                ProbeInterval = probeInterval ?? settings.Session.ProbeInterval,
            },
        };
        var config = ConfigurationFactory.ParseString("akka.remote.dot-netty.tcp.port = "
            + port.ToString(System.Globalization.CultureInfo.InvariantCulture) + "\n" + more)
            .WithFallback($"{Remote}\n{Transport}");
        if (by is not null)
            config = RemoteProtection.Above(config).WithFallback(config);
        var started = ActorSystem.Create(system ?? name, ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(config),
            new PeerCircuitsSetup { Settings = settings, Authenticator = by, Time = time ?? TimeProvider.System }));
        _systems.Add(started);
        before?.Invoke(started);
        return new RemoteNode(started, PeerCircuits.Get(started));
    }

    protected sealed record RemoteNode(ActorSystem System, PeerCircuits Circuits)
    {
        public Address Address => ((ExtendedActorSystem)System).Provider.DefaultAddress;

        public string Root => Address.ToString();

        public int Port => Address.Port!.Value;

        public string AddressOf(string name) => Root + "/user/" + name;
    }

    protected sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef probe) => ReceiveAny(m => probe.Forward(m));
    }
}
