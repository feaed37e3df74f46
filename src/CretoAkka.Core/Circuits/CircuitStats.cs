using System.Text.Json.Serialization;

namespace CretoAkka.Core.Circuits;

/// <summary>A snapshot of one circuit: its current state, and its counters since it was created. Immutable.</summary>
public readonly record struct CircuitStats
{
    /// <summary>The current state.</summary>
    public CircuitState State { get; init; }

    /// <summary>
    /// The current mode, which determines whether outcomes, an operator or a quarantine control the state.
    /// </summary>
    public CircuitMode Mode { get; init; }

    /// <summary>The number of the current generation, see <see cref="Circuit.Generation"/>.</summary>
    public long Generation { get; init; }

    /// <summary>The cause of the last change of state or mode.</summary>
    public TransitionCause Cause { get; init; }

    /// <summary>
    /// Whether the circuit would have opened, but stays closed because the isolation budget allows no more open
    /// circuits.
    /// </summary>
    public bool IsSuspected { get; init; }

    /// <summary>The number of successes.</summary>
    public long Successes { get; init; }

    /// <summary>The number of failures, including timeouts.</summary>
    public long Failures { get; init; }

    /// <summary>The number of failures that were timeouts, of calls or of the session.</summary>
    public long Timeouts { get; init; }

    /// <summary>The number of outcomes that say nothing about the peer, for example cancelled calls.</summary>
    public long Neutral { get; init; }

    /// <summary>
    /// The number of outcomes that came too late to count, for example because the circuit changed its state while the
    /// call was running.
    /// </summary>
    public long Stale { get; init; }

    /// <summary>The number of times that the circuit refused permission to use the peer.</summary>
    public long Rejected { get; init; }

    /// <summary>The number of times that the circuit opened.</summary>
    public long Trips { get; init; }

    /// <summary>The current number of consecutive failures, see <see cref="FailureRuns.Longest"/>.</summary>
    public int ConsecutiveFailures { get; init; }

    /// <summary>The number of probes (trial calls or pings) of a half-open circuit that have no outcome yet.</summary>
    public int ProbesInFlight { get; init; }

    /// <summary>The number of successes that count toward closing a half-open circuit.</summary>
    public int ProbesSucceeded { get; init; }

    /// <summary>
    /// The time until the circuit changes without any input. Null if no change is scheduled. A change is scheduled for
    /// a circuit that opened automatically, for a forced mode with a duration, and for a half-open circuit after its
    /// first probe.
    /// </summary>
    public TimeSpan? ChangesIn { get; init; }

    /// <summary>How long the circuit has been in its current state.</summary>
    public TimeSpan TimeInState { get; init; }

    /// <summary>
    /// The longest time that a rejected caller should wait before it tries again. Null if
    /// <see cref="Circuit.RetryAfter"/> returns null, for example while the circuit is closed or forced open.
    /// </summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The peer's current outage. Null if the circuit is closed and the peer is not suspected.</summary>
    public CircuitOutage? Outage { get; init; }

    /// <summary>
    /// The share of successes among successes and failures, from 0 to 1. It is 1 if there are neither.
    /// </summary>
    public double SuccessRate => Successes + Failures == 0 ? 1 : (double)Successes / (Successes + Failures);

    /// <summary>
    /// The share of failures among successes and failures, from 0 to 1. It is 0 if there are neither.
    /// </summary>
    public double FailureRate => Successes + Failures == 0 ? 0 : (double)Failures / (Successes + Failures);
}

/// <summary>
/// A period in which a peer cannot be used normally. An outage begins when the circuit opens or the peer becomes
/// suspected, and ends when the circuit is closed and the peer is not suspected. A failed probe does not begin a new
/// outage. Immutable.
/// </summary>
public readonly record struct CircuitOutage
{
    /// <summary>The number of this outage. The circuit's first outage has the number 1.</summary>
    public long Number { get; init; }

    /// <summary>How long ago the outage began.</summary>
    public TimeSpan Length { get; init; }

    /// <summary>Why the outage began.</summary>
    public TransitionCause Cause { get; init; }

    /// <summary>The kind of the last failure before the outage began.</summary>
    public FailureCause Failure { get; init; }

    /// <summary>The name of the exception's type, if a call that threw began the outage.</summary>
    [JsonInclude]
    internal string? ErrorType { get; init; }

    /// <summary>The number of times that the circuit was half-open and opened again.</summary>
    public long FailedProbes { get; init; }
}

/// <summary>Why a circuit last changed its state or mode.</summary>
public enum TransitionCause
{
    /// <summary>The circuit has never changed.</summary>
    None = 0,

    /// <summary>Closed to open: the consecutive failures reached the threshold.</summary>
    ConsecutiveFailures,

    /// <summary>Closed to open: the failure rate in the window of outcomes reached its threshold.</summary>
    FailureRate,

    /// <summary>Half-open to open: a probe failed.</summary>
    ProbeFailed,

    /// <summary>Half-open to open: too few probes had succeeded when the deadline passed.</summary>
    HalfOpenExpired,

    /// <summary>Open to half-open: the open period ended.</summary>
    OpenExpired,

    /// <summary>
    /// Open to half-open: the peer answered a ping, or there is another sign that the peer may be back.
    /// </summary>
    PeerAnswered,

    /// <summary>Half-open to closed: enough probes succeeded.</summary>
    ProbesSucceeded,

    /// <summary>An operator command forced the circuit open.</summary>
    ForcedOpen,

    /// <summary>An operator command forced the circuit closed.</summary>
    ForcedClosed,

    /// <summary>The duration of a forced mode has elapsed.</summary>
    ForceExpired,

    /// <summary>An operator command reset the circuit.</summary>
    Reset,

    /// <summary>The configured mode changed.</summary>
    ModeChanged,

    /// <summary>The peer was quarantined because it is proven faulty.</summary>
    Evidence,

    /// <summary>An operator command ended the quarantine.</summary>
    QuarantineReleased,

    /// <summary>Open or half-open to closed: the circuit had to give up its slot in the isolation budget.</summary>
    Evicted,

    /// <summary>
    /// Open to half-open: the circuit had opened while this node itself was cut off from the network.
    /// </summary>
    LocalIsolation,

    /// <summary>
    /// Closed to open: the peer was removed while its circuit was open or half-open, and has been added again.
    /// </summary>
    Recalled,

    /// <summary>Closed to open: the share of slow calls reached its threshold.</summary>
    SlowCalls,

    /// <summary>Open to half-open: a call arrived while this node could not reach a quorum without the peer.</summary>
    LastResort,

    /// <summary>Closed to open: the connection to the peer has ended, and no new connection has replaced it.</summary>
    ConnectionLost,

    /// <summary>
    /// Closed to open: the peer's process answers, but its target actor has stopped processing its mailbox.
    /// </summary>
    TargetStuck,

    /// <summary>Open to half-open: calls without an answer opened the circuit, and another call probes it.</summary>
    EarlyProbe,

    /// <summary>
    /// Closed to open: several calls have exceeded the adaptive timeout or their gRPC deadline, and the peer has
    /// answered no call since they began.
    /// </summary>
    CallsOverdue,
}
