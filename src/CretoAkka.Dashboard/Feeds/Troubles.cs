using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard.Json;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>Diagnoses a peer, and chooses the matching alert.</summary>
internal static class Troubles
{
    private const int MinFailures = 5;

    /// <summary>Returns the peer's problem, or null if the peer is healthy.</summary>
    /// <param name="peer">The current state and statistics of the peer's circuit.</param>
    /// <param name="evidence">The peer's proven fault in words, or null if there is no evidence against it.</param>
    /// <param name="isUnsafe">Whether the peer is one of more than f members that are proven faulty.</param>
    /// <param name="recent">The peer's activity over the last minute, or null if it is not known.</param>
    /// <param name="past">Knows the peer's outages.</param>
    /// <param name="runbook">The URL or path of the runbook, used for the link to the alert's section.</param>
    public static TroubleJson? Of(
        PeerReport peer, string? evidence, bool isUnsafe, RecentActivityJson? recent, Timeline past, string runbook)
    {
        var outage = peer.Stats.Outage;
        var dated = past.Outages.Date(peer.Peer, peer.Stats);
        var flapping = peer.IsClient ? null : past.Flapping.Since(peer);
        var alert = peer.Stats switch
        {
            _ when isUnsafe => Alerts.SafetyAlarm,
            _ when evidence is not null || peer.Stats.Mode == CircuitMode.Quarantined => Alerts.Quarantined,
            not { State: CircuitState.Closed, IsSuspected: false } when peer.IsClient => null,
            { IsSuspected: true } => Alerts.PeerSuspected,
            { State: not CircuitState.Closed } => Alerts.CircuitOpen,
            _ when flapping is not null => Alerts.CircuitFlapping,
            _ when recent is { Overflowed: > 0 } => Alerts.QueueOverflowing,
            _ when recent is { Lost: > 0 } => Alerts.MessagesLost,
            _ when peer.IsFlooding => Alerts.PeerFlooding,
            _ when recent is { OverLimit: > 0 } => Alerts.CallLimitReached,
            _ when recent is { Failures: >= MinFailures, SuccessRate: <= 0.5, SuccessRateSinceOutage: <= 0.5 }
                && !peer.IsClient => Alerts.PeerFailing,
            _ when peer.Via is not null => Alerts.LinkCut,
            _ => null,
        };
        return alert is null ? null : new TroubleJson
        {
            Since = dated?.Since ?? flapping,
            Cause = (outage?.Cause ?? TransitionCause.None).ToString(),
            Why = evidence ?? (outage is { } current ? Explanations.Of(current) : WhyWhileClosed(alert)),
            Failure = outage is { Failure: not FailureCause.Unspecified and var failure } ? failure.ToString() : null,
            FailedProbes = outage?.FailedProbes ?? 0,
            Alert = alert,
            Runbook = Alerts.Link(runbook, alert),
        };
    }

    private static string WhyWhileClosed(string alert) => alert switch
    {
        Alerts.CircuitFlapping => "its circuit opens again and again",
        Alerts.QueueOverflowing => "its queue was full",
        Alerts.MessagesLost => "messages did not arrive; the log says why",
        Alerts.PeerFlooding => "it sends more than this node can handle",
        Alerts.CallLimitReached => "too many calls wait for it",
        Alerts.PeerFailing => "at least half of its calls fail",
        Alerts.LinkCut => "the direct link has failed",
        _ => "",
    };
}
