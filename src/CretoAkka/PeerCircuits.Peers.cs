using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.Calls;
using CretoAkka.Latency;
using CretoAkka.Peers;
using CretoAkka.Sessions;
using CretoAkka.Transports;

namespace CretoAkka;

/// <content>The peers, and the state of their circuits. Methods that only read add no peer.</content>
public sealed partial class PeerCircuits
{
    /// <summary>
    /// Adds a peer for calls. The peer can receive messages only if the settings have its address. Changes nothing if
    /// the peer is known.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void AddPeer(PeerId peer) => _peers.Add(peer);

    /// <summary>Adds a peer that receives messages at an address, or changes the address of a known peer.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="address">
    /// The full path of the actor that receives the peer's messages, such as
    /// <c>akka.tcp://node-2@127.0.0.1:2552/user/replica</c>.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The address is not an absolute actor path, or the peer was added as an actor of this node.
    /// </exception>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void AddPeer(PeerId peer, string address) =>
        SetAddress(peer, address).ChangeRole(role => role with { AddedAddress = address });

    private Peer SetAddress(PeerId peer, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        RemoteTransport.Parse(address);
        var gate = _peers.Hold(peer, settings => settings with { Address = address });
        if (gate.Peer.OwnTransport is { } own)
            throw new ArgumentException(
                own is LocalTransport
                    ? $"Peer '{peer}' is an actor of this node: remove it first."
                    : $"Peer '{peer}' has connections of the application: remove it first.",
                nameof(peer));
        _peers.Move(gate, address);
        return gate.Peer;
    }

    /// <summary>Changes the address of a peer, without counting it as one that the application has added.</summary>
    internal bool TrySetAddress(Gates.Peer peer, string address) => _peers.TryMove(peer, address);

    /// <summary>Changes the address of a known peer.</summary>
    /// <remarks>
    /// A peer that has answered under its own name gets no messages while another name answers at its address. This
    /// method forgets the earlier answer, even if the address stays the same.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="address">The full path of the actor that receives the peer's messages.</param>
    /// <exception cref="ArgumentException">
    /// The address is not an absolute actor path, or the peer is unknown.
    /// </exception>
    public void UpdatePeer(PeerId peer, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var known = _peers.Known(peer).Peer;
        if (known.Address == address)
            known.Actor.Tell(new ChannelProtocol.AddressChanged(address, known.HasSession), ActorRefs.NoSender);
        else
            known = SetAddress(peer, address);
        // An update alone does not take a peer over from the settings.
        known.ChangeRole(role => role.AddedAddress is null ? role : role with { AddedAddress = address });
    }

    /// <summary>
    /// Adds a peer whose messages go directly to an actor, without a session. For a known peer, replaces the actor.
    /// These messages are not acknowledged, so report the peer's health with <see cref="RecordSuccess(PeerId)"/> and
    /// <see cref="RecordFailure"/>.
    /// </summary>
    /// <remarks>
    /// If the actor has stopped, messages wait until the peer gets a new actor, and are then delivered in order. The
    /// messages are never serialized, so their size is taken from <see cref="MessageTraits.Size"/>.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="target">The actor that receives the peer's messages.</param>
    /// <exception cref="ArgumentException">The peer already has an address or a connection.</exception>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void AddPeer(PeerId peer, IActorRef target) => AddPeer(peer, target, onlyReportsCount: false);

    /// <inheritdoc cref="AddPeer(PeerId, IActorRef)"/>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="target">The actor that receives the peer's messages.</param>
    /// <param name="onlyReportsCount">
    /// Whether a circuit that is half-open closes only on reported successes. If false, a message also counts as a
    /// success if no failure is reported within the timeout.
    /// </param>
    /// <remarks>
    /// <para>
    /// The library cannot measure a message that it does not serialize, so the queue's limits count the <c>Size</c> in
    /// its traits. If the actor stops, messages wait in the queue until you add the peer again with a new actor.
    /// </para>
    /// </remarks>
    public void AddPeer(PeerId peer, IActorRef target, bool onlyReportsCount)
    {
        ArgumentNullException.ThrowIfNull(target);
        var gate = _peers.Hold(peer, static settings => settings with { Session = false });
        _peers.Connect(gate, before => before switch
        {
            null => new LocalTransport(target, onlyReportsCount),
            LocalTransport known => known.Use(target, onlyReportsCount),
            _ => throw new ArgumentException(
                $"Peer '{peer}' has connections of the application: remove it first.", nameof(peer)),
        });
    }

