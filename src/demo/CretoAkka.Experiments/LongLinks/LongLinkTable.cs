using System.Collections.Immutable;
using CretoAkka.Experiments.Reports;
using static System.FormattableString;

namespace CretoAkka.Experiments.LongLinks;

/// <summary>The table and the plot of the experiment <c>long-link</c>.</summary>
internal static class LongLinkTable
{
    private const double MinShare = 0.9;
    private const int MaxVoteRoundTrips = 3;
    private static readonly TimeSpan MaxTransfer = TimeSpan.FromSeconds(10);
    private static readonly ResultCell None = new("");

    public static string NameOf(string profile) => profile.Length == 0 ? "default" : profile;

    public static string NameOf(string profile, TimeSpan roundTrip) =>
        Invariant($"{NameOf(profile)}, {roundTrip.TotalMilliseconds:0} ms");

    public static ResultTable Of(LongLinkPlan plan, ImmutableArray<ResultRow> rows) => new(
        "A long link of 100 Mbit/s in each direction",
        [
            "Two processes use Akka.Remote through a proxy on 127.0.0.1, with the same serializer and socket buffers.",
            Invariant($"Goodput is measured for {plan.Measured.TotalSeconds:0} s, after {plan.WarmUp.TotalSeconds:0} s")
                + " of load. Tell is offered 5 % more than the link carries; SendAsync sends as fast as it may.",
            "Latencies are one-way. Votes and the traffic of the longer route use Send.",
        ],
        rows)
    {
        Ways = ["Tell", "CretoAkka", "Ratio"],
        Columns = ["tell", "creto", "ratio"],
    };

    public static ResultRow Goodput(string profile, TimeSpan roundTrip, Goodput tell, Goodput session)
    {
        var share = session.BytesPerSecond / tell.BytesPerSecond;
        var measure = Invariant($"{NameOf(profile, roundTrip)}: goodput of {tell.Bytes:N0} B");
        return new(measure, Rate(tell), Rate(session), Ratio(share))
        {
            Bound = Invariant($"ratio at least {MinShare}, no trip"),
            Checks =
            [
                new(share >= MinShare, "the session is slower than Tell."),
                new(session.Trips == 0, "the load opened the circuit."),
            ],
        };
    }

    public static IEnumerable<ResultRow> Transfer(
        string profile, LongLinkPlan plan, TransferResult tell, TransferResult session)
    {
        var name = NameOf(profile, LongLinkPlan.TransferRoundTrip);
        var transfer = Invariant($"{name}: {plan.TransferBytes / 1e6:0} MB of bulk");
        yield return Times(transfer, tell.Duration, session.Duration) with
        {
            Bound = Invariant($"at most {MaxTransfer.TotalSeconds:0} s"),
            Checks = [new(session.Duration <= MaxTransfer, "the transfer took too long.")],
        };
        var maxLatency = LongLinkPlan.TransferRoundTrip * MaxVoteRoundTrips;
        yield return Times($"{name}: p99 of a vote meanwhile", tell.VoteLatency, session.VoteLatency) with
        {
            Bound = Invariant($"at most {MaxVoteRoundTrips} round trips"),
            Checks = [new(session.VoteLatency <= maxLatency, "votes waited behind the transfer.")],
        };
    }

    public static IEnumerable<ResultRow> Detour(string profile, DetourResult tell, DetourResult session)
    {
        var name = $"{NameOf(profile)}, 90 to 270 ms at 830 KB/s";
        yield return new($"{name}: dropped", None, ResultCell.Count(session.Dropped), None)
        {
            Bound = "none",
            Checks = [new(session.Dropped == 0, "messages were dropped.")],
        };
        yield return Times($"{name}: p99 afterwards", tell.Latency, session.Latency);
    }

    public static Plot PlotOf(LongLinkPlan plan, Goodput tell, Goodput session) => new(
        "goodput",
        Invariant($"Goodput of messages of {tell.Bytes:N0} B ({NameOf(plan.Profiles[0], plan.RoundTrips[^1])})"),
        "MB/s",
        [new("Tell", Points(tell)), new("SendAsync", Points(session))],
        [new(plan.WarmUp.TotalSeconds, "measured from here")]);

    private static ImmutableArray<(double X, double Y)> Points(Goodput run) =>
    [
        .. run.Readings.Zip(run.Readings.Skip(2), (from, to) => (
            (to.At - run.Readings[0].At).TotalSeconds,
            (to.ReceivedBytes - from.ReceivedBytes) / (to.At - from.At).TotalSeconds / 1e6)),
    ];

    private static ResultRow Times(string measure, TimeSpan? tell, TimeSpan? session) => new(
        measure,
        ResultCell.Milliseconds(tell),
        ResultCell.Milliseconds(session),
        session / tell is { } ratio ? Ratio(ratio) : None);

    private static ResultCell Rate(Goodput run) =>
        new(Invariant($"{run.BytesPerSecond / 1e6:0.0} MB/s"), run.BytesPerSecond / 1e6);

    private static ResultCell Ratio(double ratio) => new(Invariant($"{ratio:0.00}"), ratio);
}
