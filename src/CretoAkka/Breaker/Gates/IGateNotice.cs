using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Payloads;

namespace CretoAkka.Gates;

/// <summary>A change that a gate reports to its actor. Notices arrive in the order of the changes.</summary>
internal interface IGateNotice : ILocalMessage
{
    /// <summary>The peer whose gate sent this notice.</summary>
    PeerId Peer { get; }
}

/// <summary>The circuit has changed its state or its mode.</summary>
/// <remarks>
/// If health checks have opened the circuit, <c>CheckFailure</c> says why the last one failed. If a call has,
/// <c>Error</c> is its exception.
/// </remarks>
internal sealed record CircuitTransition(
    PeerId Peer,
    CircuitState From,
    CircuitState To,
    TransitionCause Cause,
    FailureCause LastFailure,
    CircuitStats Stats,
    string? CheckFailure = null,
    Exception? Error = null) : IGateNotice;

/// <summary>The circuit would have opened, but its mode is ObserveOnly.</summary>
internal sealed record TripNotTaken(PeerId Peer, TransitionCause Cause, CircuitStats Stats) : IGateNotice;

/// <summary>The isolation budget refused a trip, so the circuit stays closed.</summary>
/// <param name="Peer">The peer whose circuit stays closed.</param>
/// <param name="Cause">Why the circuit would have opened. None if an operator command or evidence asked for it.</param>
/// <param name="Refusal">Why the budget refused.</param>
/// <param name="Stats">The counters of the circuit.</param>
internal sealed record TripRefused(PeerId Peer, TransitionCause Cause, IsolationRefusal Refusal, CircuitStats Stats)
    : IGateNotice
{
    /// <summary>
    /// Whether the previous trip was refused for the same reason, and the peer has stayed under suspicion since that
    /// refusal.
    /// </summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether this node is still waiting for its group to start, so that nothing needs repair.</summary>
    public bool IsExpected { get; init; }

    /// <summary>Whether this node has lost its quorum, which has a warning of its own.</summary>
    public bool IsQuorumLost { get; init; }

    /// <summary>Explains the refusal to an operator.</summary>
    public string Why => Refusal == IsolationRefusal.LocalIsolation
        ? "too many members are silent for a quorum, so the fault may be this node's own"
        : "no more members may be cut off. Repair one, or check creto.quorum.fault-model and creto.quorum.max-open";
}

/// <summary>A peer that was suspected answers again, or an operator has ended the suspicion.</summary>
internal sealed record SuspectRecovered(PeerId Peer) : IGateNotice;

/// <summary>The gate has applied new settings.</summary>
internal sealed record SettingsApplied(
    CircuitGate Gate, PeerSettings Before, PeerSettings After, bool IsOneOfMany) : IGateNotice
{
    /// <inheritdoc/>
    public PeerId Peer => Gate.Peer.Id;
}

/// <summary>
/// The circuit of a peer that is proven faulty has closed, so the supervisor should try to quarantine the peer.
/// </summary>
internal sealed record QuarantineWanted(PeerId Peer) : IGateNotice;

/// <summary>An operator has reset the circuit, so earlier trips no longer cause back-off.</summary>
internal sealed record TripsForgotten(PeerId Peer) : IGateNotice;

/// <summary>The application reported a success while the circuit was open, for a peer that has no session.</summary>
internal sealed record SuccessWhileOpen(PeerId Peer) : IGateNotice;

/// <summary>The circuit's next deadline has changed.</summary>
internal sealed record DeadlineMoved(PeerId Peer) : IGateNotice;

/// <summary>Tells the actor of a health check that the circuit is half-open.</summary>
internal sealed record CheckWanted : ILocalMessage, IDeadLetterSuppression;

/// <summary>The first message to a circuit actor. The gate sends its notices to this actor from now on.</summary>
/// <param name="Missed">The transition that the previous actor did not announce. Null if none was missed.</param>
internal sealed record ActorAttached(CircuitTransition? Missed) : ILocalMessage;
