using CretoAkka.Calls;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;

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
    /// How long, longer than zero; then the circuit becomes half-open. Null: until <see cref="Reset"/>.
    /// </param>
    /// <param name="overrideBudget">
    /// Whether to open the circuit even if that costs the quorum. If false, the command is refused if this node reaches
    /// the peer, and would reach less than a quorum without it.
    /// </param>
    /// <returns>Whether the command was applied. It is refused for a quarantined peer.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not longer than zero.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CommandReply ForceOpen(PeerId peer, TimeSpan? duration = null, bool overrideBudget = false) =>
        _peers.GetOrAdd(peer).ForceOpen(duration, overrideBudget).ToCommandReply();

    /// <summary>Closes a circuit and keeps it closed. Failures are counted, but do not open it.</summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="duration">
    /// How long, longer than zero; then outcomes decide again. Null: until <see cref="Reset"/>.
    /// </param>
    /// <returns>Whether the command was applied. It is refused for a quarantined peer.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not longer than zero.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CommandReply ForceClose(PeerId peer, TimeSpan? duration = null) =>
        _peers.GetOrAdd(peer).Apply(CircuitInput.ForceClose(duration)).ToCommandReply();

    /// <summary>
    /// Closes a circuit, ends a forced state, and forgets earlier failures, trips, back-off, their cause and suspicion.
    /// </summary>
    /// <remarks>
    /// The totals in <see cref="GetStats(PeerId)"/>, the latencies, the timeout and the waiting messages stay.
    /// </remarks>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <returns>Whether the command was applied. It is refused for a quarantined peer.</returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CommandReply Reset(PeerId peer) => _peers.GetOrAdd(peer).Reset().ToCommandReply();

    /// <summary>Reports that the peer succeeded, for work that had no permit.</summary>
    /// <remarks>
    /// While the circuit is half-open, the success counts only once the peer's timeout has passed in that state: before
    /// that, it may belong to older work. Use the overload with a latency where you can.
    /// </remarks>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <returns>
    /// <see cref="CompletionReply.Stale"/> if the work may have begun before the circuit became half-open.
    /// </returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CompletionReply RecordSuccess(PeerId peer) => _peers.GetOrAdd(peer).ReportSuccess();

    /// <summary>
    /// Reports that the peer succeeded after <paramref name="latency"/>, for work that had no permit. The latency also
    /// counts for the adaptive timeout.
    /// </summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="latency">How long the work took, at least zero. It tells when the work began.</param>
    /// <returns><see cref="CompletionReply.Stale"/> if the work began before the circuit became half-open.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The latency is less than zero. Nothing is recorded.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CompletionReply RecordSuccess(PeerId peer, TimeSpan latency)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(latency, TimeSpan.Zero);
        return _peers.GetOrAdd(peer).ReportSuccess(latency);
    }

    /// <summary>Reports that the peer failed, for work that had no permit.</summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="age">How long ago the failed work began; null: just now.</param>
    /// <param name="cause">The kind of failure.</param>
    /// <returns><see cref="CompletionReply.Stale"/> if the work began before the circuit became half-open.</returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public CompletionReply RecordFailure(
        PeerId peer, TimeSpan? age = null, FailureCause cause = FailureCause.Reported)
    {
        var gate = _peers.GetOrAdd(peer);
        return gate.ReportFailure(gate.Now - age, cause);
    }

    /// <summary>
    /// Reports a latency that the application measured. It counts for the adaptive timeout, but is neither success nor
    /// failure.
    /// </summary>
    /// <param name="peer">The peer. It is added if it is unknown.</param>
    /// <param name="latency">The measured time, at least zero.</param>
    /// <exception cref="ArgumentOutOfRangeException">The latency is less than zero. Nothing is recorded.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public void RecordLatency(PeerId peer, TimeSpan latency)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(latency, TimeSpan.Zero);
        var gate = _peers.GetOrAdd(peer);
        gate.Latency.Sample(latency, gate.Now);
    }
}
