using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Experiments.Agreement;

/// <summary>
/// A worker process that runs a replica. It reads one command per line from standard input, replies to each, and exits
/// when the input ends.
/// </summary>
internal sealed class ReplicaWorker(WorkerSpec spec, TextReader input, TextWriter output) : IAsyncDisposable
{
    private readonly ArrivalLog _executed = new();
    private readonly List<IAsyncDisposable> _parts = [];
    private readonly ConcurrentQueue<TimeSpan> _trips = [];
    private readonly ConcurrentQueue<TimeSpan> _advice = [];
    private readonly Keyring _keys = new([.. spec.Group, .. spec.Group.SelectMany(ClientNames.Of)], spec.Secret);
    private RequestStream? _requests;
    private RoundTrips? _roundTrips;
    private MeasuredLinks? _links;

    /// <summary>Runs until there is no more input.</summary>
    public async Task<int> RunAsync()
    {
        // Without an authenticator reports about a primary do not count, so there is no advice.
        var circuitsSetup = new PeerCircuitsSetup
        {
            Authenticator = spec.IsAdvised ? _keys.AuthenticatorOf(spec.Name, spec.Group.Remove(spec.Name)) : null,
        };
        // The experiment reaches its workers by plain Tell, on this machine only.
        var config = WorkerConfig.Of(spec).WithFallback("akka.remote.keys-protect-remoting = off");
        var system = ActorSystem.Create(spec.Name, BootstrapSetup.Create().WithConfig(config).And(circuitsSetup));
        try
        {
            var circuits = PeerCircuits.Get(system);
            system.ActorOf(Props.Create(() => new CircuitWatcher(Note)), "watcher");
            system.ActorOf(SinkActor.Props(new ArrivalLog()), SinkActor.Name); // It answers pings.
            await Say(new WorkerReady(((ExtendedActorSystem)system).Provider.DefaultAddress.Port ?? 0));
            while (await input.ReadLineAsync() is { } line)
                await Obey(line, system, circuits);
        }
        finally
        {
            await DisposeAsync();
            await system.Terminate();
        }
        return 0;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var part in _parts)
            await part.DisposeAsync();
        _parts.Clear();
    }

    private async Task Obey(string line, ActorSystem system, PeerCircuits circuits)
    {
        switch (line.Split(' ', 2))
        {
            case ["join", var peers]:
                Join(system, circuits, JsonSerializer.Deserialize<ImmutableArray<PeerAddress>>(peers));
                break;
            case ["go"] when _requests is not null:
                _requests.Start();
                _roundTrips!.Start();
                break;
            case ["force-open", var peer]:
                // One peer is already silent. Isolating a second exceeds the fault tolerance, so override the budget.
                circuits.ForceOpen(peer, overrideBudget: true);
                break;
            case ["reset", var peer]:
                circuits.Reset(peer);
                break;
            case ["slow", var milliseconds] when _links is not null:
                _links.Delay = TimeSpan.FromMilliseconds(int.Parse(milliseconds, CultureInfo.InvariantCulture));
                break;
            case ["view"] when _links is not null:
                await Say(new ViewReport(_links.View));
                return;
            case ["stop"] when _requests is not null:
                await Say((await _requests.StopAsync()) with
                {
                    RoundTrips = _roundTrips!.All,
                    Trips = [.. _trips],
                    Advice = [.. _advice],
                    Views = _links!.Notes,
                });
                return;
            case ["write", var file]:
                await Say(new ReceiverReport(_executed.Write(file)));
                return;
            default:
                throw new ExperimentException($"A replica of an experiment cannot obey '{line}'.");
        }
        await Say(new WorkerReady(0));
    }

    private void Note(object happened)
    {
        var (peer, notes) = happened switch
        {
            CircuitProtocol.CircuitOpened opened => (opened.Peer, _trips),
            CircuitProtocol.IsolationRefused refused => (refused.Peer, _trips),
            QuorumProtocol.PrimarySuspected advice => (advice.Primary, _advice),
            _ => (default, _advice),
        };
        if (peer == AgreementGroup.Primary)
            notes.Enqueue(MachineClock.Now);
    }

    private void Join(ActorSystem system, PeerCircuits circuits, ImmutableArray<PeerAddress> peers)
    {
        var (group, ledger) = (new ReplicaGroup(spec.Group), new Ledger());
        _links = new MeasuredLinks(LinksOf(system, circuits, peers));
        var settings = new GatewaySettings();
        var mode = ReplicaMode.Voting;
        var gateway = system.ActorOf(
            GatewayActor.Props(
                settings,
                [.. ClientNames.Of(spec.Name).Select(_keys.SignerOf)],
                () => new ReplyCollector(group, _keys, ClientNames.PerNode),
                ledger,
                TimeProvider.System),
            "gateway");
        system.ActorOf(
            ReplicaActor.Props(
                () =>
                {
                    var own = ReplicaSettings.Default with { Mode = mode, ViewTimeout = spec.ViewTimeout };
                    // An actor that is restarted after a fault has forgotten what it voted for.
                    mode = ReplicaMode.Recovering;
                    return new(new Replica(
                        group, own, _keys.SignerOf(spec.Name), _keys, new StampedStore(_executed)));
                },
                _links, ledger, gateway, ReplyDesk.Closed, TimeProvider.System),
            PeerAddress.ReplicaName);
        _requests = new RequestStream(
            new Gateway(gateway, settings.Timeout + TimeSpan.FromSeconds(1)), spec.WritesOneByOne);
        _roundTrips = new RoundTrips(system, peers.First(peer => peer.Name != AgreementGroup.CutOff));
        _parts.AddRange([_requests, _roundTrips]);
    }

    private IPeerLinks LinksOf(ActorSystem system, PeerCircuits circuits, ImmutableArray<PeerAddress> peers)
    {
        switch (spec.Way)
        {
            case Way.Creto:
                circuits.SetMembership(1, spec.Group.Select(name => (PeerId)name));
                var links = new CircuitLinks((ExtendedActorSystem)system, circuits);
                links.Join(peers.Select(peer => (peer.Name, peer.ReplicaPath)));
                return links;
            case Way.Naive:
                var naive = new NaiveWay(system, circuits, peers);
                _parts.Add(naive);
                return new PlainLinks(system, peers, naive.MayTell);
            default:
                return new PlainLinks(system, peers, static _ => true);
        }
    }

    private async Task Say<T>(T answer)
    {
        await output.WriteLineAsync(JsonSerializer.Serialize(answer));
        await output.FlushAsync();
    }
}

