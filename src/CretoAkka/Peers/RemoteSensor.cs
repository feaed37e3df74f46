using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using CretoAkka.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>
/// Turns events of Akka.Remote into hints for the circuits of the peers concerned. Each event costs one look-up. The
/// circuit limits how often a hint has an effect.
/// </summary>
/// <remarks>
/// Also reports quarantines. If Akka.Remote has quarantined a connection, it refuses every new one between the same two
/// processes, so the circuits cannot close before one of the processes restarts.
/// </remarks>
internal sealed class RemoteSensor : ReceiveActor, IWithTimers
{
    // The node that has quarantined the other one refuses its connections at once. A connection that lasts this long is
    // accepted, so one of the processes has restarted.
    private static readonly TimeSpan Accepted = TimeSpan.FromSeconds(1);

    private readonly AddressBook _book = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Func<PeerId, CircuitGate?> _find;
    private readonly Action<object> _publish;

    /// <summary>Returns the props of the actor. Its parent must be the supervisor, which receives the hints.</summary>
    /// <param name="find">Returns the gate of a peer; null if the peer is unknown.</param>
    /// <param name="publish">Publishes an event of the circuits.</param>
    public static Props Props(Func<PeerId, CircuitGate?> find, Action<object> publish) =>
        Akka.Actor.Props.Create(() => new RemoteSensor(find, publish));

    /// <summary>For <see cref="Props"/> only.</summary>
    public RemoteSensor(Func<PeerId, CircuitGate?> find, Action<object> publish)
    {
        (_find, _publish) = (find, publish);
        Receive<Located>(m =>
        {
            _book.Put(m.Peer, m.Address);
            EndQuarantine(m.Peer);
        });
        Receive<Lost>(m =>
        {
            _book.Remove(m.Peer);
            EndQuarantine(m.Peer);
        });
        Receive<AssociatedEvent>(m => Associate(m.RemoteAddress));
        Receive<AssociationEvent>(m => Hint(m.RemoteAddress, PeerHint.MayBeGone));
        Receive<QuarantinedEvent>(m => Quarantine(m.Address, byPeer: false));
        Receive<ThisActorSystemQuarantinedEvent>(m => Quarantine(m.RemoteAddress, byPeer: true));
        Receive<RemotingLifecycleEvent>(_ => { }); // The rest is about this node.
        Receive<ConnectionAccepted>(m => EndQuarantine(m.Peer));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(RemotingLifecycleEvent));

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void Hint(Address? address, PeerHint hint)
    {
        if (address is null)
            return;
        foreach (var peer in _book.At(address))
            Context.Parent.Tell(new CircuitActor.Hinted(peer, hint));
    }

    private void Associate(Address address)
    {
        Hint(address, PeerHint.MayBeBack);
        foreach (var peer in _book.At(address).Where(peer => _find(peer) is { Peer.NeedsRestart: true }))
            Timers.StartSingleTimer(peer, new ConnectionAccepted(peer), Accepted);
    }

    // A node that was quarantined by the other one hears of it again at each attempt to connect.
    private void Quarantine(Address address, bool byPeer)
    {
        Hint(address, PeerHint.MayBeGone);
        foreach (var peer in _book.At(address))
        {
            Timers.Cancel(peer);
            if (_find(peer) is not { Peer.NeedsRestart: false } gate)
                continue;
            gate.Peer.NeedsRestart = true;
            _log.Error(
                "This process must restart, or {Peer}: {Node} has quarantined their connection in Akka.Remote. The "
                + "circuit cannot close until then",
                peer,
                byPeer ? peer.ToString() : "this node");
            _publish(new CircuitProtocol.ConnectionQuarantined(peer, byPeer));
        }
    }

    private void EndQuarantine(PeerId peer)
    {
        Timers.Cancel(peer);
        if (_find(peer) is { } gate)
            gate.Peer.NeedsRestart = false;
    }

    private sealed record ConnectionAccepted(PeerId Peer) : IPossiblyHarmful;

    /// <summary>A peer was removed.</summary>
    internal sealed record Lost(PeerId Peer) : IPossiblyHarmful;

    /// <summary>The address of a peer was set or changed.</summary>
    internal sealed record Located(PeerId Peer, Address Address) : IPossiblyHarmful
    {
        public static Located Of(PeerId peer, string path) => new(peer, Sessions.RemoteTransport.Parse(path).Address);
    }
}

/// <summary>Maps node addresses to peers. Not thread-safe.</summary>
internal sealed class AddressBook
{
    private readonly Dictionary<PeerId, Address> _homes = [];
    private readonly Dictionary<Address, HashSet<PeerId>> _tenants = [];

    /// <summary>Sets the address of a peer.</summary>
    public void Put(PeerId peer, Address address)
    {
        Remove(peer);
        _homes[peer] = address;
        if (!_tenants.TryGetValue(address, out var tenants))
            _tenants[address] = tenants = [];
        tenants.Add(peer);
    }

    /// <summary>Removes a peer.</summary>
    public void Remove(PeerId peer)
    {
        if (!_homes.Remove(peer, out var address))
            return;
        var tenants = _tenants[address];
        tenants.Remove(peer);
        if (tenants.Count == 0)
            _tenants.Remove(address);
    }

    /// <summary>Returns the peers at an address.</summary>
    public IReadOnlyCollection<PeerId> At(Address address) =>
        _tenants.TryGetValue(address, out var tenants) ? tenants : [];
}
