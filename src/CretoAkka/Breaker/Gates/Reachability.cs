using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Gates;

/// <summary>Tells from a peer's circuit and sessions whether and how it is reached. Takes no gate's lock.</summary>
internal static class Reachability
{
    /// <summary>Returns whether this node reaches the peer.</summary>
    public static PeerReach Of(CircuitGate gate) => gate.Circuit switch
    {
        { State: not CircuitState.Closed } => PeerReach.CutOff,
        { IsSuspected: true } => PeerReach.Suspected,
        _ when gate.Peer is { IsPinged: true, Liveness.LastAckAt: null } => PeerReach.NotHeard,
        { Mode: not CircuitMode.Automatic }
            when gate.Peer.Liveness.Timeouts >= gate.Peer.Settings.Circuit.FailureThreshold => PeerReach.NotHeard,
        _ when gate is { Peer: { TakesMessages: false, HealthCheck: null }, Latency.LastAnswer: null }
            && (gate.IsPresumedAbsent || gate is { Peer.Role.IsHeld: false, IsInGroup: true }) =>
            PeerReach.NotHeard,
        _ => PeerReach.Reached,
    };
}
