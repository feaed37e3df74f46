using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using CretoAkka.Circuits;
using CretoAkka.Payloads;
using CretoAkka.Sessions;

namespace CretoAkka.Peers;

/// <summary>
/// Turns events of Akka.Remote into hints for the circuits of the affected peers. It also notifies a circuit when the
/// last connection to its peer has ended. Each circuit limits how often a hint has an effect.
/// </summary>
/// <remarks>
/// This actor also reports quarantines. After Akka.Remote has quarantined a connection, it refuses every new connection
/// between the same two processes, so the circuit cannot close until one of the processes restarts.
/// </remarks>
internal sealed class RemoteSensor : ReceiveActor, IWithTimers
{
    // How long a new connection must last to show that a quarantine is over. During a quarantine, Akka.Remote refuses
    // new connections immediately. A connection that lasts this long means that one of the two processes has restarted.
    private static readonly TimeSpan AcceptedAfter = TimeSpan.FromSeconds(1);

    private readonly bool _usesPassiveConnections =
        Context.System.Settings.Config.GetBoolean("akka.remote.use-passive-connections");

    // The connections over which this node may send.
    private readonly HashSet<(Address Address, bool IsInbound)> _connections = [];
    private readonly PeerTable _peers;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly DialBackCheck _dialBack = new(Context.GetLogger());
    private readonly Action<object> _publish;

    /// <summary>Returns the props of the actor. Its parent must be the supervisor, which receives the hints.</summary>
    /// <param name="peers">The peers of this node.</param>
    /// <param name="publish">Publishes an event of the circuits.</param>
    public static Props Props(PeerTable peers, Action<object> publish) =>
        Akka.Actor.Props.Create(() => new RemoteSensor(peers, publish));

    /// <summary>Creates the sensor. Only <see cref="Props"/> should call this constructor.</summary>
    public RemoteSensor(PeerTable peers, Action<object> publish)
    {
        (_peers, _publish) = (peers, publish);
        Receive<Moved>(m => EndQuarantine(m.Peer));
        Receive<AssociatedEvent>(m => Associate(m.RemoteAddress, m.IsInbound));
        Receive<DisassociatedEvent>(m => Disassociate(m.RemoteAddress, m.IsInbound));
        Receive<AssociationEvent>(m => Hint(m.RemoteAddress, PeerHint.MayBeGone));
        Receive<QuarantinedEvent>(m => Quarantine(m.Address, byPeer: false));
        Receive<ThisActorSystemQuarantinedEvent>(m => Quarantine(m.RemoteAddress, byPeer: true));
        Receive<RemotingLifecycleEvent>(_ => { }); // The other events concern no particular peer.
        Receive<ConnectionAccepted>(m => EndQuarantine(m.Peer));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>
    /// Subscribes a sensor to its events, and returns it. Its creator must call this too, because the actor starts
    /// later and would miss the events until then.
    /// </summary>
    public static IActorRef Subscribe(ActorSystem system, IActorRef sensor)
    {
        system.EventStream.Subscribe(sensor, typeof(RemotingLifecycleEvent));
        return sensor;
    }

    /// <inheritdoc/>
    protected override void PreStart() => Subscribe(Context.System, Self);

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void Hint(Address? address, PeerHint hint)
    {
        if (address is null)
            return;
        foreach (var peer in _peers.Book.At(address))
            Context.Parent.Tell(new ChannelProtocol.Hinted(peer, hint));
    }

    // If Akka's use-passive-connections is off, this node sends only over outbound connections. The end of an inbound
    // connection then does not affect sending, and is only a hint.
    private void Disassociate(Address address, bool isInbound)
    {
        Hint(address, PeerHint.MayBeGone);
        if (isInbound)
            _dialBack.SetUnanswered(address, false);
        else
            _dialBack.OnDialFailed(address);
        if (!_usesPassiveConnections && isInbound)
            return;
        _connections.Remove((address, isInbound));
        if (_connections.Contains((address, !isInbound)))
            return;
        Announce(address, isConnected: false);
        if (_peers.Book.At(address) is not [])
            return;
        foreach (var gate in _peers.Gates) // It may be the address of a client.
            gate.Peer.OnDisconnected(address);
    }

    private void Announce(Address address, bool isConnected)
    {
        foreach (var peer in _peers.Book.At(address))
            _peers.Find(peer)?.Peer.Actor.Tell(new ChannelProtocol.AssociationChanged(isConnected), ActorRefs.NoSender);
    }

    private void Associate(Address address, bool isInbound)
    {
        if (_usesPassiveConnections || !isInbound)
        {
            _connections.Add((address, isInbound));
            Announce(address, isConnected: true);
        }
        _dialBack.SetUnanswered(address, !_usesPassiveConnections && !_connections.Contains((address, false)));
        Hint(address, PeerHint.MayBeBack);
        foreach (var peer in _peers.Book.At(address))
        {
            if (_peers.Find(peer) is { Peer.Quarantine: not RemoteQuarantine.None })
                Timers.StartSingleTimer(peer, new ConnectionAccepted(peer), AcceptedAfter);
        }
    }

    // If the peer has quarantined this node, Akka.Remote repeats the event at each attempt to connect. Only the first
    // event is logged and published.
    private void Quarantine(Address address, bool byPeer)
    {
        Hint(address, PeerHint.MayBeGone);
        foreach (var peer in _peers.Book.At(address))
        {
            Timers.Cancel(peer);
            if (_peers.Find(peer) is not { Peer.Quarantine: RemoteQuarantine.None } gate)
                continue;
            gate.Peer.Quarantine = byPeer ? RemoteQuarantine.ByPeer : RemoteQuarantine.ByThisNode;
            _log.Error(
                byPeer
                    ? "This process must restart: {Peer} has quarantined it in Akka.Remote, so the circuit cannot close"
                    : "{Peer} must restart: this node has quarantined it in Akka.Remote, so the circuit cannot close",
                peer);
            _publish(new CircuitProtocol.ConnectionQuarantined(peer, byPeer));
        }
    }

    private void EndQuarantine(PeerId peer)
    {
        Timers.Cancel(peer);
        if (_peers.Find(peer) is { } gate)
            gate.Peer.Quarantine = RemoteQuarantine.None;
    }

    private sealed record ConnectionAccepted(PeerId Peer) : ILocalMessage;

    /// <summary>A peer got another address, or was removed.</summary>
    internal sealed record Moved(PeerId Peer) : ILocalMessage;
}
