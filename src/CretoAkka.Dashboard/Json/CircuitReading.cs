using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Dashboard.Json;

/// <summary>Converts the report of a peer to JSON.</summary>
internal static class CircuitReading
{
    /// <param name="report">The current state and statistics of the peer's circuit.</param>
    /// <param name="members">The membership, or null if no members are declared.</param>
    [SuppressMessage("Design", "MA0051", Justification = "It only copies one value to each field.")]
    public static CircuitJson Read(PeerReport report, Membership? members)
    {
        var ((_, settings, stats, latency, messages), policy) = (report, report.Settings.Circuit);
        return new CircuitJson
        {
            Peer = report.Peer.Value,
            Address = report.Address,
            State = stats.State.ToString(),
            Mode = stats.Mode.ToString(),
            Cause = stats.Cause.ToString(),
            Suspected = stats.IsSuspected,
            Reach = report.Reach.ToString(),
            OnlyCalls = report.GetsOnlyCalls,
            NeedsRestart = report.NeedsRestart,
            SilentFor = report.SilentFor?.TotalSeconds,
            Weight = members?.WeightOf(report.Peer.Value) ?? 0,
            Generation = stats.Generation,
            Successes = stats.Successes,
            Failures = stats.Failures,
            Timeouts = stats.Timeouts,
            Neutral = stats.Neutral,
            Stale = stats.Stale,
            Rejected = stats.Rejected,
            Trips = stats.Trips,
            SuccessRate = stats.SuccessRate,
            FailureRate = stats.FailureRate,
            ConsecutiveFailures = stats.ConsecutiveFailures,
            FailureThreshold = policy.FailureThreshold,
            ProbesInFlight = stats.ProbesInFlight,
            HalfOpenMaxCalls = policy.HalfOpenMaxCalls,
            ProbesSucceeded = stats.ProbesSucceeded,
            SuccessThreshold = policy.SuccessThreshold,
            TimeInState = stats.TimeInState.TotalSeconds,
            RetryAfter = stats.RetryAfter?.TotalSeconds,
            ChangesIn = stats.ChangesIn?.TotalSeconds,
            LatencyP50 = latency.Samples > 0 ? latency.P50.TotalSeconds : null,
            LatencyP99 = latency.Samples > 0 ? latency.P99.TotalSeconds : null,
            Timeout = latency.Timeout.TotalSeconds,
            CallTimeout = report.NextCallTimeout.TotalSeconds,
            SessionTimeout = report.SessionTimeout?.TotalSeconds,
            Adaptive = settings.AdaptiveTimeout is not null,
            Queued = messages.Queued,
            QueuedBytes = messages.QueuedBytes,
            Outstanding = messages.Outstanding,
            Lost = report.LostMessages,
            Trickled = messages.Trickled,
            Busy = messages.IsBusy,
            Session = messages.IsEstablished,
            Critical = QueueJson.Of(messages.Critical),
            Normal = QueueJson.Of(messages.Normal),
            Bulk = QueueJson.Of(messages.Bulk),
        };
    }
}
