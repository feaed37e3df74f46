using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Budget;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Wire;

namespace CretoAkka.Peers;

/// <summary>
/// The data of a peer apart from its circuit: its name, settings, address and circuit actor. This object outlives the
/// circuit actor, and any thread may read it.
/// </summary>
internal sealed class Peer(PeerId id, PeerSettings settings)
{
    // A node checks an idle session once in each keep-alive, and counts as silent when this many checks are missing.
    private const int SilentKeepAlives = 3;

    // A flood is seen again at each reading of the mailbox, and at each frame.
    private static readonly TimeSpan FloodShownFor = TimeSpan.FromSeconds(5);

    private volatile IActorRef _actor = ActorRefs.Nobody;
    private volatile PeerOrigin? _origin;
    private volatile Peer? _successor;
    private volatile ParsedTarget? _target;
    private PeerRole _role = PeerRole.Added;
    private IActorRef? _reference;
    private volatile HealthCheck? _healthCheck;
    private SendCredit? _credit;
    private DetourIntake? _intake;
    private PeerAnswers? _answers;
    private long _candidateAt;
    private long _floodedAt;

    /// <summary>The name of the peer.</summary>
    public PeerId Id => id;

    /// <summary>Who holds the peer, and how it was used.</summary>
    public PeerRole Role => Volatile.Read(ref _role);

    /// <summary>Whether the peer has the name of this node.</summary>
    public bool IsSelf { get; private set; }

    /// <summary>The settings of the peer. Only its gate changes them.</summary>
    public volatile PeerSettings Settings = settings;

    /// <summary>
    /// The peer's address. Null if the peer is used only for calls, or has an <see cref="OwnTransport"/>.
    /// </summary>
    public volatile string? Address = settings.Address;

    /// <summary>
    /// The transport that the application supplied for this peer: an actor of this node, or the application's own
    /// connections. Null if messages go to <see cref="Address"/>.
    /// </summary>
    public volatile IPeerTransport? OwnTransport;

    /// <summary>The path of the target actor on the peer's node. Null if the peer is used only for calls.</summary>
    public string? Target => OwnTransport?.Target ?? (Address is { } address ? Parse(address).Path : null);

    /// <summary>The node in <see cref="Address"/>.</summary>
    public Address? Node => Address is { } address ? Parse(address).Node : null;

    /// <summary>Whether messages can be sent to the peer. False if the peer is used only for calls.</summary>
    public bool TakesMessages => Address is not null || OwnTransport is not null;

    /// <summary>Whether messages to the peer are numbered and acknowledged.</summary>
    public bool HasSession => Settings.Session && OwnTransport is not { CarriesSessions: false };

    /// <summary>
    /// Whether the library pings the peer, which requires that the peer takes messages and has a session.
    /// </summary>
    public bool IsPinged => TakesMessages && HasSession;

    /// <summary>The seed of the circuit: the FNV-1a hash of the name, which is the same in every process.</summary>
    public ulong Seed => Id.Value.Aggregate(14695981039346656037UL, static (hash, c) => (hash ^ c) * 1099511628211UL);

    /// <summary>
    /// Whether pings or health checks will notice that the peer is back. If not, the application's calls and messages
    /// must probe it.
    /// </summary>
    public bool IsWatched => IsPinged || HealthCheck is { IsWorking: true };

    /// <summary>The application's health check. Null if none is set, or if the peer is pinged instead.</summary>
    public HealthCheck? HealthCheck { get => IsPinged ? null : _healthCheck; set => _healthCheck = value; }

    /// <summary>The status of the peer's queue. Only <c>SendQueue</c> sets it.</summary>
    public volatile ChannelStatus Channel = ChannelStatus.Idle;

    /// <summary>Whether the direct session works, and can carry detours. Only <c>SessionPaths</c> sets it.</summary>
    public volatile bool IsDirect;

    /// <summary>The member through which frames go to the peer, or null. Only <c>SessionPaths</c> sets it.</summary>
    public volatile string? Carrier;

