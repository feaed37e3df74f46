namespace CretoAkka.Dashboard.Json;

/// <summary>A peer's problem, with its start time and a link to the runbook, as JSON.</summary>
internal sealed record TroubleJson
{
    /// <summary>When the problem began, by the wall clock of the node. Null if the time is not known.</summary>
    public required DateTimeOffset? Since { get; init; }

    /// <summary>Why the problem began: the name of a <c>TransitionCause</c>.</summary>
    public required string Cause { get; init; }

    /// <summary>The problem in plain words.</summary>
    public required string Why { get; init; }

    /// <summary>The kind of the last failure before the problem began, or null if it is not known.</summary>
    public required string? Failure { get; init; }

    /// <summary>How many times the circuit has been half-open and opened again since the problem began.</summary>
    public required long FailedProbes { get; init; }

    /// <summary>The name of the alert that matches the peer's problem.</summary>
    public required string Alert { get; init; }

    /// <summary>The link to the alert's section of the runbook.</summary>
    public required string Runbook { get; init; }
}

/// <summary>A peer's activity over the last minute, as JSON.</summary>
/// <param name="Seconds">
/// The number of seconds that these values cover: less than a minute if the node or peer is new.
/// </param>
/// <param name="Successes">The number of successes.</param>
/// <param name="Failures">The number of failures.</param>
/// <param name="SuccessRate">
/// The share of successes, from 0 to 1. Null if there were no successes and no failures, or if the peer is silent.
/// </param>
/// <param name="MessagesPerSecond">The number of messages that were delivered to the peer, per second.</param>
/// <param name="Overflowed">The number of messages that were dropped because a queue was full.</param>
/// <param name="Lost">The number of messages that were lost, including those that overflowed.</param>
internal sealed record RecentActivityJson(
    double Seconds,
    long Successes,
    long Failures,
    double? SuccessRate,
    double MessagesPerSecond,
    long Overflowed,
    long Lost)
{
    /// <summary>The recent calls that <c>max-concurrent-calls</c> refused while the circuit was closed.</summary>
    public long OverLimit { get; init; }

    /// <summary>The share of successes since the last outage or silence ended. Null while one lasts.</summary>
    public double? SuccessRateSinceOutage { get; init; }

    /// <summary>The number of calls and pings that have ended, per second.</summary>
    public double OutcomesPerSecond { get; init; }

    /// <summary>The bytes of messages that were sent to the peer, per second.</summary>
    public double SentBytesPerSecond { get; init; }

    /// <summary>The bytes of messages that were received from the peer, per second.</summary>
    public double ReceivedBytesPerSecond { get; init; }
}

/// <summary>The names of the alerts, each with a section of the same name in the runbook.</summary>
internal static class Alerts
{
    public const string CallLimitReached = nameof(CallLimitReached);
    public const string CircuitOpen = nameof(CircuitOpen);
    public const string CircuitFlapping = nameof(CircuitFlapping);
    public const string LinkCut = nameof(LinkCut);
    public const string MessagesLost = nameof(MessagesLost);
    public const string PeerFailing = nameof(PeerFailing);
    public const string PeerFlooding = nameof(PeerFlooding);
    public const string PeerSuspected = nameof(PeerSuspected);
    public const string Quarantined = nameof(Quarantined);
    public const string QueueOverflowing = nameof(QueueOverflowing);
    public const string QuorumAtRisk = nameof(QuorumAtRisk);
    public const string QuorumLost = nameof(QuorumLost);
    public const string SafetyAlarm = nameof(SafetyAlarm);

    /// <summary>Returns the link to an alert's section of the runbook, as in the alert rules.</summary>
    public static string Link(string runbook, string alert) => $"{runbook}#{alert.ToLowerInvariant()}";
}
