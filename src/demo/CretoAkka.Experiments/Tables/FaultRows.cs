using System.Globalization;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Traffic;

namespace CretoAkka.Experiments.Tables;

/// <summary>The rows and pass criteria that several experiments share.</summary>
internal static class FaultRows
{
    /// <summary>The sender's maximum heap growth in a fault.</summary>
    /// <remarks>
    /// It does not depend on the length of the fault. The library keeps the unacknowledged window and the newest vote
    /// of each key, each as an object and as bytes, and those fill up within the first seconds.
    /// </remarks>
    public const double MaxHeapGrowth = 2_000_000;

    /// <summary>The minimum share of their baseline goodput that healthy links must keep.</summary>
    public const double MinGoodput = 0.95;

    /// <summary>The maximum p99 latency of healthy links, as a multiple of their baseline.</summary>
    /// <remarks>The aim is 1.2. But by chance alone, plain Tell has measured between 0.92 and 1.64.</remarks>
    public const double MaxP99 = 2;

    public static ResultRow Heap(ThreeWays ways) =>
        ways.Row("Sender's heap growth", m => ResultCell.Megabytes(m.HeapGrowth)) with
        {
            Bound = string.Create(CultureInfo.InvariantCulture, $"<= {MaxHeapGrowth / 1_000_000:0.##} MB"),
            Checks = [new(ways.Creto.HeapGrowth <= MaxHeapGrowth, "the library needs more.")],
        };

    /// <summary>The growth of the sender's working set. This row has no pass criterion.</summary>
    public static ResultRow WorkingSet(ThreeWays ways) =>
        ways.Row("Sender's working set growth", m => ResultCell.Megabytes(m.WorkingSetGrowth));

    /// <summary>The time until the sender detected the fault.</summary>
    public static ResultRow Known(ThreeWays ways)
    {
        var most = 2 * ways.Creto.Timeout;
        return ways.Row("Until the sender knows", m => ResultCell.Milliseconds(m.KnownAfter)) with
        {
            Bound = string.Create(CultureInfo.InvariantCulture, $"<= 2T ({most?.TotalMilliseconds:0} ms)"),
            Checks = [new(ways.Creto.KnownAfter <= most, "with the library the sender knows too late, or never.")],
        };
    }

    public static ResultRow Refused(ThreeWays ways) =>
        ways.Row("Messages refused for good", m => ResultCell.Count(m.Refused)) with
        {
            Bound = "0; refusing > 0",
            Checks =
            [
                new(ways.Creto.Refused == 0, "the library refused some."),
                new(ways.Naive.Refused > 0, "the refusing circuit refused none, so its harm is not shown."),
            ],
        };

    public static ResultRow Missing(ThreeWays ways) =>
        ways.Row("Critical or newest never delivered", m => ResultCell.Count(m.Missing)) with
        {
            Bound = "0",
            Checks = [new(ways.Creto.Missing == 0, "with the library the faulty peer misses some.")],
        };

    public static ResultRow Goodput(ThreeWays ways) =>
        ways.Row("Healthy links: goodput", m => ResultCell.Share(
            m.GoodputShare, string.Create(CultureInfo.InvariantCulture, $"{m.Faulty.Goodput:0}/s"))) with
        {
            Bound = ">= 95%",
            Checks = [new(ways.Creto.GoodputShare >= MinGoodput, "it is lower with the library.")],
        };

    public static ResultRow P99(ThreeWays ways) =>
        ways.Row("Healthy links: p99", m => ResultCell.Multiple(
            m.P99Multiple, ResultCell.Milliseconds(m.Faulty.P99).Text)) with
        {
            Bound = "aim 1.2x; <= 2x",
            Checks = [new(ways.Creto.P99Multiple <= MaxP99, "it is longer with the library.")],
        };
}

/// <summary>Table footnotes that explain how the metrics are measured.</summary>
internal static class TableNotes
{
    public static readonly string Traffic = string.Create(
        CultureInfo.InvariantCulture,
        $"Traffic: {VoteStream.Rate} messages/s of 1 KB to each of three peers, votes of {VoteStream.Keys} keys.");

    public const string Heap = "Heap: after a forced collection, just before the fault and just before its end.";

    public static readonly string Stale = string.Create(
        CultureInfo.InvariantCulture,
        $"Stale: handled after the fault, sent more than {Staleness.Bound.TotalSeconds:0} s before its end.");

    public const string Healthy =
        "Healthy links: the peers without a fault. Each fault is compared with just before and after.\n"
        + "p99: the slower link's median second; its multiple is the median over the faults.";
}
