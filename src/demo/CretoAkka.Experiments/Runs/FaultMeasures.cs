using System.Collections.Immutable;
using Akka.Remote;
using CretoAkka.Circuits;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Reports;

namespace CretoAkka.Experiments.Runs;

/// <summary>The metrics of one run.</summary>
internal sealed record FaultMeasures
{
    /// <summary>
    /// The time that a recovered peer has to catch up: the probe interval, plus the time for which a failed association
    /// is gated, plus one second.
    /// </summary>
    public static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(1 + 1 + 1);

    /// <summary>The growth of the sender's managed heap during the fault, in bytes.</summary>
    public required long HeapGrowth { get; init; }

    /// <summary>The growth of the sender's working set during the fault, in bytes.</summary>
    public required long WorkingSetGrowth { get; init; }

    /// <summary>Stale messages that the victim still handled.</summary>
    public required int Stale { get; init; }

    /// <summary>Messages that the victim handled long after they were sent, in the fault or after it.</summary>
    public required int Late { get; init; }

    /// <summary>Messages that were sent and not acknowledged when the fault ended.</summary>
    public required int Window { get; init; }

    /// <summary>The time until the sender detected the fault. Null if it never did.</summary>
    public required TimeSpan? KnownAfter { get; init; }

    /// <summary>The victim's effective timeout when the fault began. Null if there is none.</summary>
    public required TimeSpan? Timeout { get; init; }

    /// <summary>Messages to the victim that were permanently refused since the fault began.</summary>
    public required long Refused { get; init; }

    /// <summary>Messages sent during the fault that the victim needed but never received.</summary>
    public required int Missing { get; init; }

    /// <summary>Needed messages that are still missing <see cref="CatchUp"/> after the fault.</summary>
    public required int MissingSoon { get; init; }

    /// <summary>Messages that the victim handled after the fault.</summary>
    public required int Delivered { get; init; }

    /// <summary>The healthy links without a fault.</summary>
    public required LinkQuality Usual { get; init; }

    /// <summary>The healthy links during the fault.</summary>
    public required LinkQuality Faulty { get; init; }

    /// <summary>The share of their usual goodput that the healthy links had during the fault.</summary>
    public double GoodputShare => Usual.Goodput > 0 ? Faulty.Goodput / Usual.Goodput : 0;

    /// <summary>
    /// For each fault, the p99 latency of the healthy links as a multiple of their p99 just before and after it.
    /// </summary>
    public required ImmutableArray<double> P99Multiples { get; init; }

    /// <summary>The median multiple, so that machine load during a single fault does not skew the result.</summary>
    public double P99Multiple => P99Multiples.Order().ElementAt((P99Multiples.Length - 1) / 2);

    public static FaultMeasures Of(FaultRun run)
    {
        var known = run.Sender.Changes.FirstOrDefault(change =>
            change.Peer == Fleet.Victim
            && change.Event is nameof(CircuitProtocol.CircuitOpened) or nameof(DisassociatedEvent)
            && run.Fault.Holds(change.At));
        return new()
        {
            HeapGrowth = run.AtEnd.Memory.Heap - run.AtStart.Memory.Heap,
            WorkingSetGrowth = run.AtEnd.Memory.WorkingSet - run.AtStart.Memory.WorkingSet,
            Stale = Staleness.Handled(run.Victim, run.Fault.To),
            Late = run.Victim.Count(a => a.At >= run.Fault.From && a.Latency > Staleness.Bound),
            Window = run.AtEnd.Peers[Fleet.Victim].Outstanding,
            KnownAfter = known?.At - run.Fault.From,
            Timeout = run.AtStart.Peers[Fleet.Victim].Timeout,
            Refused = run.Sender.Peers[Fleet.Victim].Refused - run.AtStart.Counts[Fleet.Victim].Refused,
            Missing = Staleness.Missing(run.Victim, run.Healthy[0], run.Fault, run.CaughtUpBy),
            MissingSoon = Staleness.Missing(run.Victim, run.Healthy[0], run.Fault, run.Fault.To + CatchUp),
            Delivered = run.Victim.Count(arrival => arrival.At >= run.Fault.To),
            Usual = LinkQuality.Of(run.Healthy, run.Usual),
            Faulty = LinkQuality.Of(run.Healthy, run.Faults),
            P99Multiples = [.. run.Faults.Select((fault, turn) => P99MultipleOf(run, fault, turn))],
        };
    }

    private static double P99MultipleOf(FaultRun run, Measures.Span fault, int turn)
    {
        var usual = LinkQuality.Of(run.Healthy, run.Usual.Skip(turn).Take(2)).P99;
        return usual > TimeSpan.Zero
            ? LinkQuality.Of(run.Healthy, [fault]).P99 / usual
            : double.PositiveInfinity;
    }
}

/// <summary>The metrics of the three sending methods under the same fault.</summary>
/// <param name="Bare">The result with plain Akka.Remote.</param>
/// <param name="Naive">The result with a circuit that refuses messages.</param>
/// <param name="Creto">The result with the library.</param>
internal record ThreeWays<TMeasures>(TMeasures Bare, TMeasures Naive, TMeasures Creto)
{
    /// <summary>Builds a row that compares one metric across the three methods.</summary>
    public ResultRow Row(string measure, Func<TMeasures, ResultCell> cell) =>
        new(measure, cell(Bare), cell(Naive), cell(Creto));
}

/// <summary>The metrics of the three sending methods under the same fault of one peer.</summary>
internal sealed record ThreeWays(FaultMeasures Bare, FaultMeasures Naive, FaultMeasures Creto)
    : ThreeWays<FaultMeasures>(Bare, Naive, Creto);
