using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>
/// Four replicas and their gateways, in actor systems without a network. Messages are passed directly or dropped.
/// </summary>
internal sealed class LocalReplicas : IAsyncDisposable
{
    private readonly Dictionary<string, ActorSystem> _systems = [];
    private readonly Dictionary<string, IActorRef> _replicas = [];
    private readonly HashSet<string> _deaf = [];

    public LocalReplicas(GatewaySettings settings)
    {
        Group = new ReplicaGroup(["node-1", "node-2", "node-3", "node-4"]);
        Keys = new Keyring(Group.Replicas.Concat(Group.Replicas.SelectMany(ClientNames.Of)));
        foreach (var name in Group.Replicas)
            Start(name, settings);
    }

    public ReplicaGroup Group { get; }

    public Keyring Keys { get; }

    public Ledger Ledger { get; } = new();

    /// <summary>The evidence that replicas have reported against each other.</summary>
    public ConcurrentQueue<(string By, string Whom, EvidenceKind Kind)> Charged { get; } = [];

    /// <summary>The messages sent to a single replica.</summary>
    public ConcurrentQueue<(string From, string To, MessageKind Kind)> Sent { get; } = [];

    /// <summary>The watermarks that each replica has given its links.</summary>
    public ConcurrentQueue<(string By, string Lane, long Instance)> Watermarks { get; } = [];

    public Dictionary<string, Gateway> Gateways { get; } = [];

    /// <summary>Drops all further messages from other replicas to this replica.</summary>
    public void Deafen(string replica)
    {
        lock (_deaf)
            _deaf.Add(replica);
    }

    /// <summary>Delivers a message to a replica as if it came from the network.</summary>
    public void Tell(string replica, SignedMessage message) =>
        Tell(replica, message, provenBy: null);

    /// <summary>Delivers a message as if it came over the authenticated session of another replica.</summary>
    public void Tell(string replica, SignedMessage message, string? provenBy) => _replicas[replica].Tell(
        new ProtocolFrame(message.Encoded.Span.ToArray()), provenBy is null ? ActorRefs.NoSender : _replicas[provenBy]);

    /// <summary>Tells a replica that a peer has recovered, as its circuits would.</summary>
    public void Recover(string replica, string peer) =>
        _systems[replica].EventStream.Publish(new CircuitProtocol.PeerRecovered(peer));

    /// <summary>The primaries and views that each replica has reported to its links.</summary>
    public ConcurrentQueue<(string By, string Primary, long View)> Primaries { get; } = [];

    /// <summary>Whether the circuits suspect the peers only because calls to them fail.</summary>
    public bool FailOnlyCalls { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Tells a replica that the primary of a view is suspected, as its circuits would.</summary>
    public void Suspect(string replica, string primary, long view) =>
        _systems[replica].EventStream.Publish(new QuorumProtocol.PrimarySuspected(primary, view));

    /// <summary>Tells a replica that its message to a peer was refused, as its circuits would.</summary>
    public void Refuse(string replica, string peer, SignedMessage message, string reason) =>
        _systems[replica].EventStream.Publish(new CircuitProtocol.MessageRefused(
            peer, new ProtocolFrame(message.Encoded.Span.ToArray()), reason));

    /// <summary>Returns an inbox for the errors that a node logs from now on.</summary>
    public Inbox Errors(string replica) => Logged<Akka.Event.Error>(replica);

    /// <summary>Returns an inbox for the warnings that a node logs from now on.</summary>
    public Inbox Warnings(string replica) => Logged<Akka.Event.Warning>(replica);

    private Inbox Logged<T>(string replica)
        where T : Akka.Event.LogEvent
    {
        var inbox = Inbox.Create(_systems[replica]);
        _systems[replica].EventStream.Subscribe(inbox.Receiver, typeof(T));
        return inbox;
    }

    /// <summary>Logs an unrelated error on a node.</summary>
    public void Fail(string replica, string what) =>
        _systems[replica].EventStream.Publish(new Akka.Event.Error(null, "test", GetType(), what));

    public void Heal(string replica)
    {
        lock (_deaf)
            _deaf.Remove(replica);
    }

    public Task<ReplicaProtocol.ReplicaStatus> StatusAsync(string replica) =>
        _replicas[replica].Ask<ReplicaProtocol.ReplicaStatus>(ReplicaProtocol.GetStatus.Instance, Await.Limit);

    public async Task SameAsync()
    {
        await Await.ThatAsync(
            () => Group.Replicas.Select(name => StatusAsync(name).Result.Executed).Distinct().Count() == 1,
            "all replicas have executed the same");
        Assert.Single(Group.Replicas.Select(name => StatusAsync(name).Result)
            .Select(status => (status.State, status.History)).Distinct());
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Values.Select(system => system.Terminate()));
        Keys.Dispose();
    }

    private void Start(string name, GatewaySettings settings)
    {
        var system = _systems[name] = ActorSystem.Create(
            name, "akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [] }");
        var gateway = system.ActorOf(
            GatewayActor.Props(
                settings,
                [.. ClientNames.Of(name).Select(Keys.SignerOf)],
                () => new ReplyCollector(Group, Keys, ClientNames.PerNode),
                Ledger,
                TimeProvider.System),
            "gateway");
        Gateways[name] = new Gateway(gateway, Await.Limit);
        _replicas[name] = system.ActorOf(
            ReplicaActor.Props(
                () => new ReplicaLife(new Replica(
                    Group, ReplicaSettings.Default, Keys.SignerOf(name), Keys, new KeyValueStore())),
                new Links(this, name),
                Ledger,
                gateway,
                ReplyDesk.Closed,
                TimeProvider.System),
            "replica");
    }

    private void Deliver(string from, string to, ProtocolFrame frame)
    {
        lock (_deaf)
        {
            if (!_deaf.Contains(to) && !_deaf.Contains(from) && _replicas.TryGetValue(to, out var replica))
                replica.Tell(frame);
        }
    }

    private sealed class Links(LocalReplicas all, string self) : IPeerLinks
    {
        public void Send(string replica, ProtocolFrame frame, MessageTraits traits)
        {
            if (SignedMessage.TryDecode(frame.Bytes, out var message, out _))
                all.Sent.Enqueue((self, replica, message.Message.Kind));
            all.Deliver(self, replica, frame);
        }

        public void RecordEvidence(string replica, EvidenceKind kind, object proof) =>
            all.Charged.Enqueue((self, replica, kind));

        public string? ProvenSender(IActorRef? sender) =>
            all._replicas.FirstOrDefault(replica => replica.Value.Equals(sender)).Key;

        public void AdvanceWatermark(string lane, long instance) => all.Watermarks.Enqueue((self, lane, instance));

        public bool FailsOnlyCalls(string replica) => all.FailOnlyCalls;

        public void SetPrimary(string replica, long view) => all.Primaries.Enqueue((self, replica, view));

        public void Broadcast(ProtocolFrame frame, MessageTraits traits)
        {
            foreach (var replica in all.Group.Replicas.Where(replica => replica != self))
                all.Deliver(self, replica, frame);
        }
    }
}
