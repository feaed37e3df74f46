using System.Globalization;
using CretoAkka.Experiments.Reports;

namespace CretoAkka.Experiments.Agreement;

/// <summary>The result table and pass criteria for a hung and a slow primary, with three view timeouts.</summary>
internal static class HungPrimaryTable
{
    /// <summary>The maximum time by which the gap in commits may exceed the circuits' detection time.</summary>
    public static readonly TimeSpan MostAfterNotice = TimeSpan.FromMilliseconds(300);

    /// <summary>The minimum factor by which advice must shorten the gap if the timer is several seconds long.</summary>
    public const int LeastGain = 4;

    public static ResultTable Of(HungPrimaryWays ways) => new(
        "The primary of four replicas hangs, and later the next one is slow. Each column has another view timer.",
        [
            string.Create(
                CultureInfo.InvariantCulture,
                $"Traffic: {HungPrimaryRun.Rate} writes/s of 1 KB. Each backup sends one after the other."),
            "Noticed: a backup's circuit to the primary opened, or would have. Advice needs all three backups.",
            string.Create(
                CultureInfo.InvariantCulture,
                $"Lost: of {60 * HungPrimaryRun.Rate:N0} commits a minute, in which it hangs once, or is always slow."),
            string.Create(
                CultureInfo.InvariantCulture,
                $"Slow: it sends each message {HungPrimaryRun.SlowDelay.TotalSeconds:0.0} s late, and stops for {
                    HungPrimaryRun.SlowStop.TotalMilliseconds:0} of every {
                    (HungPrimaryRun.SlowStop + HungPrimaryRun.SlowRun).TotalMilliseconds:0} ms."),
        ],
        [.. Hung(ways), .. Slow(ways)])
    {
        Ways = ["Timer 1 s", "Timer 5 s", "Timer 10 s"],
        Columns = ["timer-1s", "timer-5s", "timer-10s"],
    };

    private static IEnumerable<ResultRow> Hung(HungPrimaryWays ways)
    {
        yield return Row(ways, "Noticed by all backups", both => Time(both.Advised.NoticedByAll));
        yield return Row(ways, "Advice", both => Time(both.Advised.Advised));
        yield return Row(ways, "Next view, with advice", both => Time(both.Advised.NextView));
        yield return Row(ways, "Longest time without a commit, timer alone", both => Time(both.Alone.Pause));
        yield return Row(ways, "Longest time without a commit, with advice", both => Time(both.Advised.Pause)) with
        {
            Bound = "<= noticed + 300 ms; from 5 s on <= 1/4 of the timer alone",
            Checks =
            [
                .. All(ways).Select(both => new ResultCheck(
                    both.Advised.Pause <= both.Advised.NoticedByAll + MostAfterNotice,
                    "it is longer than the notice and 300 ms.")),
                .. All(ways).Skip(1).Select(both => new ResultCheck(
                    both.Advised.Pause * LeastGain <= both.Alone.Pause, "it is more than a quarter.")),
            ],
        };
        yield return Row(ways, "Commits lost a minute, timer alone", both => Lost(both.Alone));
        yield return Row(ways, "Commits lost a minute, with advice", both => Lost(both.Advised));

        static ResultCell Lost(HungPrimaryRun run) => ResultCell.Count(run.Lost(run.Hung));
    }

    private static IEnumerable<ResultRow> Slow(HungPrimaryWays ways)
    {
        yield return Row(ways, "View changes, healthy primary, with advice", both => Healthy(both.Advised)) with
        {
            Bound = "0",
            Checks = Checks(both => Healthy(both.Advised).Number == 0, "a healthy primary was replaced."),
        };
        yield return Row(ways, "View changes, slow primary, timer alone", both => Changes(both.Alone));
        yield return Row(ways, "View changes, slow primary, with advice", both => Changes(both.Advised)) with
        {
            Bound = "<= timer alone",
            Checks = Checks(
                both => Changes(both.Advised).Number <= Changes(both.Alone).Number, "there are more than without."),
        };
        yield return Row(ways, "Commits lost a minute, slow primary, timer alone", both => Lost(both.Alone));
        yield return Row(ways, "Commits lost a minute, slow primary, with advice", both => Lost(both.Advised));

        System.Collections.Immutable.ImmutableArray<ResultCheck> Checks(
            Func<AloneAndAdvised, bool> holds, string sentence) =>
            [.. All(ways).Select(both => new ResultCheck(holds(both), sentence))];

        static ResultCell Healthy(HungPrimaryRun run) => ResultCell.Count(run.ViewChanges(run.Healthy));

        static ResultCell Changes(HungPrimaryRun run) => ResultCell.Count(run.ViewChanges(run.Slow));

        static ResultCell Lost(HungPrimaryRun run) =>
            ResultCell.Count((long)(run.Lost(run.Slow) * (TimeSpan.FromMinutes(1) / run.Slow.Length)));
    }

    private static ResultCell Time(TimeSpan? time) => ResultCell.Milliseconds(time);

    private static AloneAndAdvised[] All(HungPrimaryWays ways) => [ways.Short, ways.Middle, ways.Long];

    private static ResultRow Row(HungPrimaryWays ways, string measure, Func<AloneAndAdvised, ResultCell> cell) =>
        new(measure, cell(ways.Short), cell(ways.Middle), cell(ways.Long));
}
