using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Latency;
using CretoAkka.Peers;
using CretoAkka.Sessions;

namespace CretoAkka;

/// <content>The peers, the state of their circuits, and commands for them. Queries add no peer.</content>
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
    public void AddPeer(PeerId peer, string address) => Parts.Addresses.Add(peer, address);

    /// <summary>Changes the address of a known peer.</summary>
    /// <remarks>
    /// A peer that has answered under its own name gets no messages while another name answers at its address. This
    /// method forgets the earlier answer, even if the address stays the same. Call it when a peer moves, because even a
    /// reply through <c>Sender</c> goes to the address that was added. Waiting messages go to the new address.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="address">The full path of the actor that receives the peer's messages.</param>
    /// <exception cref="ArgumentException">
    /// The address is not an absolute actor path, or the peer is unknown.
    /// </exception>
    public void UpdatePeer(PeerId peer, string address) => Parts.Addresses.Update(peer, address);

    /// <summary>
    /// Adds a peer whose messages go directly to an actor, without a session. For a known peer, replaces the actor.
    /// These messages are not acknowledged, so report the peer's health with <see cref="RecordSuccess(PeerId)"/> and
    /// <see cref="RecordFailure"/>.
    /// </summary>
    /// <remarks>
    /// If the actor has stopped, messages wait until the peer gets a new actor, and are then delivered in order. The
    /// messages are never serialized, so their size is taken from <see cref="MessageTraits.Size"/>. They never come in
    /// a <c>Delivery</c>, and have no proven sender.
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
    public void AddPeer(PeerId peer, IActorRef target, bool onlyReportsCount) =>
        Parts.Addresses.Add(peer, target, onlyReportsCount);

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
    public IReadOnlyList<PeerReport> GetPeers() => Parts.Reporter.All();

    /// <summary>Returns a report on one peer, or null if the peer is unknown.</summary>
    public PeerReport? FindPeer(PeerId peer) => _peers.Find(peer) is { } gate ? Parts.Reporter.Of(gate) : null;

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
    public CircuitStats GetStats(PeerId peer) => _peers.Peek(peer).Stats();

    /// <summary>
    /// Returns the state of one circuit. An unknown peer is not added: see <see cref="GetStats(PeerId)"/>.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CircuitState GetState(PeerId peer) => _peers.Peek(peer).Stats().State;

    /// <summary>
    /// Returns a peer's adaptive timeout, or <c>call-timeout</c> if that is set. A call that exceeds the adaptive
    /// timeout is overdue, and goes on for <see cref="PeerReport.NextCallTimeout"/>. An unknown peer is not added, and
    /// the result is that of a new circuit.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public TimeSpan GetTimeout(PeerId peer) => _peers.Peek(peer).Timeouts.Stats.Timeout;

    /// <summary>
    /// Returns a peer's latest latencies and its <see cref="GetTimeout"/>. The latencies are updated at intervals, not
    /// at each call. An unknown peer is not added, and the result is that of a new circuit.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public LatencyStats GetLatencyStats(PeerId peer) => _peers.Peek(peer).Timeouts.Stats;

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
        return Parts.Alternatives.Among(known, failed);
    }

    internal CircuitGate? Find(PeerId peer) => _peers.Find(peer);

    /// <summary>
    /// Opens a circuit and keeps it open, whatever the peer does. Calls are refused; messages wait or are sent at a
    /// limited rate.
    /// </summary>
    /// <remarks>
    /// Opening the circuit begins <c>fallback.grace-period</c>, after which the queue drops the messages beyond
    /// <c>fallback.max-queue-size</c>. So do not force a circuit open long before its peer restarts.
    /// </remarks>
    /// <param name="peer">The peer to isolate. It is added if it is unknown.</param>
    /// <param name="duration">
    /// How long the circuit stays open before it becomes half-open. Must be longer than zero. If null, the circuit
    /// stays open until <see cref="Reset"/>.
    /// </param>
    /// <param name="overrideBudget">
    /// Whether to open the circuit even if this node loses its quorum. If false, the command is refused when the peer
    /// is reachable and this node needs it for a quorum.
    /// </param>
    /// <returns>Whether the command was applied. It is refused for a quarantined peer.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not longer than zero.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CommandReply ForceOpen(PeerId peer, TimeSpan? duration = null, bool overrideBudget = false) =>
        _peers.GetOrAdd(peer, PeerUse.Call).ForceOpen(duration, overrideBudget).ToCommandReply();

    /// <summary>Closes a circuit and keeps it closed. Failures are counted, but do not open it.</summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="duration">
    /// How long the circuit stays closed before failures can open it again. Must be longer than zero. If null, the
    /// circuit stays closed until <see cref="Reset"/>.
    /// </param>
    /// <returns>Whether the command was applied. It is refused for a quarantined peer.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not longer than zero.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CommandReply ForceClose(PeerId peer, TimeSpan? duration = null) =>
        _peers.GetOrAdd(peer, PeerUse.Call).Apply(CircuitInput.ForceClose(duration)).ToCommandReply();

    /// <summary>
    /// Closes a circuit and ends a forced state. Also clears the recent failures and trips, the last cause of failure,
    /// the back-off and any suspicion.
    /// </summary>
    /// <remarks>
    /// The totals in <see cref="GetStats(PeerId)"/>, the latencies, the timeout and the waiting messages are kept.
    /// </remarks>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <returns>Whether the command was applied. It is refused for a quarantined peer.</returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CommandReply Reset(PeerId peer) => _peers.GetOrAdd(peer, PeerUse.Call).Reset().ToCommandReply();

    /// <summary>Reports that the peer succeeded, for work that had no permit.</summary>
    /// <remarks>
    /// The success counts as current. The overload with a latency also recognizes work that began before the circuit
    /// became half-open.
    /// </remarks>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <returns>Whether the outcome counted.</returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CompletionReply RecordSuccess(PeerId peer) => _peers.GetOrAdd(peer, PeerUse.Report).Outcomes.ReportSuccess();

    /// <summary>
    /// Reports that the peer succeeded after <paramref name="latency"/>, for work that had no permit. The latency also
    /// counts for the adaptive timeout of calls.
    /// </summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="latency">How long the work took, at least zero. Also used to calculate when the work began.</param>
    /// <returns>
    /// Whether the outcome counted. The reply is <see cref="CompletionReply.Stale"/> if the work began before the
    /// circuit became half-open.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">The latency is less than zero. Nothing is recorded.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CompletionReply RecordSuccess(PeerId peer, TimeSpan latency)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(latency, TimeSpan.Zero);
        return _peers.GetOrAdd(peer, PeerUse.Report).Outcomes.ReportSuccess(latency);
    }

    /// <summary>Reports that the peer failed, for work that had no permit.</summary>
    /// <remarks>
    /// If the peer has a session, pings can close the circuit again within seconds. To keep away from a peer that
    /// answers but does wrong work, use permits instead.
    /// </remarks>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="age">How long ago the failed work began. Null means just now.</param>
    /// <param name="cause">The kind of failure.</param>
    /// <returns>
    /// Whether the outcome counted. The reply is <see cref="CompletionReply.Stale"/> if the work began before the
    /// circuit became half-open.
    /// </returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CompletionReply RecordFailure(
        PeerId peer, TimeSpan? age = null, FailureCause cause = FailureCause.Reported)
    {
        var gate = _peers.GetOrAdd(peer, PeerUse.Report);
        return gate.Outcomes.ReportFailure(gate.Now - age, cause);
    }

    /// <summary>
    /// Reports a latency that the application measured. It counts for the adaptive timeouts of calls and of the
    /// session, but is neither success nor failure.
    /// </summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="latency">The measured time, at least zero.</param>
    /// <exception cref="ArgumentOutOfRangeException">The latency is less than zero. Nothing is recorded.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public void RecordLatency(PeerId peer, TimeSpan latency)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(latency, TimeSpan.Zero);
        var gate = _peers.GetOrAdd(peer, PeerUse.Report);
        gate.Latency.Report(gate.Peer, latency, gate.Now);
    }
}
