using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Faults;

namespace CretoAkka.Simulation.Runs;

internal sealed record RunResult
{
    /// <summary>The invariant violation, or null if the run passed.</summary>
    public ViolationException? Violation { get; init; }

    /// <summary>A hash of all events. Equal hashes mean equal runs.</summary>
    public required string Hash { get; init; }

    /// <summary>Virtual time that passed.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <summary>Requests that took effect.</summary>
    public required long Commits { get; init; }

    /// <summary>Requests that were answered.</summary>
    public required long Answered { get; init; }

    /// <summary>Views that correct replicas entered.</summary>
    public required long ViewChanges { get; init; }

    /// <summary>The number of times that a circuit opened.</summary>
    public required long Trips { get; init; }

    /// <summary>The number of simulation events that ran.</summary>
    public required long Events { get; init; }

    /// <summary>Faults that began, by kind.</summary>
    public required IReadOnlyDictionary<FaultKind, int> Faults { get; init; }

    /// <summary>The log, if the settings ask for it.</summary>
    public IReadOnlyList<string> Lines { get; init; } = [];
}

/// <summary>The totals of many runs. Not thread-safe.</summary>
internal sealed class Totals
{
    private readonly SortedDictionary<FaultKind, long> _faults = [];

    /// <summary>Runs that ended.</summary>
    public int Runs { get; private set; }

    /// <summary>Runs that broke a rule.</summary>
    public int Violations { get; private set; }

    /// <summary>Virtual time that passed.</summary>
    public TimeSpan Elapsed { get; private set; }

    /// <summary>Requests that took effect.</summary>
    public long Commits { get; private set; }

    /// <summary>Views that correct replicas entered.</summary>
    public long ViewChanges { get; private set; }

    /// <summary>The number of times that a circuit opened.</summary>
    public long Trips { get; private set; }

    /// <summary>The number of simulation events that ran.</summary>
    public long Events { get; private set; }

    /// <summary>Faults that began, by kind.</summary>
    public IReadOnlyDictionary<FaultKind, long> Faults => _faults;

    public void Add(RunResult run)
    {
        Runs++;
        Violations += run.Violation is null ? 0 : 1;
        Elapsed += run.Elapsed;
        Commits += run.Commits;
        ViewChanges += run.ViewChanges;
        Trips += run.Trips;
        Events += run.Events;
        foreach (var (kind, count) in run.Faults)
            _faults[kind] = _faults.GetValueOrDefault(kind) + count;
    }
}