    /// <summary>
    /// Removes a peer with its circuit, latencies and metrics. Its waiting messages are dropped with the outcome
    /// "removed".
    /// </summary>
    /// <remarks>
    /// If the peer is added again within <c>creto.quorum.retain-record</c>, its circuit continues where it stopped. If
    /// the settings list the removed peer, it gets no messages until it is added again or its address in the settings
    /// changes.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <returns>Whether the peer was known.</returns>
    public bool RemovePeer(PeerId peer) => _peers.Remove(peer);

    /// <summary>
    /// Reports a hint from outside the library that a peer may be back, or gone. If it is cut off, the next ping may
    /// be sent earlier. If the peer has no session, <see cref="PeerHint.MayBeBack"/> ends the open period instead.
    /// Changes nothing if the peer is unknown.
    /// </summary>
    /// <remarks>
    /// A hint never counts as success or failure. In each open period, only the first hint of each kind has an effect.
    /// For a peer without a session, a hint cannot shorten the open period below <c>session.probe-interval</c>.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="hint">Whether the peer may be back or may be gone.</param>
    public void Hint(PeerId peer, PeerHint hint)
    {
        if (_peers.Find(peer) is not { } gate)
            return;
        if (gate.Peer.IsPinged)
            gate.Peer.Actor.Tell(new ChannelProtocol.Hinted(peer, hint));
        else if (hint == PeerHint.MayBeBack)
            gate.MayBeBack();
    }

    /// <summary>Returns a report on every peer, ordered by name.</summary>
    public IReadOnlyList<PeerReport> GetPeers()
    {
        CircuitGate[] gates;
        using (_peers.HoldStill())
            gates = [.. _peers.Gates];
        return [.. gates.Select(Report)];
    }

    /// <summary>Returns a report on one peer, or null if the peer is unknown.</summary>
    public PeerReport? FindPeer(PeerId peer) => _peers.Find(peer) is { } gate ? Report(gate) : null;

    /// <summary>Returns the state and the counters of every circuit.</summary>
    public IReadOnlyDictionary<PeerId, CircuitStats> GetStats() =>
        _peers.Gates.ToDictionary(gate => gate.Peer.Id, gate => gate.Stats());

    /// <summary>Returns the state and the counters of one circuit.</summary>
    /// <remarks>
    /// An unknown peer is not added: the result is that of a new circuit, with all counters at zero. It is closed,
    /// unless the peer was cut off before a restart. <see cref="FindPeer"/> tells whether a peer is known.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CircuitStats GetStats(PeerId peer) => GateForQuery(peer).Stats();

    /// <summary>
    /// Returns the state of one circuit. An unknown peer is not added: see <see cref="GetStats(PeerId)"/>.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CircuitState GetState(PeerId peer) => GateForQuery(peer).Stats().State;

    /// <summary>
    /// Returns a peer's adaptive timeout, or <c>call-timeout</c> if that is set. A call that exceeds the adaptive
    /// timeout is overdue, and goes on for <see cref="PeerReport.NextCallTimeout"/>. An unknown peer is not added, and
    /// the result is that of a new circuit.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public TimeSpan GetTimeout(PeerId peer) => GateForQuery(peer).LatencyStats.Timeout;

    /// <summary>
    /// Returns a peer's latest latencies and its <see cref="GetTimeout"/>. The latencies are updated at intervals, not
    /// at each call. An unknown peer is not added, and the result is that of a new circuit.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public LatencyStats GetLatencyStats(PeerId peer) => GateForQuery(peer).LatencyStats;

