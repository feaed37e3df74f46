using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard.Json;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>Finds what is wrong with a peer.</summary>
internal static class Troubles
{
    /// <summary>Returns the peer's trouble; null if the peer is healthy.</summary>
    /// <param name="peer">The report on the peer.</param>
    /// <param name="evidence">The proven fault of the peer; null: there is none.</param>
    /// <param name="lately">Its activity over the last minute; null: not known.</param>
    /// <param name="dates">Dates its outages.</param>
    /// <param name="runbook">Where the runbook is.</param>
    public static TroubleJson? Of(
        PeerReport peer, string? evidence, LatelyJson? lately, OutageDates dates, string runbook)
    {
        var outage = peer.Stats.Outage;
        var dated = dates.Date(peer.Peer, peer.Stats);
        var flapping = dates.FlappingSince(peer.Peer);
        var alert = peer.Stats switch
        {
            _ when evidence is not null => Alerts.SafetyAlarm,
            { Mode: CircuitMode.Quarantined } => Alerts.SafetyAlarm,
            { IsSuspected: true } => Alerts.PeerSuspected,
            _ when flapping is not null => Alerts.CircuitFlapping,
            { State: not CircuitState.Closed } => Alerts.CircuitOpen,
            _ when lately is { Overflowed: > 0 } => Alerts.QueueOverflowing,
            _ => null,
        };
        return alert is null ? null : new TroubleJson
        {
            Since = dated?.Since ?? flapping,
            Cause = (outage?.Cause ?? TransitionCause.None).ToString(),
            Failure = outage is { Failure: not FailureCause.Unspecified and var failure } ? failure.ToString() : null,
            FailedProbes = outage?.FailedProbes ?? 0,
            Alert = alert,
            Runbook = Alerts.Link(runbook, alert),
        };
    }
}
