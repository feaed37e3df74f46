using CretoAkka.Budget;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using static System.FormattableString;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Says what is wrong, for a reader who does not know the names of the causes. The page and <c>creto peers</c> both
/// show these words.
/// </summary>
internal static class Explanations
{
    /// <summary>Returns the one sentence that says whom a node reaches, and who is missing.</summary>
    public static string Headline(string node, QuorumStats quorum, GroupSummary? groups, IReadOnlyList<PeerReport> all)
    {
        var peers = all.Where(peer => !peer.IsClient).ToList(); // Clients come and go.
        var missing = groups?.Missing ?? (quorum.Membership is null
            ? [.. peers.Where(peer => peer.Reach != PeerReach.Reached).Select(peer => peer.Peer)]
            : quorum.Missing);
        var quarantined = all.Where(peer => peer.Stats.Mode == CircuitMode.Quarantined).Select(peer => peer.Peer)
            .Intersect(missing).ToList();
        var reach = (groups, quorum.Membership, peers.Count) switch
        {
            ({ } some, _, _) => QuorumWords.Describe(some),
            (_, { } members, _) => QuorumWords.Describe(members, quorum.Reached ?? 0, missing: []),
            (_, _, 0) => "has no peers yet",
            var (_, _, count) =>
                Invariant($"reaches {count - missing.Count} of {count} {(count == 1 ? "peer" : "peers")}"),
        };
        return $"{node} {reach}{QuorumWords.Name([.. missing.Except(quarantined)], "missing")}"
            + $"{QuorumWords.Name(quarantined, "quarantined")}.";
    }

    /// <summary>Returns why an outage began.</summary>
    public static string Of(CircuitOutage outage) => outage.Cause switch
    {
        TransitionCause.ConsecutiveFailures or TransitionCause.FailureRate or TransitionCause.None =>
            Of(outage.Failure, outage.ErrorType),
        var cause => Of(cause),
    };

    /// <summary>Returns why a circuit changed.</summary>
    public static string Of(TransitionCause cause) => cause switch
    {
        TransitionCause.ConsecutiveFailures => "it failed several times in a row",
        TransitionCause.FailureRate => "it failed too often",
        TransitionCause.ProbeFailed or TransitionCause.HalfOpenExpired => "it still fails",
        TransitionCause.OpenExpired or TransitionCause.EarlyProbe or TransitionCause.LocalIsolation =>
            "it is tried again",
        TransitionCause.PeerAnswered or TransitionCause.ProbesSucceeded => "it answers again",
        TransitionCause.ForcedOpen => "an operator opened its circuit",
        TransitionCause.ForcedClosed => "an operator closed its circuit",
        TransitionCause.ForceExpired => "an operator's command has expired",
        TransitionCause.Reset => "an operator reset its circuit",
        TransitionCause.ModeChanged => "its settings changed",
        TransitionCause.Evidence => "it is proven faulty",
        TransitionCause.QuarantineReleased => "an operator ended its quarantine",
        TransitionCause.Evicted or TransitionCause.LastResort => "the quorum needs it",
        TransitionCause.Recalled => "it failed before a restart or its removal",
        TransitionCause.SlowCalls => Of(FailureCause.Slow, errorType: null),
        TransitionCause.CallsOverdue => "several of its calls are overdue",
        TransitionCause.ConnectionLost => Of(FailureCause.Disconnected, errorType: null),
        TransitionCause.TargetStuck => Of(FailureCause.Stuck, errorType: null),
        _ => "",
    };

    /// <summary>Returns the fault that a peer is proven to have, or a general phrase if its kind is unknown.</summary>
    public static string Of(EvidenceKind? kind) => kind switch
    {
        EvidenceKind.Equivocation => "it signed two conflicting messages",
        EvidenceKind.BadSignature => "it sent an invalid signature",
        EvidenceKind.SessionViolation => "it broke the session protocol",
        _ => Of(TransitionCause.Evidence),
    };

    /// <summary>Returns the result of an operator's command.</summary>
    public static string Of(CommandReply reply) => reply switch
    {
        CommandReply.Done => "done",
        CommandReply.BudgetSpent => "refused, because the quorum needs this peer",
        CommandReply.Quarantined => "refused, because the peer is quarantined",
        _ => reply.ToString(),
    };

    private static string Of(FailureCause failure, string? errorType) => failure switch
    {
        FailureCause.Exception => $"its calls threw {errorType ?? "exceptions"}",
        FailureCause.Result => "its calls returned errors",
        FailureCause.Timeout => "its calls timed out",
        FailureCause.Unacknowledged => "it does not answer",
        FailureCause.Loss => "too many messages were lost on the way",
        FailureCause.Reported => "the application reported failures",
        FailureCause.Slow => "its calls are too slow",
        FailureCause.Disconnected => "the connection ended",
        FailureCause.Stuck => "its actor takes no messages",
        _ => "it failed too often",
    };
}