    /// <summary>Selects the peers that can replace a failed one, healthiest first.</summary>
    /// <remarks>
    /// <para>
    /// After the healthy peers come those whose circuit only a call can close, if it would admit one now. Suspected
    /// peers follow only if no candidate is healthy, and never one that is proven faulty.
    /// </para>
    /// <para>
    /// Healthy peers are sorted by their success rate, latency and last answer. The latency is that of recent calls and
    /// Asks, or else that of acknowledgements. So a peer that only gets long polls by <c>Ask</c> looks slow.
    /// </para>
    /// </remarks>
    /// <param name="failed">The peer to replace. It is never selected.</param>
    /// <param name="candidates">The peers to choose from. Unknown peers and this node are left out.</param>
    public IReadOnlyList<PeerId> SelectAlternatives(PeerId failed, IEnumerable<PeerId> candidates)
    {
        ArgumentNullException.ThrowIfNull(candidates);
        var known = candidates.Distinct().Select(_peers.Find).OfType<CircuitGate>().ToList();
        known.ForEach(gate => gate.Peer.CandidateAt = gate.Now);
        return _alternatives.Among(known, failed);
    }

    /// <summary>
    /// The names of all peers. Unlike the other queries, this property does not advance the circuits to the current
    /// time.
    /// </summary>
    internal IReadOnlyCollection<PeerId> PeerNames => _peers.Names;

    internal PeerTable Table => _peers;

    internal CircuitGate? Find(PeerId peer) => _peers.Find(peer);

    internal CircuitGate GateForQuery(PeerId peer) => _peers.Peek(peer) ?? throw _peers.Full(peer);

    private PeerReport Report(CircuitGate gate) =>
        new(gate.Peer.Id, gate.Peer.Settings, gate.Stats(), gate.LatencyStats, gate.Peer.Counters.MessageStats)
        {
            Reach = gate.Reach,
            IsClient = gate.IsClient,
            IsActor = gate.Peer.OwnTransport is { CarriesSessions: false },
            IsFlooding = gate.Peer.IsFlooding(gate.Now),
            Via = gate.Via,
            Address = gate.Peer.Address ?? gate.Peer.OwnTransport?.Target,
            NeedsRestart = gate.Peer.Quarantine != RemoteQuarantine.None,
            HasQuarantinedThisNode = gate.Peer.Quarantine == RemoteQuarantine.ByPeer,
            MissingTarget = gate.Peer.Session.MissingTarget?.At(gate.Now),
            SilentFor = SilenceOf(gate),
            LostMessages = gate.Peer.Counters.LostMessages,
            SentBytes = gate.Peer.Counters.SentBytes,
            ReceivedBytes = gate.Peer.Counters.ReceivedBytes,
            NextCallTimeout = gate.NextCallTimeout,
            SessionTimeout = gate.Latency.SessionTimeout,
        };

    // An idle peer with no outstanding request does not count as silent.
    private TimeSpan? SilenceOf(CircuitGate gate)
    {
        var (liveness, now) = (gate.Peer.Liveness, gate.Now);
        var lastAnswerAt = new[] { liveness.LastAckAt, gate.Latency.LastAnswer }.Max();
        // While the circuit is open, the markers and pings of the session get no permits.
        var lacksPermits = gate.Peer.IsPinged
            && gate.Circuit is { State: not CircuitState.Closed, Mode: CircuitMode.Automatic };
        var waited = now - (lacksPermits ? liveness.AskedAt : liveness.SilentSince);
        var isOverdue = waited > (gate.Latency.Session ?? gate.Latency).Timeout
            && waited > Settings.Session.MinTimeout;
        var hasTripped = lastAnswerAt <= liveness.TrippedAt && gate.Circuit is
        {
            State: not CircuitState.Closed,
            Mode: CircuitMode.Automatic,
            LastFailure: FailureCause.Unacknowledged or FailureCause.Timeout or FailureCause.Disconnected,
        };
        // If a peer has a session, calls that time out do not show that it is silent.
        hasTripped &= !gate.Peer.IsPinged || gate.Circuit.OpenedBy == OutcomeSource.Session;
        return isOverdue || hasTripped ? now - lastAnswerAt : null;
    }
}
