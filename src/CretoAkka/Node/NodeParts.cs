using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Authentication;
using CretoAkka.Budget;
using CretoAkka.Calls;
using CretoAkka.Channels;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Latency;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Quorums;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Inbound;
using CretoAkka.StandIns;
using CretoAkka.Transports;

namespace CretoAkka;

/// <summary>Builds the parts of one instance of circuits, connects them, and starts them.</summary>
internal sealed class NodeParts
{
    // The part of a frame, in bytes, that is kept free for headers. A single message must fit into the rest.
    private const int FrameOverhead = 4096;
    private const int DefaultFrameSize = 128_000;

    private readonly PeerCircuitsSetup _setup;
    private readonly ILoggingAdapter _log;
    private readonly NodeClock _clock;
    private readonly SharedBudget _budget;
    private readonly CircuitMeter? _meter;
    private readonly QuorumWatch _quorum;
    private readonly BackpressureSender _backpressure;

    /// <summary>Builds the parts that need no actor.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings of the instance.</param>
    /// <param name="setup">What the application has set in code.</param>
    /// <param name="instance">The name of the instance.</param>
    /// <param name="source">Reads the settings again, if they have a source.</param>
    public NodeParts(
        ExtendedActorSystem system, CretoSettings settings, PeerCircuitsSetup setup, string instance,
        SettingsSource? source = null)
    {
        StartChecks.Require(system, settings, setup);
        AkkaDefaults.Inject(system);
        (System, Instance, _setup, _clock) = (system, instance, setup, new(setup.Time));
        _log = instance.Length == 0
            ? Logging.GetLogger(system, typeof(PeerCircuits))
            : Logging.GetLogger(system, $"{typeof(PeerCircuits).FullName}.{instance}");
        var self = settings.Node.Length > 0 ? settings.Node : system.Name;
        var codec = CreateCodec(settings.Session);
        var cluster = new ClusterStatus(ExpectedSensors.Has(system, instance));
        Registrations = new(codec, system.Scheduler, _log);
        Slots = new(_clock, settings.Peers.Values.Append(settings.Default).Min(LatencyActor.TickOf)) { Log = _log };
        var isolation = new LocalIsolation(
            () => Peers!.Gates, settings.Quorum.LocalIsolationWindow,
            isSuspected => Supervisor?.Tell(new PeerSupervisor.IsolationChanged(isSuspected)));
        Groups = new(self, settings.Quorum.FaultModel, peer => Peers!.Find(peer), () => Peers!.Membership);
        _budget = new(
            settings.Isolation, peer => Peers!.Find(peer), isolation,
            () => Supervisor?.Tell(new PeerSupervisor.BudgetFreed()), cluster) { Groups = Groups };
        _meter = settings.Metrics.Enabled ? new(self, instance, settings.Metrics, MetricsSnapshot) : null;
        Export = new(_meter, _log);
        Peers = new(new(settings, self), _clock, _budget, Export, Slots, _log);
        (Addresses, Updates) = (new(Peers), new(Peers, new(_log), new(_log)));
        Calls = new(Peers, _clock, Slots, _log);
        Clients = new(Peers, Calls, Slots, _clock, _log);
        Alternatives = new(Peers.Gates, self, _clock, settings.Fallback, Peers.IsMember);
        Context = CreateContext(self, codec, cluster);
        ClassSwitch.Of(system).Add(codec, IsProtected);
        _backpressure = new(Context, _clock);
        var faultModel = new FaultModelAdvice(Peers.Settings.Quorum, _log);
        Asks = new(system, Context, Peers, Export, faultModel, setup.Schedule);
        _quorum = new(_budget, isolation, Peers.Find, _clock) { Instance = instance };
        Members = new(Peers, Updates, _budget, Groups, _quorum, Context, faultModel, _log);
        Reloads = new(system, source, Peers, _budget, Members, _log, Context);
    }

    public ExtendedActorSystem System { get; }

    public string Instance { get; }

    public PeerTable Peers { get; }

    public PeerAddresses Addresses { get; }

    public SettingsUpdates Updates { get; }

    public NodeContext Context { get; }

    public SlotTable Slots { get; }

    public CallRunner Calls { get; }

    public ClientCalls Clients { get; }

    public QuorumAsks Asks { get; }

    public Members Members { get; }

    public GroupTable Groups { get; }

    public Alternatives Alternatives { get; }

    public RegistrationCheck Registrations { get; }

    public MetricsExport Export { get; }

    public SettingsReloads Reloads { get; }

    /// <summary>Created by <see cref="Start"/>.</summary>
    public IActorRef Supervisor { get; private set; } = null!;

    public MessageSender Sender => field ??= new(Peers, Context, Slots, _backpressure, Supervisor);

    public HealthChecks HealthChecks { get; private set; } = null!;

    public OwnConnections Connections => field ??= new(System, Peers, Addresses, Context);

    public PeerReporter Reporter => field ??= new(Peers);

    public NodeMemory Memory => field ??= new(Peers, _budget, _clock);

    public bool HasKeys => _setup.Authenticator is not null;

    private bool IsProtected => HasKeys
        || System.Settings.Config.GetBoolean("akka.remote.untrusted-mode")
        || RemoteFilter.Protects(System);

