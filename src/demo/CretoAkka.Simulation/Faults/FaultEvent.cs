namespace CretoAkka.Simulation.Faults;

/// <summary>A fault with its beginning and its end.</summary>
/// <param name="At">When it begins.</param>
/// <param name="Duration">How long it lasts; null: to the end.</param>
/// <param name="Kind">The kind of the fault.</param>
/// <param name="Nodes">
/// The nodes that it affects, from 0. One node; or two, and then it affects messages in both directions, but a cut only
/// those from the first to the second; or one side of a partition. Empty: every pair of nodes.
/// </param>
/// <param name="Amount">Percent or milliseconds, where the kind has an amount.</param>
internal sealed record FaultEvent(
    TimeSpan At, TimeSpan? Duration, FaultKind Kind, IReadOnlyList<int> Nodes, int Amount = 0)
{
    /// <summary>When it ends; null: never.</summary>
    public TimeSpan? End => At + Duration;

    /// <inheritdoc/>
    public override string ToString() => ScheduleText.Of(this);
}

/// <summary>The kinds of faults. Schedules use the same names in lower case with hyphens.</summary>
internal enum FaultKind
{
    /// <summary>The network loses a share of the messages between two nodes, in percent.</summary>
    Loss,

    /// <summary>Messages between two nodes take up to so many milliseconds, so their order changes.</summary>
    Delay,

    /// <summary>The network duplicates a share of the messages between two nodes, in percent.</summary>
    Duplicate,

    /// <summary>The network loses all messages from one node to another, but none in the other direction.</summary>
    Cut,

    /// <summary>The network loses all messages between some nodes and the others.</summary>
    Partition,

    /// <summary>
    /// The connection of two nodes fails and recovers again and again, each time for so many milliseconds.
    /// </summary>
    Flap,

    /// <summary>Messages from and to a node take at least so many milliseconds.</summary>
    Slow,

    /// <summary>The process of a node ends, and a new one starts with the same disk.</summary>
    Crash,

    /// <summary>The process of a node ends in the middle of a step, and a new one starts with the same disk.</summary>
    Tear,

    /// <summary>The process of a node ends, and a new one starts with an empty disk.</summary>
    Wipe,

    /// <summary>The process of a node stops, and later handles everything that has arrived since.</summary>
    Freeze,

    /// <summary>The clock of a node stops.</summary>
    PauseClock,

    /// <summary>
    /// A replica is told again and again that its primary has failed, or has not, whatever is true. The time between is
    /// so many milliseconds on average.
    /// </summary>
    Mislead,

    /// <summary>Two copies of a node run with one key. Each communicates with a part of the other nodes.</summary>
    Twins,

    /// <summary>A node sends contradicting messages to different nodes.</summary>
    Equivocate,

    /// <summary>A node acknowledges everything, and takes no part in the protocol.</summary>
    Silent,

    /// <summary>A node sends everything as late as it can.</summary>
    SlowWalk,

    /// <summary>A node sends messages in the names of others, and wrong ones in its own.</summary>
    Forge,

    /// <summary>A node repeats old messages of any node.</summary>
    Replay,

    /// <summary>A node answers probes while its circuits are not closed, and ignores everything else.</summary>
    GameProbes,
}

/// <summary>Properties of the kinds of faults.</summary>
internal static class FaultKinds
{
    /// <summary>Whether a node with this fault is Byzantine, from the beginning of the run.</summary>
    public static bool IsByzantine(this FaultKind kind) => kind >= FaultKind.Twins;

    /// <summary>Whether it affects a pair of nodes.</summary>
    public static bool IsOfPair(this FaultKind kind) =>
        kind is FaultKind.Loss or FaultKind.Delay or FaultKind.Duplicate or FaultKind.Cut or FaultKind.Flap;

    /// <summary>Whether it has an amount.</summary>
    public static bool HasAmount(this FaultKind kind) => kind is FaultKind.Loss or FaultKind.Delay
        or FaultKind.Duplicate or FaultKind.Flap or FaultKind.Slow or FaultKind.SlowWalk or FaultKind.Mislead;
}
