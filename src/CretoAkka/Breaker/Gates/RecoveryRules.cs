using CretoAkka.Budget;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;

namespace CretoAkka.Gates;

/// <summary>
/// Decides when calls may try a peer that is cut off, from its health check and from the quorum. Takes no lock.
/// </summary>
internal readonly struct RecoveryRules(Peer peer, IsolationLease lease, TimeSpan probeInterval)
{
    /// <summary>The minimum length of an open period.</summary>
    public TimeSpan Interval => Times.Min(probeInterval, peer.Settings.Circuit.OpenTimeout);

    /// <summary>Whether a hint may end the open period. A peer that drains still sends requests.</summary>
    public bool TakesHints => !ReportsUnhealthy;

    /// <summary>Whether the peer wants no calls, and the quorum can do without it.</summary>
    public bool IsDraining => ReportsUnhealthy && !lease.IsNeededForQuorum;

    private bool ReportsUnhealthy => peer.HealthCheck is { ReportsUnhealthy: true };

    private bool FailsPingsOrChecks =>
        peer.HealthCheck?.LastFailure is not null || (peer.IsPinged && peer.Liveness.Timeouts > 0);

    /// <summary>
    /// Returns whether a neutral probe counts toward closing, after <paramref name="quiet"/> without a sign of a hang.
    /// Otherwise a circuit whose callers give up every probe would stay half-open for good.
    /// </summary>
    public bool TrustsNeutralProbe(TimeSpan quiet) => quiet >= peer.Settings.Circuit.OpenTimeout && !FailsPingsOrChecks;

    /// <summary>Returns whether the late success of an overdue call shows that the circuit opened by mistake.</summary>
    public bool TrustsLateSuccess(Circuit circuit) =>
        circuit is { AdmitsFreely: false, TripCause: TransitionCause.CallsOverdue } && !IsDraining;

    /// <summary>Returns whether only calls can close a circuit, and its peer wants them.</summary>
    /// <remarks>A peer may answer pings and checks while its calls fail, so calls close what calls opened.</remarks>
    public bool NeedsCalls(Circuit circuit) =>
        circuit is { State: not CircuitState.Closed, Mode: CircuitMode.Automatic }
        && (!peer.IsWatched || circuit.OpenedBy == OutcomeSource.Calls)
        && !IsDraining;

    /// <summary>Returns whether a call may probe an open circuit because the quorum needs the peer.</summary>
    public bool IsLastResort(Circuit circuit, TimeSpan now) =>
        circuit is { State: CircuitState.Open, Mode: CircuitMode.Automatic }
        && now - circuit.EnteredAt >= Interval
        && lease.IsNeededForQuorum;

    /// <summary>Returns when a call may probe early, because nothing else would notice that the peer is back.</summary>
    public TimeSpan? EarlyProbeAt(Circuit circuit) =>
        circuit.EarlyProbeAt(Interval, peer.Settings.Circuit) is { } at && peer.Settings.EarlyProbes
        && !peer.IsWatched
            ? Times.Earliest(at, circuit.Deadline)
            : null;

    /// <summary>Returns how long the checks keep a circuit open whose period is over, or null if they do not.</summary>
    /// <remarks>While checks get no answer, a probing call would probably wait for the whole base timeout.</remarks>
    public TimeSpan? KeepsOpenUntil(Circuit circuit, TimeSpan now) => circuit switch
    {
        not { State: CircuitState.Open, Mode: CircuitMode.Automatic } => null,
        _ when ReportsUnhealthy => now + peer.Settings.Circuit.OpenTimeout,
        { OpenedBy: OutcomeSource.Session, IsAnswered: false } when peer.HealthCheck?.LastFailure is not null =>
            circuit.EnteredAt + (peer.Settings.AdaptiveTimeout?.BaseTimeout ?? peer.Settings.RequestTimeout),
        _ => null,
    };
}