    /// <summary>Starts the actors, lets messages in, and adds the peers and members of the settings.</summary>
    public void Start(PeerCircuits facade)
    {
        var (settings, here) = (Peers.Settings, System.Provider.DefaultAddress);
        StartActors(facade);
        InboundEntryPoint.Open(System, Peers, Context, Supervisor);
        PathEntryPoint.Open(System, Peers, Context, Supervisor.Path.Name, IsProtected);
        Schedule();
        if (_setup.Time == TimeProvider.System) // A virtual clock may stand still, so that the flush never times out.
            ShutdownFlush.Register(System, Supervisor, settings.Session.FlushTimeout, _log);
        DowningCheck.Run(System.Settings, settings.Session, _log);
        Registrations.CheckNow(
            [.. _setup.Messages.Types, .. MessageNames.NamedIn(settings.Session, _setup.Application).Types]);
        foreach (var peer in settings.SortedPeers)
        {
            if (!StartChecks.IsSelf(peer, settings.Peers[peer].Address, Context.Name, here, _log))
                Peers.AddListed(peer);
        }
        if (settings.Quorum.Members.Count > 0)
            Members.Declare(settings.Quorum.Epoch, settings.Quorum.Members);
        NodeMemory.Keep(facade, settings.Memory);
        Context.Authentication.CheckOwnKey(Context.Name);
        Context.HasStarted = true;
    }

    /// <summary>Returns the metrics of the node. It takes no lock, so that a scrape waits for nobody.</summary>
    public NodeFacts MetricsSnapshot() => new()
    {
        Quorum = Members.StatsOf(_budget.Now),
        Peers = Peers.Gates.Aggregate(
            default(Counts<CircuitState>), static (counts, gate) => counts.Plus(gate.Circuit.State)),
        Unauthenticated = Context.Authentication.Dropped,
        Held = Alternatives.Held,
        QuorumAsks = Export.QuorumAsks,
        Groups = Groups.Counts(),
        Strangers = Context.MessageLog.UnknownPeerRefusals,
    };

    private void StartActors(IPeerCommands commands)
    {
        Supervisor = Child(
            System.Guardian, PeerSupervisor.Props(commands, Peers, _quorum, Context), SupervisorName.Of(Instance));
        HealthChecks = new(Peers, Calls, Supervisor);
        var primary = Child(Supervisor, PrimaryWatch.Props(Peers.Find, _budget, _clock, Context), "primary");
        Peers.Actors.Context = new(
            Context,
            Supervisor,
            Child(Supervisor, LatencyActor.Props(Slots.Tick), "latency"),
            Child(Supervisor, FallbackRouter.Props(Alternatives, new(Context, Alternatives), _clock), "fallback"),
            RemoteSensor.Subscribe(System, Child(Supervisor, RemoteSensor.Props(Peers, Publish), "remote")),
            primary);

        static IActorRef Child(IActorRef parent, Props props, string name) =>
            ActorCreation.Create(parent, props.BesideRemoting(parent), name);
    }

    private PayloadCodec CreateCodec(SessionSettings session)
    {
        var size = System.Settings.Config.GetByteSize(PayloadCodec.FrameSizeKey, DefaultFrameSize) ?? DefaultFrameSize;
        var frame = (int)size - FrameOverhead;
        var messages = MessageNames.TableOf(_setup.Messages, _setup.Application, session);
        return new(System, frame, messages, session.TrustedPeers)
        {
            MaxMessageBytes = session.MaxMessageBytesWith(frame),
        };
    }

    private NodeContext CreateContext(string name, PayloadCodec codec, ClusterStatus cluster)
    {
        var (settings, nextNonce) = (Peers.Settings, _setup.NextNonce ?? Nonces.Next);
        // A test in virtual time often loads the addresses of a real node, and expects no network.
        var provider = _setup.Time == TimeProvider.System ? new ProviderCheck(System, _log) : null;
        var streams = new DirectStreams(System, name);
        var authentication = new NodeAuthentication(
            _setup.Authenticator, _log,
            (peer, contradiction) => Members.ReportEvidence(peer, EvidenceKind.SessionViolation, contradiction));
        return new(
            name, (long)nextNonce(), settings, codec, new(_setup.Traits), new(settings.Fallback),
            address => _setup.Connect?.Invoke(System, address) ?? ConnectThroughAkka(address),
            nextNonce, authentication, Publish, new(System, _clock, Publish))
        {
            Clock = _clock,
            Cluster = cluster,
            Carriers = new(System, name, settings.Session.Detours, Peers, new(_log, Publish)),
            Heap = new(settings.Fallback.MemoryBytes, _setup.Heap),
            Streams = streams,
            OpenPaths = new(name, HasKeys, () => Peers.Settings, Peers.Replicas),
            Recipients = new(System),
            StuckTargets = new(_clock),
            TimerLateness = WakeUp.MaxLateness(System),
            Peers = Peers,
            StandIns = Alternatives,
        };

        RemoteTransport ConnectThroughAkka(string address)
        {
            provider?.Run(address);
            return new(System, address, SupervisorName.Of(Instance), streams);
        }
    }

    private void Schedule()
    {
        var sweeps = new SweepTimer(System.Scheduler, Slots);
        Slots.TickShortened = sweeps.Restart;
        sweeps.Restart();
        System.RegisterOnTermination(() =>
        {
            sweeps.Stop();
            _backpressure.Close();
            Asks.Close();
            _meter?.Dispose();
        });
    }

    // Events of a named instance are wrapped. Otherwise subscribers would mistake them for events of the unnamed
    // instance. In a fair mailbox, an event about a peer keeps its place among that peer's messages.
    private void Publish(object @event)
    {
        var peer = @event switch
        {
            CircuitProtocol.IEvent e => e.Peer,
            QuorumProtocol.EvidenceReported e => e.Peer,
            QuorumProtocol.PrimarySuspected e => e.Primary,
            QuorumProtocol.PrimarySuspicionEnded e => e.Primary,
            _ => (PeerId?)null,
        };
        using (FairMailbox.From(peer, peer is { } name ? Peers.Find(name) : null))
            System.EventStream.Publish(Instance.Length == 0 ? @event : new InstanceEvent(Instance, @event));
    }
}