/// <summary>Sends a replica's messages with plain Tell, and drops those that a predicate rejects.</summary>
/// <param name="system">The local actor system.</param>
/// <param name="peers">The other replicas.</param>
/// <param name="mayTell">Returns whether a message may be sent to a peer now.</param>
internal sealed class PlainLinks(ActorSystem system, IEnumerable<PeerAddress> peers, Func<string, bool> mayTell)
    : IPeerLinks
{
    private readonly ImmutableDictionary<string, ActorSelection> _peers =
        peers.ToImmutableDictionary(peer => peer.Name, peer => system.ActorSelection(peer.ReplicaPath));

    /// <inheritdoc/>
    public void Send(string replica, ProtocolFrame frame, MessageTraits traits)
    {
        if (mayTell(replica))
            _peers[replica].Tell(frame, ActorRefs.NoSender);
    }

    /// <inheritdoc/>
    public void Broadcast(ProtocolFrame frame, MessageTraits traits)
    {
        foreach (var peer in _peers.Keys)
            Send(peer, frame, traits);
    }

    /// <inheritdoc/>
    public void RecordEvidence(string replica, EvidenceKind kind, object proof)
    {
        // Plain links do not isolate peers on evidence.
    }

    /// <inheritdoc/>
    public string? ProvenSender(IActorRef? sender) => null;

    /// <inheritdoc/>
    public void AdvanceWatermark(string lane, long instance)
    {
        // Plain links have no queues to prune.
    }
}

/// <summary>A key-value store that also logs when each request was executed.</summary>
/// <remarks>
/// The log is not part of the state, so the replicas' digests agree although their timestamps differ.
/// </remarks>
internal sealed class StampedStore(ArrivalLog executed) : IStateMachine
{
    private readonly KeyValueStore _store = new();

    /// <inheritdoc/>
    public Bytes Apply(ReadOnlySpan<byte> operation)
    {
        if (KeyValueOperation.TryDecode(operation) is KeyValueOperation.Put { Value: { Length: Vote.Size } value })
        {
            var vote = new Vote(value.Span.ToArray());
            executed.Add(new Arrival(vote.Key, vote.Version, vote.Stamp, MachineClock.Now));
        }
        return _store.Apply(operation);
    }

    /// <inheritdoc/>
    public Digest Digest() => _store.Digest();

    /// <inheritdoc/>
    public Bytes Snapshot() => _store.Snapshot();

    /// <inheritdoc/>
    public bool TryRestore(Bytes snapshot) => _store.TryRestore(snapshot);
}
