using CretoAkka.Core.Queues;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Dashboard.Json;

/// <summary>The state of a circuit, as JSON. Times are in seconds. Unknown values are null.</summary>
internal sealed class CircuitJson(PeerReport report, Membership? members)
{
    public string Peer => report.Peer.Value;

    /// <summary>
    /// The path of the actor that receives the messages sent to the peer. Null if the peer is used only for calls.
    /// </summary>
    public string? Address => report.Address;

    public string State => report.Stats.State.ToString();

    public string Mode => report.Stats.Mode.ToString();

    public string Cause => report.Stats.Cause.ToString();

    public bool Suspected => report.Stats.IsSuspected;

    /// <summary>The peer's reachability: the name of a <c>PeerReach</c>.</summary>
    public string Reach => report.Reach.ToString();

    /// <inheritdoc cref="PeerReport.IsClient"/>
    public bool Client => report.IsClient;

    /// <summary>Whether the peer has no address, and no message was ever sent to it or received from it.</summary>
    public bool OnlyCalls => report.GetsOnlyCalls;

    /// <summary>Whether the circuit can only close after the node or the peer has restarted.</summary>
    public bool NeedsRestart => report.NeedsRestart;

    /// <summary>The member through which the peer is reached. Null if it is reached directly, or not at all.</summary>
    public string? Via => report.Via?.Value;

    /// <summary>The time since a silent peer's last answer. Null if the peer is not silent.</summary>
    public double? SilentFor => report.SilentFor?.TotalSeconds;

    /// <summary>The peer's proven fault, or null if there is no evidence against the peer.</summary>
    public string? Evidence { get; init; }

    /// <summary>The weight of the peer in the membership, or 0 if the peer is not a member.</summary>
    public long Weight => members?.WeightOf(report.Peer.Value) ?? 0;

    public long Generation => report.Stats.Generation;

    public long Successes => report.Stats.Successes;

    public long Failures => report.Stats.Failures;

    public long Timeouts => report.Stats.Timeouts;

    public long Neutral => report.Stats.Neutral;

    public long Stale => report.Stats.Stale;

    public long Rejected => report.Stats.Rejected;

    public long Trips => report.Stats.Trips;

    public double SuccessRate => report.Stats.SuccessRate;

    public double FailureRate => report.Stats.FailureRate;

    public int ConsecutiveFailures => report.Stats.ConsecutiveFailures;

    public int FailureThreshold => report.Settings.Circuit.FailureThreshold;

    public int ProbesInFlight => report.Stats.ProbesInFlight;

    public int HalfOpenMaxCalls => report.Settings.Circuit.HalfOpenMaxCalls;

    public int ProbesSucceeded => report.Stats.ProbesSucceeded;

    public int SuccessThreshold => report.Settings.Circuit.SuccessThreshold;

    public double TimeInState => report.Stats.TimeInState.TotalSeconds;

    public double? RetryAfter => report.Stats.RetryAfter?.TotalSeconds;

    /// <summary>
    /// The seconds until the circuit changes by itself, because it becomes half-open or a forced mode ends.
    /// </summary>
    public double? ChangesIn => report.Stats.ChangesIn?.TotalSeconds;

    public double? LatencyP50 => report.Latency.Samples > 0 ? report.Latency.P50.TotalSeconds : null;

    public double? LatencyP99 => report.Latency.Samples > 0 ? report.Latency.P99.TotalSeconds : null;

    public double Timeout => report.Latency.Timeout.TotalSeconds;

    /// <inheritdoc cref="PeerReport.NextCallTimeout"/>
    public double CallTimeout => report.NextCallTimeout.TotalSeconds;

    /// <inheritdoc cref="PeerReport.SessionTimeout"/>
    public double? SessionTimeout => report.SessionTimeout?.TotalSeconds;

    /// <summary>Whether <see cref="Timeout"/> adapts to the latency.</summary>
    public bool Adaptive => report.Settings.AdaptiveTimeout is not null;

    public int Queued => report.Messages.Queued;

    public long QueuedBytes => report.Messages.QueuedBytes;

    public int Outstanding => report.Messages.Outstanding;

    /// <summary>The messages that wait, and those that were sent but not acknowledged.</summary>
    public int Undelivered => Queued + Outstanding;

    /// <inheritdoc cref="PeerReport.LostMessages"/>
    public long Lost => report.LostMessages;

    public long Trickled => report.Messages.Trickled;

    public bool Busy => report.Messages.IsBusy;

    public bool Session => report.Messages.IsEstablished;

    public QueueJson Critical => new(report.Messages.Critical);

    public QueueJson Normal => new(report.Messages.Normal);

    public QueueJson Bulk => new(report.Messages.Bulk);

    /// <summary>The peer's current problem, or null if the peer is healthy.</summary>
    public TroubleJson? Trouble { get; init; }

    /// <summary>The peer's activity over the last minute, or null if it is not known yet.</summary>
    public RecentActivityJson? Lately { get; init; }
}

/// <summary>The queue and the counters of one message class, as JSON.</summary>
internal sealed class QueueJson(ClassStats stats)
{
    public int Waiting => stats.Waiting;

    public long WaitingBytes => stats.WaitingBytes;

    public int InFlight => stats.InFlight;

    public bool Busy => stats.IsBusy;

    public long Delivered => stats.Ledger.Delivered;

    public long Superseded => stats.Ledger.Superseded;

    public long Expired => stats.Ledger.Expired;

    public long Overflowed => stats.Ledger.Overflowed;

    public long Forwarded => stats.Ledger.Forwarded;

    public long Exhausted => stats.Ledger.Exhausted;
}
