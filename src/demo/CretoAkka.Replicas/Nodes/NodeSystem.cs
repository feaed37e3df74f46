using System.Globalization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Prometheus;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;
using CretoAkka.Sessions;

namespace CretoAkka.Replicas.Nodes;

/// <summary>One incarnation of a node: an actor system with its circuits, replica and gateway. Thread-safe.</summary>
internal sealed class NodeSystem : IAsyncDisposable
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    // Readiness probes, such as those of Kubernetes, time out after one second.
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromMilliseconds(800);

    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _replica;
    private readonly PrometheusCircuitMetrics _metrics;
    private readonly CircuitLinks _links;
    private readonly NodeSpec _spec;

    private NodeSystem(NodeSpec spec, ReplicaMode mode, ActorSystem system, PrometheusCircuitMetrics metrics)
    {
        (_spec, _system, _metrics) = (spec, (ExtendedActorSystem)system, metrics);
        Circuits = PeerCircuits.Get(system);
        Circuits.ExportTo(metrics);
        _links = new CircuitLinks(_system, Circuits);
        system.ActorOf(Props.Create(() => new CircuitWatcher(spec.OnEvent)), "circuit-watcher");
        var gateway = system.ActorOf(GatewayProps(spec), "gateway");
        _replica = system.ActorOf(ReplicaProps(spec, mode, gateway, _links), "replica");
        ActorEnded = FirstToEndAsync(_replica, gateway);
        Gateway = new Gateway(gateway, spec.Gateway.Timeout + TimeSpan.FromSeconds(1));
    }

    public PeerCircuits Circuits { get; }

    /// <summary>The store, for users of this node.</summary>
    public Gateway Gateway { get; }

    /// <summary>Completes when the actor system has terminated.</summary>
    public Task Terminated => _system.WhenTerminated;

    /// <summary>Completes with the actor's name when the replica actor or the gateway actor stops.</summary>
    public Task<string> ActorEnded { get; }

    /// <summary>Starts a node.</summary>
    /// <param name="spec">The node's settings and dependencies.</param>
    /// <param name="mode">Must be Recovering, unless the replica has a store or has never voted.</param>
    public static NodeSystem Start(NodeSpec spec, ReplicaMode mode)
    {
        var config = spec.Overlay
            .WithFallback(RemoteConfig.Of(spec.Listen, spec.Addresses[spec.Name])).WithFallback(spec.Config);
        var setup = ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(config),
            new PeerCircuitsSetup
            {
                Authenticator = spec.Keys.AuthenticatorOf(spec.Name, spec.Peers),
                Application = null, // Replicas have their own serializer, and peers must not send local messages.
            });
        return Over(ActorSystem.Create(spec.SystemName, setup), spec, mode);
    }

    // Cleans up if startup fails, so that no listening actor system or stale metrics remain.
    private static NodeSystem Over(ActorSystem system, NodeSpec spec, ReplicaMode mode)
    {
        PrometheusCircuitMetrics? metrics = null;
        try
        {
            metrics = PrometheusCircuitMetrics.Create(spec.Registry, PeerCircuits.Get(system).Settings.Metrics);
            return new NodeSystem(spec, mode, system, metrics);
        }
        catch
        {
            metrics?.Dispose();
            ((ExtendedActorSystem)system).Abort();
            throw;
        }
    }

    /// <summary>Declares the membership and adds the other nodes as peers.</summary>
    public void Join()
    {
        Circuits.SetMembership(epoch: 1, _spec.Peers.Append(_spec.Name).Select(name => (PeerId)name));
        _links.Join(_spec.Peers.Select(peer => (peer, _spec.AddressOf(peer))));
    }

    public ActorSystem Actors => _system;

    /// <summary>Hands the replica a request of a client that fetches the reply itself.</summary>
    public void Submit(SignedMessage request) => _replica.Tell(new ReplicaProtocol.Submit(request, ToAll: false));

    /// <summary>Returns the replica's status, or null if the node is down.</summary>
    public Task<ReplicaProtocol.ReplicaStatus?> StatusAsync() =>
        AskAsync<ReplicaProtocol.ReplicaStatus>(ReplicaProtocol.GetStatus.Instance, StatusTimeout);

    /// <summary>Returns the replica's mode and progress, or null if it does not respond.</summary>
    public Task<ReplicaProtocol.ReplicaProgress?> ProgressAsync() =>
        AskAsync<ReplicaProtocol.ReplicaProgress>(ReplicaProtocol.GetProgress.Instance, ProgressTimeout);

    private async Task<T?> AskAsync<T>(object question, TimeSpan patience)
        where T : class
    {
        if (Terminated.IsCompleted)
            return null;
        using var limit = new CancellationTokenSource(patience);
        try
        {
            return await PrivateQuestion.AskAsync<T>(_system, _replica, question, limit.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>
    /// Simulates a Byzantine replica: signs and broadcasts two conflicting votes for one sequence number. They are
    /// COMMITs, because a primary's PREPAREs are ignored.
    /// </summary>
    /// <param name="view">The view of the votes.</param>
    /// <param name="sequence">The sequence number of the votes.</param>
    public void Equivocate(long view, long sequence)
    {
        var signer = _spec.Keys.SignerOf(_spec.Name);
        foreach (var digest in new[] { Digest.Of("one"u8), Digest.Of("another"u8) })
        {
            var vote = SignedMessage.Sign(new Commit(_spec.Name, view, sequence, digest), signer);
            _links.Broadcast(new ProtocolFrame(vote.Encoded.Span.ToArray()), MessageTraits.Default);
        }
    }

    /// <summary>Simulates a crash. Unlike a shutdown, this does not notify the peers.</summary>
    public async Task AbortAsync()
    {
        _system.Abort();
        await Terminated;
    }

    /// <summary>Shuts the node down and removes its metrics from the registry.</summary>
    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        _metrics.Dispose();
    }

    private static async Task<string> FirstToEndAsync(params IActorRef[] actors)
    {
        var ends = Array.ConvertAll(actors, actor => actor.WatchAsync());
        return actors[Array.IndexOf(ends, await Task.WhenAny(ends))].Path.Name;
    }

    private static Props GatewayProps(NodeSpec spec) => GatewayActor.Props(
        spec.Gateway,
        ClientNames.Of(spec.Name).Select(spec.Keys.SignerOf).ToArray(),
        () => new ReplyCollector(spec.Group, spec.Keys, ClientNames.PerNode),
        spec.Ledger,
        TimeProvider.System);

    private static Props ReplicaProps(
        NodeSpec spec, ReplicaMode mode, IActorRef gateway, CircuitLinks links) => ReplicaActor.Props(
        () =>
        {
            var life = spec.Replica(mode);
            // An actor that is restarted after a fault has forgotten what it voted for.
            mode = ReplicaMode.Recovering;
            return life;
        },
        links,
        spec.Ledger,
        gateway,
        spec.Desk,
        TimeProvider.System).WithMailbox("akka.actor.mailbox.creto-fair");
}

/// <summary>The node's Akka.Remote configuration. Contains no settings that a user would change.</summary>
internal static class RemoteConfig
{
    /// <summary>Binds to <paramref name="listen"/> and advertises <paramref name="reached"/>.</summary>
    public static Config Of(NodeAddress listen, NodeAddress reached) => ConfigurationFactory.ParseString(string.Create(
        CultureInfo.InvariantCulture,
        $$"""
        akka {
          actor {
            provider = remote
            serializers { pbft = "{{Name(typeof(ProtocolFrameSerializer))}}" }
            serialization-bindings {
              "{{Name(typeof(ProtocolFrame))}}" = pbft
              "{{Name(typeof(RequestCall))}}" = pbft
              "{{Name(typeof(RequestTaken))}}" = pbft
            }
          }
          remote {
            log-remote-lifecycle-events = off
            # Other nodes get sessions with ours, and give no orders. A peer with session = off is told plainly, at its
            # replica's own path: each frame is signed, and what the replica is told from inside is not let in.
            untrusted-mode = on
            trusted-selection-paths = ["/user/replica"]
            # Nor do they end an actor: Akka alone lets a Kill in. It does not find a type with a space in its name.
            adapters.creto = "{{Name(typeof(RemoteFilter)).Replace(" ", "", StringComparison.Ordinal)}}"
            dot-netty.tcp {
              applied-adapters = ["creto"]
              hostname = "{{listen.Host}}"
              port = {{listen.Port}}
              public-hostname = "{{reached.Host}}"
              public-port = {{reached.Port}}
              # Consensus messages are small and wait for each other: 40 ms in a batch would be four times a commit.
              batching.enabled = off
              client-socket-worker-pool { pool-size-min = 1, pool-size-max = 2 }
              server-socket-worker-pool { pool-size-min = 1, pool-size-max = 2 }
            }
          }
        }
        """));

    private static string Name(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}
