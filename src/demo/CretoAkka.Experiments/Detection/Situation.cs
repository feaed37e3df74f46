using System.Collections.Immutable;

namespace CretoAkka.Experiments.Detection;

/// <summary>
/// A modelled scenario for two nodes. It begins with a period in which every trip is a false positive. Then a real
/// fault is injected into the peer several times.
/// </summary>
internal sealed record Situation(string Name)
{
    private const double Mbit = 1e6 / 8;
    private static readonly TimeSpan Far = TimeSpan.FromMilliseconds(250);

    public static readonly Situation Steady = new("250 ms") { RoundTrip = Far };

    public static readonly Situation ShortPauses = new("pause of 1.2 s every 25 s")
    {
        Pause = (TimeSpan.FromSeconds(1.2), TimeSpan.FromSeconds(25)),
    };

    public static readonly Situation FastBlocks = new("4 MB every 30 s, 20 Mbit/s")
    {
        RoundTrip = TimeSpan.FromMilliseconds(40),
        BytesPerSecond = 20 * Mbit,
        Burst = (1, 4_000_000, TimeSpan.FromSeconds(30)),
    };

    public static readonly Situation SlowBlocks =
        FastBlocks with { Name = "4 MB every 30 s, 10 Mbit/s", BytesPerSecond = 10 * Mbit };

    public static readonly Situation FullLink = FastBlocks with
    {
        Name = "1,000 x 1 KB every 45 s, 1 Mbit/s",
        BytesPerSecond = Mbit,
        Burst = (1000, 1000, TimeSpan.FromSeconds(45)),
    };

    public static readonly Situation RouteChanges =
        new("250 and 750 ms by turns") { RoundTrip = Far, Detour = (3 * Far, TimeSpan.FromMinutes(1)) };

    public static readonly Situation Stalls = new("250 ms, retransmission stalls")
    {
        RoundTrip = Far,
        MeanTimeBetweenStalls = TimeSpan.FromMinutes(1),
        Duration = TimeSpan.FromHours(1),
    };

    public static readonly Situation Killed = new("connection ends") { Fault = Fault.Disconnect, Duration = default };

    public static readonly Situation SilentConnection =
        Killed with { Name = "connection is forgotten", Fault = Fault.SilentConnection };

    public static readonly Situation StuckActor = Killed with { Name = "actor is stuck", Fault = Fault.StuckActor };

    public static readonly ImmutableArray<Situation> All =
    [
        Steady, ShortPauses, FastBlocks, SlowBlocks, FullLink, RouteChanges, Stalls, Killed, SilentConnection,
        StuckActor,
    ];

    public TimeSpan Duration { get; init; } = TimeSpan.FromMinutes(5);

    public TimeSpan RoundTrip { get; init; } = TimeSpan.FromMilliseconds(20);

    public double BytesPerSecond { get; init; } = 100 * Mbit;

    /// <summary>The pauses of the peer's process.</summary>
    public (TimeSpan Length, TimeSpan Every)? Pause { get; init; }

    /// <summary>The messages that are sent to the peer at once.</summary>
    public (int Count, int Bytes, TimeSpan Every)? Burst { get; init; }

    /// <summary>The round trip in the second half of each period.</summary>
    public (TimeSpan RoundTrip, TimeSpan Every)? Detour { get; init; }

    /// <summary>How often each direction stalls until a lost packet is sent again.</summary>
    public TimeSpan? MeanTimeBetweenStalls { get; init; }

    public Fault Fault { get; init; }

    /// <summary>How many times the fault is injected.</summary>
    public int Faults { get; init; } = 5;

    /// <summary>Whether each node sends 20 votes a second. If not, they send only the bursts.</summary>
    public bool IsBusy { get; init; } = true;
}

/// <summary>A real fault of the peer.</summary>
internal enum Fault
{
    Hang,
    Disconnect,
    SilentConnection,
    StuckActor,
}
