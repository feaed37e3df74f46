using CretoAkka.Pbft.Groups;
using CretoAkka.Simulation.Clients;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Links;

namespace CretoAkka.Simulation.Runs;

/// <summary>The property that a run checks.</summary>
internal enum RunMode
{
    /// <summary>Safety: no fault makes correct replicas disagree. Uses transient faults.</summary>
    Safety,

    /// <summary>Liveness: f replicas fail permanently, and the others must keep making progress.</summary>
    Liveness,
}

/// <summary>The settings of a run. Together with the fault schedule, they fully determine the run.</summary>
internal sealed record RunSettings
{
    /// <summary>The seed of all random numbers.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of replicas, at least 4.</summary>
    public int Replicas { get; init; } = 4;

    /// <summary>The property to check.</summary>
    public RunMode Mode { get; init; }

    /// <summary>How long the run lasts in virtual time.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Whether connections keep the order of their messages, as TCP does, or delays reorder them.</summary>
    public bool KeepsOrder { get; init; }

    public ClientSettings Clients { get; init; } = ClientSettings.Default;

    /// <summary>The settings of links and circuits.</summary>
    public LinkSettings Links { get; init; } = new();

    public ReplicaSettings Replica { get; init; } = ReplicaSettings.Default with
    {
        Window = 16,
        CheckpointInterval = 8,
        MaxBatch = 8,
        MaxInFlight = 4,
        FetchBatch = 16,
        MaxPendingRequests = 64,
    };

    /// <summary>Whether the result contains the log.</summary>
    public bool KeepsLines { get; init; }
}

/// <summary>
/// Derives the settings of a run from its seed. Most bugs appear when a fault begins or ends, so clients are always
/// busy at those times. In one run in eight, they are busy throughout. Also in one run in eight, values are so large
/// that a state transfer needs several messages. Timeouts vary between runs.
/// </summary>
internal static class SeedSettings
{
    private const double AlwaysBusy = 0.125;
    private const double LargeValues = 0.125;
    private const int LargeBytes = 6000;

    private static readonly TimeSpan Before = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan After = TimeSpan.FromSeconds(1);
    private static readonly int[] RestSeconds = [6, 12, 24];
    private static readonly int[] ViewSeconds = [1, 2, 2, 3];

    /// <summary>The settings of a seed. <see cref="Simulator.ScheduleOf"/> derives the schedule of faults.</summary>
    public static RunSettings Of(ulong seed, int replicas, RunMode mode)
    {
        var settings = new RunSettings { Seed = seed, Replicas = replicas, Mode = mode };
        var dice = new Dice(~seed);
        var view = TimeSpan.FromSeconds(dice.Of(ViewSeconds));
        var clients = ClientsOf(dice, Simulator.ScheduleOf(settings));
        return settings with
        {
            Clients = dice.Chance(LargeValues) ? clients with { ValueBytes = LargeBytes } : clients,
            Replica = settings.Replica with { ViewTimeout = view, StatusInterval = view / 2 },
            // Safety must hold for any message order. The liveness time limit assumes in-order delivery, because a
            // session discards every frame that overtakes another.
            KeepsOrder = mode == RunMode.Liveness,
        };
    }

    private static ClientSettings ClientsOf(Dice dice, IReadOnlyList<FaultEvent> schedule)
    {
        var usual = ClientSettings.Default;
        return dice.Chance(AlwaysBusy) ? usual : usual with
        {
            Rest = TimeSpan.FromSeconds(dice.Of(RestSeconds)),
            Busy = Stretch.Join(schedule.SelectMany(EdgesOf).Select(edge => new Stretch(edge - Before, edge + After))),
        };
    }

    private static IEnumerable<TimeSpan> EdgesOf(FaultEvent fault) =>
        fault.End is { } end ? [fault.At, end] : [fault.At];
}
