using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Prometheus;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Tests.Nodes;

[Trait("Category", "Long")]
public sealed class NodeSystemTests : IDisposable
{
    private readonly Keyring _keys;
    private readonly NodeSpec _spec;

    public NodeSystemTests()
    {
        var group = new ReplicaGroup(["node-1", "node-2", "node-3", "node-4"]);
        _keys = new Keyring(group.Replicas.Concat(group.Replicas.SelectMany(ClientNames.Of)));
        var address = NodeAddress.Local(FreePorts.One());
        _spec = new NodeSpec
        {
            Name = "node-1",
            Listen = address,
            Addresses = group.Replicas.ToDictionary(name => name, _ => address),
            Config = ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF }"),
            Group = group,
            Keys = _keys,
            Ledger = new Ledger(),
            Gateway = new GatewaySettings(),
            Replica = _ => new ReplicaLife(new Replica(
                group, ReplicaSettings.Default, _keys.SignerOf("node-1"), _keys, new KeyValueStore())),
            Registry = global::Prometheus.Metrics.NewCustomRegistry(),
            OnEvent = _ => { },
        };
    }

    public void Dispose() => _keys.Dispose();

    [Fact]
    public async Task A_node_with_invalid_circuit_settings_releases_its_port()
    {
        var wrong = _spec with { Overlay = ConfigurationFactory.ParseString("creto.circuit-breaker.timeout = never") };

        Assert.Throws<Configuration.CretoConfigurationException>(() => NodeSystem.Start(wrong, ReplicaMode.Voting));

        await BeginsInTheEndAsync();
    }

    [Fact]
    public async Task A_node_whose_metrics_registry_is_in_use_releases_its_port()
    {
        using (PrometheusCircuitMetrics.Create(_spec.Registry, Configuration.CretoSettings.Reference.Metrics))
            Assert.Throws<InvalidOperationException>(() => NodeSystem.Start(_spec, ReplicaMode.Voting));

        await BeginsInTheEndAsync();
    }

    [Fact]
    public async Task A_node_that_fails_late_in_its_start_also_releases_its_metrics()
    {
        var wrong = _spec with { Keys = new Keyless(_keys) };

        Assert.Throws<NotSupportedException>(() => NodeSystem.Start(wrong, ReplicaMode.Voting));

        await BeginsInTheEndAsync();
    }

    [Fact]
    public async Task No_message_of_another_node_ends_the_replica_or_its_gateway()
    {
        await using var node = NodeSystem.Start(
            _spec with { Overlay = ConfigurationFactory.ParseString("akka { loglevel = WARNING, loggers = [] }") },
            ReplicaMode.Voting);
        var warnings = Inbox.Create(node.Actors);
        node.Actors.EventStream.Subscribe(warnings.Receiver, typeof(Akka.Event.Warning));
        using var other = ActorSystem.Create("other", """
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            """);

        foreach (var actor in new[] { "replica", "gateway", "creto" })
        {
            var path = $"akka.tcp://node-1@{_spec.Listen}/user/{actor}";
            foreach (var end in new object[] { Kill.Instance, PoisonPill.Instance })
            {
                other.ActorSelection(path).Tell(end);
                ((ExtendedActorSystem)other).Provider.ResolveActorRef(path).Tell(end);
            }
        }
        other.ActorSelection($"akka.tcp://node-1@{_spec.Listen}/user/replica").Tell(new Last());

        while (!$"{warnings.Receive(Await.Limit)}".Contains("serializer 1 ", StringComparison.Ordinal))
        {
            // The connection keeps order, so the warning about Last shows that the earlier messages have arrived.
        }
        Assert.NotNull(await node.StatusAsync());
        Assert.False(node.ActorEnded.IsCompleted);
        await other.Terminate();
    }

    // Serialized by Akka's fallback serializer.
    private sealed record Last;

    // Starting a new node shows that the port and the registry were released.
    private async Task BeginsInTheEndAsync()
    {
        await Await.ThatAsync(() => !Listens(_spec.Listen.Port), "the port is left");
        await NodeSystem.Start(_spec, ReplicaMode.Voting).DisposeAsync();
    }

    private static bool Listens(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Connect(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    // Has no signers. This makes startup fail late, because the signers of the node's clients are requested last.
    private sealed class Keyless(Keyring keys) : INodeKeys
    {
        public Pbft.Signing.ISigner SignerOf(string id) => throw new NotSupportedException(id);

        public Authentication.IPeerAuthenticator AuthenticatorOf(string id, IEnumerable<string> peers) =>
            keys.AuthenticatorOf(id, peers);

        public bool Verify(string signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
            keys.Verify(signer, message, signature);
    }
}
