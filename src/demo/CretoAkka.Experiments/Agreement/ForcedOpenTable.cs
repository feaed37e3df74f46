using System.Globalization;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;

namespace CretoAkka.Experiments.Agreement;

/// <summary>The result table and pass criteria for a backup that an operator has isolated.</summary>
internal static class ForcedOpenTable
{
    /// <summary>The minimum share of requests that each replica must execute.</summary>
    public const double MinExecuted = 0.95;

    /// <summary>The refill interval of rate-limited sending.</summary>
    public static readonly TimeSpan Refill = TimeSpan.FromMilliseconds(250);

    private static readonly string[] Who = ["the primary", "the backup cut off", "the healthy backup"];

    public static ResultTable Of(FaultPlan plan, ThreeWays<AgreementMeasures> ways) => new(
        string.Create(
            CultureInfo.InvariantCulture,
            $"Of four replicas one is silent, and the primary's circuit to another is forced open, for {
                plan.Fault.TotalSeconds:0.#} s."),
        [
            string.Create(
                CultureInfo.InvariantCulture,
                $"Traffic: {RequestStream.Rate} writes/s of 1 KB through the primary; three replicas must agree."),
            "Bare Akka.Remote has no circuit that could be forced open, so it is not harmed here.",
            "Lag: time until the slowest of the three has executed a request, 99th percentile.",
            "Round trip: between the primary and the healthy backup, past the circuits, 99th percentile.",
        ],
        [.. Who.Select((who, index) => Executed(ways, who, index)), .. Lags(ways), Standstill(ways), GivenUp(ways)]);

    private static ResultRow Executed(ThreeWays<AgreementMeasures> ways, string who, int index)
    {
        var least = (int)(MinExecuted * ways.Creto.Requests);
        return ways.Row($"Executed by {who}", m => ResultCell.Count(m.Executed[index])) with
        {
            Bound = string.Create(CultureInfo.InvariantCulture, $">= {least} (95%); refusing 0"),
            Checks =
            [
                new(ways.Creto.Executed[index] >= least, "the library has too few."),
                new(ways.Naive.Executed[index] == 0, "the refusing circuit has some too, so its harm is not shown."),
            ],
        };
    }

    private static IEnumerable<ResultRow> Lags(ThreeWays<AgreementMeasures> ways)
    {
        var most = 2 * Refill + 3 * ways.Creto.RoundTrip;
        yield return ways.Row("Lag without a fault", m => ResultCell.Milliseconds(m.UsualLag));
        yield return ways.Row("Round trip", m => ResultCell.Milliseconds(m.RoundTrip));
        yield return ways.Row("Lag", m => ResultCell.Milliseconds(m.Lag)) with
        {
            Bound = string.Create(
                CultureInfo.InvariantCulture, $"<= 2 refills + 3 round trips ({most.TotalMilliseconds:0} ms)"),
            Checks = [new(ways.Creto.Lag <= most, "the library needs longer.")],
        };
    }

    private static ResultRow Standstill(ThreeWays<AgreementMeasures> ways) =>
        ways.Row("Longest time without any", m => ResultCell.Milliseconds(m.Standstill));

    private static ResultRow GivenUp(ThreeWays<AgreementMeasures> ways) =>
        ways.Row("Requests without an agreement", m => ResultCell.Count(m.GivenUp)) with
        {
            Bound = "0; refusing > 0",
            Checks =
            [
                new(ways.Creto.GivenUp == 0, "the library has some."),
                new(ways.Naive.GivenUp > 0, "the refusing circuit has none, so its harm is not shown."),
            ],
        };
}
