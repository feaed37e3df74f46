using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Wire;

namespace CretoAkka.Gates;

/// <summary>
/// The data of a peer apart from its circuit: its name, settings, address and circuit actor. Outlives that actor. Any
/// thread may read it.
/// </summary>
internal sealed class Peer(PeerId id, PeerSettings settings)
{
    private volatile PeerSettings _settings = settings;
    private volatile string? _address = settings.Address;
    private volatile IPeerTransport? _ownTransport;
    private volatile IActorRef _actor = ActorRefs.Nobody;
    private volatile bool _needsRestart;
    private IActorRef? _reference;
    private volatile HealthCheck? _healthCheck;
    private SendCredit? _credit;

    /// <summary>The name of the peer.</summary>
    public PeerId Id => id;

    /// <summary>The settings of the peer. Only its gate changes them.</summary>
    public PeerSettings Settings { get => _settings; set => _settings = value; }

    /// <summary>The peer's address; null: it takes calls only, or is an actor of this node.</summary>
    public string? Address { get => _address; set => _address = value; }

    /// <summary>
    /// The transport that the application gave this peer: an actor of this node, or connections. Null: messages go to
    /// <see cref="Address"/>.
    /// </summary>
    public IPeerTransport? OwnTransport { get => _ownTransport; set => _ownTransport = value; }

    /// <summary>Whether the peer takes messages, and not calls only.</summary>
    public bool TakesMessages => Address is not null || OwnTransport is not null;

    /// <summary>Whether messages to the peer are numbered and acknowledged.</summary>
    public bool HasSession => Settings.Session && OwnTransport is not { CarriesSessions: false };

    /// <summary>Whether the library pings the peer: it takes messages, and has a session for them.</summary>
    public bool IsPinged => TakesMessages && HasSession;

    /// <summary>The application's health check; null: there is none, or pings replace it.</summary>
    public HealthCheck? HealthCheck { get => IsPinged ? null : _healthCheck; set => _healthCheck = value; }

    /// <summary>
    /// Whether the circuit can only close after this process or that of the peer has restarted, because Akka.Remote has
    /// quarantined their connection.
    /// </summary>
    public bool NeedsRestart { get => _needsRestart; set => _needsRestart = value; }

    /// <summary>When the peer was last asked for an acknowledgement, and when it last sent one.</summary>
    public PeerLiveness Liveness { get; } = new();

    /// <summary>The counters of the peer's calls and messages.</summary>
    public PeerCounters Counters { get; } = new();

    /// <summary>The room in the queue that senders may use at once; null until one has waited for room.</summary>
    public SendCredit? Credit => Volatile.Read(ref _credit);

    /// <summary>The circuit's actor. Only the gate changes it.</summary>
    public IActorRef Actor { get => _actor; set => _actor = value; }

    /// <summary>The reference that the application has for the peer; null before it is first needed.</summary>
    public IActorRef? Reference => Volatile.Read(ref _reference);

    /// <summary>The subscribers to the actor's transitions. Only for the actor.</summary>
    public ImmutableHashSet<IActorRef> Subscribers { get; set; } = [];

    /// <summary>Sets <see cref="Reference"/>, unless another thread was first, and returns it.</summary>
    public IActorRef KeepReference(IActorRef reference) =>
        Interlocked.CompareExchange(ref _reference, reference, null) ?? reference;

    /// <summary>Returns <see cref="Credit"/>, and creates it if there is none.</summary>
    public SendCredit EnsureCredit() => LazyInitializer.EnsureInitialized(ref _credit, static () => new());
}

/// <summary>A function of the application that checks whether a peer is alive.</summary>
/// <param name="Ask">The function.</param>
/// <param name="Actor">The actor that calls it. It is told when the circuit becomes half-open.</param>
internal sealed record HealthCheck(Func<CancellationToken, Task<bool>> Ask, IActorRef Actor);
