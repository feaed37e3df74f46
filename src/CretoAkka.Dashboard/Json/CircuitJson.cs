using CretoAkka.Core.Queues;

namespace CretoAkka.Dashboard.Json;

/// <summary>The state of a circuit, as JSON. Times are in seconds. Unknown values are null.</summary>
internal sealed record CircuitJson
{
    public required string Peer { get; init; }

    /// <summary>
    /// The path of the actor that receives the messages sent to the peer. Null if the peer is used only for calls.
    /// </summary>
    public required string? Address { get; init; }

    public required string State { get; init; }

    public required string Mode { get; init; }

    public required string Cause { get; init; }

    public required bool Suspected { get; init; }

    /// <summary>The peer's reachability: the name of a <c>PeerReach</c>.</summary>
    public required string Reach { get; init; }

    /// <inheritdoc cref="PeerReport.IsClient"/>
    public bool Client { get; init; }

    /// <summary>Whether the peer has no address, and no message was ever sent to it or received from it.</summary>
    public required bool OnlyCalls { get; init; }

    /// <summary>Whether the circuit can only close after the node or the peer has restarted.</summary>
    public required bool NeedsRestart { get; init; }

    /// <summary>The member through which the peer is reached. Null if it is reached directly, or not at all.</summary>
    public string? Via { get; init; }

    /// <summary>The time since a silent peer's last answer. Null if the peer is not silent.</summary>
    public double? SilentFor { get; init; }

    /// <summary>The peer's proven fault, or null if there is no evidence against the peer.</summary>
    public string? Evidence { get; init; }

    /// <summary>The weight of the peer in the membership, or 0 if the peer is not a member.</summary>
    public required long Weight { get; init; }

    public required long Generation { get; init; }

    public required long Successes { get; init; }

    public required long Failures { get; init; }

    public required long Timeouts { get; init; }

    public required long Neutral { get; init; }

    public required long Stale { get; init; }

    public required long Rejected { get; init; }

    public required long Trips { get; init; }

    public required double SuccessRate { get; init; }

    public required double FailureRate { get; init; }

    public required int ConsecutiveFailures { get; init; }

    public required int FailureThreshold { get; init; }

    public required int ProbesInFlight { get; init; }

    public required int HalfOpenMaxCalls { get; init; }

    public required int ProbesSucceeded { get; init; }

    public required int SuccessThreshold { get; init; }

    public required double TimeInState { get; init; }

    public required double? RetryAfter { get; init; }

    /// <summary>
    /// The seconds until the circuit changes by itself, because it becomes half-open or a forced mode ends.
    /// </summary>
    public required double? ChangesIn { get; init; }

    public required double? LatencyP50 { get; init; }

    public required double? LatencyP99 { get; init; }

    public required double Timeout { get; init; }

    /// <inheritdoc cref="PeerReport.NextCallTimeout"/>
    public required double CallTimeout { get; init; }

    /// <inheritdoc cref="PeerReport.SessionTimeout"/>
    public required double? SessionTimeout { get; init; }

    /// <summary>Whether <see cref="Timeout"/> adapts to the latency.</summary>
    public required bool Adaptive { get; init; }

    public required int Queued { get; init; }

    public required long QueuedBytes { get; init; }

    public required int Outstanding { get; init; }

    /// <summary>The messages that wait, and those that were sent but not acknowledged.</summary>
    public int Undelivered => Queued + Outstanding;

    /// <inheritdoc cref="PeerReport.LostMessages"/>
    public required long Lost { get; init; }

    public required long Trickled { get; init; }

    public required bool Busy { get; init; }

    public required bool Session { get; init; }

    public required QueueJson Critical { get; init; }

    public required QueueJson Normal { get; init; }

    public required QueueJson Bulk { get; init; }

    /// <summary>The peer's current problem, or null if the peer is healthy.</summary>
    public TroubleJson? Trouble { get; init; }

    /// <summary>The peer's activity over the last minute, or null if it is not known yet.</summary>
    public RecentActivityJson? Lately { get; init; }
}

/// <summary>The queue and the counters of one message class, as JSON.</summary>
internal sealed record QueueJson
{
    public required int Waiting { get; init; }

    public required long WaitingBytes { get; init; }

    public required int InFlight { get; init; }

    public required bool Busy { get; init; }

    public required long Delivered { get; init; }

    public required long Superseded { get; init; }

    public required long Expired { get; init; }

    public required long Overflowed { get; init; }

    public required long Forwarded { get; init; }

    public required long Exhausted { get; init; }

    public static QueueJson Of(ClassStats stats) => new()
    {
        Waiting = stats.Waiting,
        WaitingBytes = stats.WaitingBytes,
        InFlight = stats.InFlight,
        Busy = stats.IsBusy,
        Delivered = stats.Ledger.Delivered,
        Superseded = stats.Ledger.Superseded,
        Expired = stats.Ledger.Expired,
        Overflowed = stats.Ledger.Overflowed,
        Forwarded = stats.Ledger.Forwarded,
        Exhausted = stats.Ledger.Exhausted,
    };
}