    /// <summary>
    /// Whether any other name at the peer's address shows another node, because the peer has answered there under its
    /// own name, or another node already has. Only <c>NameCheck</c> sets it.
    /// </summary>
    public volatile bool MustGiveOwnName;

    /// <summary>
    /// The actor that the peer's messages do not find, or null. Only <c>TargetDispatcher</c> sets it.
    /// </summary>
    public volatile MissingTarget? MissingTarget;

    /// <summary>Whether Akka.Remote has quarantined the connection. Only <c>RemoteSensor</c> sets it.</summary>
    public volatile RemoteQuarantine Quarantine;

    /// <summary>
    /// The process whose frames last came under the peer's name. 0 if none have, or with keys. Only
    /// <c>InboundSession</c> sets it.
    /// </summary>
    public long InboundProcess { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The node that last opened a session under the peer's name. Null if none has.</summary>
    public PeerOrigin? Origin => _origin;

    /// <summary>
    /// The peer under whose name the application has added this client. It takes over the replies to the client. A
    /// client is a peer that has opened a session, but has no address.
    /// </summary>
    public Peer? Successor { get => TakesMessages ? null : _successor; set => _successor = value; }

    /// <summary>When the peer was last asked for an acknowledgement, and when it last sent one.</summary>
    public PeerLiveness Liveness { get; } = new();

    /// <summary>When the application last named the peer as a candidate. Zero if it never has.</summary>
    public TimeSpan CandidateAt
    {
        get => new(Volatile.Read(ref _candidateAt));
        set => Volatile.Write(ref _candidateAt, value.Ticks);
    }

    /// <summary>The counters of the peer's calls and messages.</summary>
    public PeerCounters Counters { get; } = new();

    /// <summary>The calls that wait for the peer. They are counted only while their number is limited.</summary>
    public CallLimit CallLimit { get; } = new();

    /// <summary>
    /// The room in the peer's queue that senders may use without asking the circuit's actor. Null until a sender has
    /// waited for room for the first time.
    /// </summary>
    public SendCredit? Credit => Volatile.Read(ref _credit);

    /// <summary>The circuit's actor. Only the gate changes it.</summary>
    public IActorRef Actor
    {
        get => _actor;
        set
        {
            _actor = value;
            Volatile.Read(ref _intake)?.Clear();
        }
    }

    /// <summary>Counts the messages of detours in the mailbox of <see cref="Actor"/>. Created on first use.</summary>
    public DetourIntake Intake => LazyInitializer.EnsureInitialized(ref _intake, static () => new());

    /// <summary>How fast the peer's actors answer requests. Created on first use.</summary>
    public PeerAnswers Answers => LazyInitializer.EnsureInitialized(ref _answers, static () => new());

    /// <summary>The actor reference through which the application sends to the peer. Null until first needed.</summary>
    public IActorRef? Reference => Volatile.Read(ref _reference);

    /// <summary>The subscribers to the circuit's transitions. Only the circuit's actor changes this set.</summary>
    public ImmutableHashSet<IActorRef> Subscribers { get; set; } = [];

    /// <summary>
    /// Sets <see cref="Reference"/> unless another thread has already set it, and returns the stored reference.
    /// </summary>
    public IActorRef KeepReference(IActorRef reference) =>
        Interlocked.CompareExchange(ref _reference, reference, null) ?? reference;

    /// <summary>Records how the peer came to be added. Call this before other threads can see the peer.</summary>
    public void OnAdded(bool isSelf, PeerRole role) => (IsSelf, _role) = (isSelf, role);

    /// <summary>Changes <see cref="Role"/> atomically. Only the table of peers may change the holders.</summary>
    public void ChangeRole(Func<PeerRole, PeerRole> change) => ImmutableInterlocked.Update(ref _role, change);

    /// <summary>Records that a node opens a session under the peer's name, and so gets its own replies again.</summary>
    public void OnHello(PeerOrigin origin)
    {
        _origin = origin;
        _successor = null;
    }

    /// <summary>Records the sender of a session that goes on without a hello, after a removal or a reconnect.</summary>
    public void OnSessionContinued(string name, Address? address)
    {
        _origin ??= new(name, address, IsUnnamed: false, KeepAlive: default);
        if (_origin is { IsDisconnected: true } origin && origin.Address == address)
            _origin = origin with { IsDisconnected = false };
    }

    /// <summary>Records that the last connection to an address has ended.</summary>
    public void OnDisconnected(Address address)
    {
        if (_origin is { } origin && origin.Address == address)
            Interlocked.CompareExchange(ref _origin, origin with { IsDisconnected = true }, origin);
    }

    /// <summary>Records that the application reports the outcome of its own call.</summary>
    public void OnReported()
    {
        if (!Role.WasCalled)
            ChangeRole(static role => role.AfterReport());
    }

    /// <summary>Records that the application calls the peer.</summary>
    public void OnCalled()
    {
        if (!Role.WasCalled) // A write at every call would make the callers contend for this field.
            ChangeRole(static role => role with { WasCalled = true });
    }

    /// <summary>Records that this node admits a message of the peer.</summary>
    public void OnHeard()
    {
        if (!Role.WasHeard)
            ChangeRole(static role => role with { WasHeard = true });
    }

    /// <summary>Records that the peer sends more than an actor of this node can handle.</summary>
    public void OnFlood(TimeSpan now) => Volatile.Write(ref _floodedAt, now.Ticks);

    /// <summary>Records that the peer is a member.</summary>
    public void OnMember()
    {
        if (!Role.WasMember)
            ChangeRole(static role => role with { WasMember = true });
    }

    /// <summary>Returns whether nothing has come from the peer for longer than a running node stays silent.</summary>
    /// <param name="keepAlive">This node's keep-alive. The peer's own applies if it is longer.</param>
    /// <param name="now">The current time.</param>
    public bool IsSilent(TimeSpan keepAlive, TimeSpan now)
    {
        var limit = SilentKeepAlives * Times.Max(keepAlive, Origin?.KeepAlive ?? default);
        return !Times.IsWithin(Liveness.HeardAt, limit, now) && !Times.IsWithin(Liveness.LastAckAt, limit, now);
    }

    /// <inheritdoc cref="PeerAnswers.Fastest"/>
    public TimeSpan? FastestAnswer(TimeSpan now) => Volatile.Read(ref _answers)?.Fastest(now);

    /// <summary>Returns whether the peer sends more than an actor of this node can handle.</summary>
    public bool IsFlooding(TimeSpan now) =>
        Volatile.Read(ref _floodedAt) is > 0 and var at && now - new TimeSpan(at) < FloodShownFor;

    /// <summary>Tells the circuit's actor a message that will take room in the queue without asking for it.</summary>
    public void Send(object command)
    {
        Credit?.Revoke();
        Actor.Tell(command, ActorRefs.NoSender);
    }

    /// <summary>Returns <see cref="Credit"/>, and creates it if there is none.</summary>
    public SendCredit EnsureCredit() => LazyInitializer.EnsureInitialized(ref _credit, static () => new());

    private ParsedTarget Parse(string address)
    {
        if (_target is { } known && ReferenceEquals(known.Address, address))
            return known;
        var path = ActorPath.Parse(address);
        return _target = new(address, path.Address, "/" + string.Join('/', path.Elements));
    }

    private sealed record ParsedTarget(string Address, Address Node, string Path);
}

/// <summary>What a node has said about itself in a hello. Nothing of it is proven.</summary>
/// <param name="Name">The name that the node gives itself.</param>
/// <param name="Address">The address that the hello came from.</param>
/// <param name="IsUnnamed">Whether other nodes may use the same name.</param>
/// <param name="KeepAlive">How often the node checks an idle session.</param>
/// <param name="Cluster">The node in its Akka.Cluster, if it follows one.</param>
internal sealed record PeerOrigin(
    string Name, Address? Address, bool IsUnnamed, TimeSpan KeepAlive, ClusterIdentity? Cluster = null)
{
    /// <summary>Whether the node is a client whose last connection has ended.</summary>
    public bool IsDisconnected { get; init; }
}
