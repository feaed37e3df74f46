using System.Globalization;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;

namespace CretoAkka.Experiments.Tables;

/// <summary>The result tables for a slow link, a flapping link and a one-way cut.</summary>
internal static class LinkTables
{
    private static readonly string Late = string.Create(
        CultureInfo.InvariantCulture, $"Late: handled more than {Staleness.Bound.TotalSeconds:0} s after it was sent.");

    public static ResultTable Slow(FaultPlan plan, ThreeWays ways) =>
        Delayed("The link to a peer carries 100 kB/s", plan, ways);

    public static ResultTable Flapping(FaultPlan plan, ThreeWays ways) =>
        Delayed("The link to a peer is frozen for 2 s, free for 1 s, and so on", plan, ways);

    public static ResultTable Cut(FaultPlan plan, ThreeWays ways)
    {
        var missing = FaultRows.Missing(ways);
        return new(
            Title("All messages to a peer are lost, those from it arrive", plan),
            [TableNotes.Traffic, TableNotes.Heap, TableNotes.Healthy],
            [
                FaultRows.Heap(ways),
                FaultRows.Known(ways),
                FaultRows.Refused(ways),
                missing with
                {
                    Bound = "0; bare > 0",
                    Checks =
                    [
                        .. missing.Checks,
                        new(ways.Bare.Missing > 0, "bare Akka.Remote lost none, so its harm is not shown."),
                    ],
                },
                FaultRows.Goodput(ways),
                FaultRows.P99(ways),
            ]);
    }

    private static ResultTable Delayed(string what, FaultPlan plan, ThreeWays ways) => new(
        Title(what, plan),
        [TableNotes.Traffic, TableNotes.Heap, Late, TableNotes.Healthy],
        [
            FaultRows.Heap(ways),
            LateOnes(ways),
            FaultRows.Refused(ways),
            FaultRows.Missing(ways),
            FaultRows.Goodput(ways),
            FaultRows.P99(ways),
        ]);

    private static ResultRow LateOnes(ThreeWays ways) =>
        ways.Row("Late messages handled", m => ResultCell.Count(m.Late)) with
        {
            Bound = "fewer than bare",
            Checks = [new(ways.Creto.Late < ways.Bare.Late, "with the library the faulty peer handled as many.")],
        };

    private static string Title(string what, FaultPlan plan) =>
        string.Create(CultureInfo.InvariantCulture, $"{what}, for {plan.Fault.TotalSeconds:0.#} s.");
}
