using System.Globalization;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;

namespace CretoAkka.Experiments.Tables;

/// <summary>The result tables for a killed peer and a restarted peer.</summary>
internal static class DeadPeerTables
{
    public static ResultTable Killed(FaultPlan plan, ThreeWays ways) => new(
        "A peer's process is killed, and stays dead.",
        [TableNotes.Traffic, TableNotes.Heap, TableNotes.Healthy],
        [
            FaultRows.Heap(ways),
            FaultRows.WorkingSet(ways),
            FaultRows.Known(ways),
            FaultRows.Refused(ways),
            FaultRows.Goodput(ways),
            FaultRows.P99(ways),
        ]);

    public static ResultTable Restarted(FaultPlan plan, ThreeWays ways) => new(
        string.Create(
            CultureInfo.InvariantCulture,
            $"A peer's process is killed; {plan.Fault.TotalSeconds:0.#} s later another starts on its port."),
        [
            TableNotes.Traffic,
            TableNotes.Healthy,
            "Behind: critical messages, and newest of each key, that were sent while it was down, and that it lacks",
            string.Create(
                CultureInfo.InvariantCulture,
                $"{FaultMeasures.CatchUp.TotalSeconds:0} s after it is back: probe interval, gate and a second."),
        ],
        [
            FaultRows.Heap(ways),
            Delivered(ways),
            Behind(ways),
            FaultRows.Known(ways),
            FaultRows.Refused(ways),
            FaultRows.Goodput(ways),
            FaultRows.P99(ways),
        ]);

    private static ResultRow Delivered(ThreeWays ways) =>
        ways.Row("Delivered after the restart", m => ResultCell.Count(m.Delivered)) with
        {
            Bound = "bare 0",
            Checks = [new(ways.Bare.Delivered == 0, "bare Akka.Remote delivered some, so its harm is not shown.")],
        };

    private static ResultRow Behind(ThreeWays ways) =>
        ways.Row("Behind", m => ResultCell.Count(m.MissingSoon)) with
        {
            Bound = "0",
            Checks = [new(ways.Creto.MissingSoon == 0, "with the library the peer lacks some.")],
        };
}
