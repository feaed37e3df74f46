using CretoAkka.Calls;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka;

/// <content>Operator commands, and outcomes that the application reports.</content>
public sealed partial class PeerCircuits
{
    /// <summary>
    /// Opens a circuit and keeps it open, whatever the peer does. Calls are refused; messages wait or are sent at a
    /// limited rate.
    /// </summary>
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
    public CompletionReply RecordSuccess(PeerId peer) => _peers.GetOrAdd(peer, PeerUse.Report).ReportSuccess();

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
        return _peers.GetOrAdd(peer, PeerUse.Report).ReportSuccess(latency);
    }

    /// <summary>Reports that the peer failed, for work that had no permit.</summary>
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
        return gate.ReportFailure(gate.Now - age, cause);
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
