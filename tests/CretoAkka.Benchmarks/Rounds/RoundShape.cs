namespace CretoAkka.Benchmarks.Rounds;

/// <summary>The communication pattern of a quorum round.</summary>
/// <param name="Name">The prefix of the names of its rows.</param>
/// <param name="What">A description of the round.</param>
/// <param name="Nodes">The number of nodes, each an actor system.</param>
/// <param name="Pattern">Which nodes send, and which reply.</param>
internal sealed record RoundShape(string Name, string What, int Nodes, RoundPattern Pattern)
{
    // The shapes with records come last. Their extra processes would otherwise keep idle nodes during the later shapes.
    public static readonly RoundShape[] All =
    [
        new("ask", "one Ask at a time", 2, RoundPattern.Ask),
        new("leader-16", "one leader, 16 nodes", 16, RoundPattern.Leader) { Recorded = 0.7 },
        new("all-16", "all to all, 16 nodes", 16, RoundPattern.AllToAll) { Recorded = 1.14 },
        new("paced", "five requests a second", 2, RoundPattern.Ask) { Pause = TimeSpan.FromMilliseconds(200) },
        FourNodes("leader-4", inFlight: 1) with { Recorded = 0.5, RecordsBound = 0.5 },
        FourNodes("leader-4x8", inFlight: 8) with { RecordsBound = 0.2 },
        FourNodes("leader-4x64", inFlight: 64) with { RecordsBound = 0.12 },
    ];

    /// <summary>The number of rounds that a sender keeps in flight.</summary>
    public int InFlight { get; init; } = 1;

    /// <summary>
    /// Whether the shape also runs with plain records, for which each side uses its default serializer.
    /// </summary>
    public bool ComparesRecords { get; init; }

    /// <summary>The bound for time and CPU with plain records and default settings, relative to plain Akka.</summary>
    public double? RecordsBound { get; init; }

    /// <summary>The recorded time and CPU of circuits on sockets, relative to Tell on DotNetty.</summary>
    public double? Recorded { get; init; }

    /// <summary>The pause after each round.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>
    /// The number of votes that a node needs from others. With its own vote, it has 2 f + 1 of 3 f + 1.
    /// </summary>
    public int Quorum => 2 * ((Nodes - 1) / 3);

    private static RoundShape FourNodes(string name, int inFlight) =>
        new(name, $"one leader, 4 nodes, {inFlight} in flight", 4, RoundPattern.Leader)
        {
            InFlight = inFlight,
            ComparesRecords = true,
        };
}

internal enum RoundPattern
{
    /// <summary>The first node asks the second.</summary>
    Ask,

    /// <summary>The first node sends to all others, and waits for a quorum of replies.</summary>
    Leader,

    /// <summary>Each node sends its vote to all others, and waits for a quorum of theirs.</summary>
    AllToAll,
}

/// <summary>The cost of one round, for all nodes together.</summary>
/// <param name="Time">The median time from the start of a round to its quorum, in microseconds.</param>
/// <param name="Cpu">The mean processor time, in microseconds.</param>
/// <param name="Bytes">The mean number of allocated bytes.</param>
internal sealed record RoundCost(double Time, double Cpu, double Bytes);
