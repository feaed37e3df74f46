namespace CretoAkka.Simulation.Faults;

/// <summary>A scheduled fault.</summary>
/// <param name="At">The start time.</param>
/// <param name="Duration">The duration, or null if the fault lasts until the run ends.</param>
/// <param name="Kind">The kind of the fault.</param>
/// <param name="Nodes">
/// The zero-based indexes of the affected nodes: one node, a pair, or one side of a partition. An empty list means
/// every pair. A fault on a pair affects both directions, except that a cut only affects messages from the first node
/// to the second.
/// </param>
/// <param name="Amount">Percent or milliseconds, where the kind has an amount.</param>
internal sealed record FaultEvent(
    TimeSpan At, TimeSpan? Duration, FaultKind Kind, IReadOnlyList<int> Nodes, int Amount = 0)
{
    /// <summary>The end time, or null if the fault is permanent.</summary>
    public TimeSpan? End => At + Duration;

    /// <inheritdoc/>
    public override string ToString() => ScheduleText.Of(this);
}

/// <summary>The kinds of faults. Schedules use the same names in lower case with hyphens.</summary>
internal enum FaultKind
{
    /// <summary>The network drops the given percentage of the messages between two nodes.</summary>
    Loss,

    /// <summary>
    /// Messages between two nodes take up to the given number of milliseconds, which can reorder them.
    /// </summary>
    Delay,

    /// <summary>The network duplicates the given percentage of the messages between two nodes.</summary>
    Duplicate,

    /// <summary>The network loses all messages from one node to another, but none in the other direction.</summary>
    Cut,

    /// <summary>The network loses all messages between some nodes and the others.</summary>
    Partition,

    /// <summary>
    /// The connection between two nodes alternates between down and up. Each phase lasts the given number of
    /// milliseconds.
    /// </summary>
    Flap,

    /// <summary>Messages from and to a node take at least the given number of milliseconds.</summary>
    Slow,

    /// <summary>The process of a node ends, and a new one starts with the same disk.</summary>
    Crash,

    /// <summary>The process of a node ends in the middle of a step, and a new one starts with the same disk.</summary>
    Tear,

    /// <summary>The process of a node ends, and a new one starts with an empty disk.</summary>
    Wipe,

    /// <summary>The process of a node is suspended, and handles its backlog when it resumes.</summary>
    Freeze,

    /// <summary>The clock of a node stops.</summary>
    PauseClock,

    /// <summary>
    /// A replica is repeatedly told, at random, that its primary is suspected or not suspected. The amount is the mean
    /// interval in milliseconds.
    /// </summary>
    Mislead,

    /// <summary>Two copies of a node run with the same key. Each communicates with a subset of the nodes.</summary>
    Twins,

    /// <summary>A node sends contradicting messages to different nodes.</summary>
    Equivocate,

    /// <summary>A node acknowledges everything, and takes no part in the protocol.</summary>
    Silent,

    /// <summary>A node delays its protocol messages to peers by the given number of milliseconds.</summary>
    SlowWalk,

    /// <summary>A node impersonates other nodes, and sends invalid messages under its own name.</summary>
    Forge,

    /// <summary>A node repeats old messages of any node.</summary>
    Replay,

    /// <summary>
    /// A node takes no part in the protocol, and alternates between answering its peers and ignoring everything but
    /// hellos.
    /// </summary>
    GameProbes,
}

internal static class FaultKinds
{
    /// <summary>Whether a node with this fault is Byzantine, from the beginning of the run.</summary>
    public static bool IsByzantine(this FaultKind kind) => kind >= FaultKind.Twins;

    /// <summary>Whether the fault affects a pair of nodes.</summary>
    public static bool IsOfPair(this FaultKind kind) =>
        kind is FaultKind.Loss or FaultKind.Delay or FaultKind.Duplicate or FaultKind.Cut or FaultKind.Flap;

    /// <summary>Whether the fault takes a percentage or a number of milliseconds.</summary>
    public static bool HasAmount(this FaultKind kind) => kind is FaultKind.Loss or FaultKind.Delay
        or FaultKind.Duplicate or FaultKind.Flap or FaultKind.Slow or FaultKind.SlowWalk or FaultKind.Mislead;
}
