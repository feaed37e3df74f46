namespace CretoAkka.Tests.Elections;

/// <summary>A group of the sample's Raft, with its network and its load.</summary>
/// <param name="Seed">Decides the delays, the election timers, and the order in which the actors run.</param>
internal sealed record RaftSetup(int Seed)
{
    public int Size { get; init; } = 3;

    public RaftKind Kind { get; init; } = RaftKind.Guide;

    /// <summary>A follower waits for its leader at least this long, and at most twice.</summary>
    public TimeSpan ElectionTimeout { get; init; } = Seconds(1);

    /// <summary>
    /// If set, each member keeps one election timeout, which this number draws. Two groups then have the same luck.
    /// </summary>
    public int? FixedTimers { get; init; }

    /// <summary>Each direction of a link has its own delay, up to this one.</summary>
    public TimeSpan MaxDelay { get; init; } = Ms(30);

    public double MegabitsPerSecond { get; init; } = 1000;

    public double WritesPerSecond { get; init; } = 25;

    public int WriteBytes { get; init; } = 10;

    /// <summary>Settings on top of those of the guide.</summary>
    public string Hocon { get; init; } = "";

    /// <summary>Declares traits on top of those of the sample.</summary>
    public Action<PeerCircuits>? DeclareTraits { get; init; }
}

internal enum RaftKind
{
    /// <summary>Plain Tells, and only the election timer.</summary>
    Plain,

    /// <summary>Plain Tells. The followers stand in turn as soon as their leader's connection ends.</summary>
    PlainWatchingConnections,

    /// <summary>Circuits, with the settings and the advice of the sample's README.</summary>
    Guide,
}
