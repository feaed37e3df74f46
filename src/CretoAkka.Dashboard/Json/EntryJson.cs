namespace CretoAkka.Dashboard.Json;

/// <summary>The kinds of timeline entries.</summary>
internal static class EntryKind
{
    /// <summary>A circuit changed its state or mode.</summary>
    public const string Circuit = "circuit";

    /// <summary>A circuit was not allowed to open.</summary>
    public const string Refused = "refused";

    /// <summary>A suspected peer is healthy again.</summary>
    public const string Trusted = "trusted";

    /// <summary>A circuit in mode ObserveOnly would have opened.</summary>
    public const string Observed = "observed";

    /// <summary>A peer was proven faulty.</summary>
    public const string Evidence = "evidence";

    /// <summary>Akka.Remote has quarantined the connection to a peer: one of the processes must restart.</summary>
    public const string Restart = "restart";

    /// <summary>The messages for a peer began or ceased to travel through another member.</summary>
    public const string Detour = "detour";

    /// <summary>An event of the whole membership.</summary>
    public const string Quorum = "quorum";

    /// <summary>An operator command to a circuit, over HTTP.</summary>
    public const string Act = "act";

    /// <summary>A command of the application, over HTTP.</summary>
    public const string Panel = "panel";
}

/// <summary>An entry of the timeline, as JSON.</summary>
internal sealed record EntryJson
{
    /// <summary>The sequence number of the entry in its timeline, starting at 1.</summary>
    public long Number { get; init; }

    /// <summary>When the event happened, by the wall clock of the node.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>The kind, one of <see cref="EntryKind"/>.</summary>
    public required string Kind { get; init; }

    /// <summary>The peer that the entry concerns, or null if the entry concerns the whole membership.</summary>
    public string? Peer { get; init; }

    /// <summary>The event in one word: the new state, or the name of the command.</summary>
    public required string Word { get; init; }

    /// <summary>The cause of the event, or the result of the command.</summary>
    public required string Cause { get; init; }

    /// <summary>The cause in plain words. Null if <see cref="Cause"/> is plain already.</summary>
    public string? Why { get; init; }

    /// <summary>The kind of the last failure before the event, or null if it is not known.</summary>
    public string? Failure { get; init; }

    /// <summary>
    /// The start time of the outage that the entry belongs to, or null if it belongs to no outage. All entries of one
    /// outage have the same value.
    /// </summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>How many probes had failed so far in the outage that the entry belongs to.</summary>
    public long FailedProbes { get; init; }

    /// <summary>The address of the client that sent the command. Null if the entry is not a command.</summary>
    public string? From { get; init; }

    /// <summary>Whether an operator command caused the event.</summary>
    public bool IsManual { get; init; }
}
