using System.Globalization;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;

namespace CretoAkka.Experiments.Tables;

/// <summary>The result table and pass criteria for a hung peer.</summary>
internal static class HungPeerTable
{
    /// <summary>The number of stale messages that the victim may handle beyond those already in flight.</summary>
    public const int MaxStaleBeyondWindow = 200;

    /// <summary>The factor by which plain Akka.Remote must be worse for the experiment to be conclusive.</summary>
    public const int Harm = 10;

    public static ResultTable Of(FaultPlan plan, ThreeWays ways) => new(
        string.Create(
            CultureInfo.InvariantCulture, $"A peer's process is stopped for {plan.Fault.TotalSeconds:0.#} s."),
        [TableNotes.Traffic, TableNotes.Heap, TableNotes.Stale, TableNotes.Healthy],
        [
            FaultRows.Heap(ways),
            FaultRows.WorkingSet(ways),
            Stale(ways),
            FaultRows.Known(ways),
            FaultRows.Refused(ways),
            FaultRows.Missing(ways),
            FaultRows.Goodput(ways),
            FaultRows.P99(ways),
        ]);

    private static ResultRow Stale(ThreeWays ways)
    {
        var (bare, creto) = (ways.Bare.Stale, ways.Creto.Stale);
        var most = ways.Creto.Window + MaxStaleBeyondWindow;
        return ways.Row("Stale messages handled", m => ResultCell.Count(m.Stale)) with
        {
            Bound = string.Create(
                CultureInfo.InvariantCulture,
                $"<= {MaxStaleBeyondWindow} + window ({ways.Creto.Window}); bare >= {Harm}x"),
            Checks =
            [
                new(creto <= most, "with the library the faulty peer handled more."),
                new(bare > 0 && bare >= Harm * creto, "bare Akka.Remote has too few, so its harm is not shown."),
            ],
        };
    }
}
