using System.Collections.Immutable;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;

namespace CretoAkka.Experiments.LongLinks;

/// <summary>Measures plain <c>Tell</c> and a session over the same long link, with the same serializer.</summary>
internal sealed class LongLinkExperiment(LongLinkPlan plan, RunProgress progress)
{
    private const int BlockBytes = 100_000;

    // Tell has no backpressure. It is offered more than the link carries, but not so much that memory runs out.
    private const double TellLoad = 1.05;

    private static readonly TimeSpan MaxTransfer = TimeSpan.FromMinutes(2);

    public async Task<ExperimentResult> RunAsync(CancellationToken cancellation)
    {
        List<ResultRow> rows = [];
        List<Goodput> plotted = [];
        foreach (var profile in plan.Profiles)
        {
            foreach (var roundTrip in plan.RoundTrips)
            {
                var pairs = await progress.ShowAsync(
                    $"{LongLinkTable.NameOf(profile, roundTrip)}: goodput",
                    (plan.WarmUp + plan.Measured) * 2 * plan.Sizes.Length,
                    () => MeasureGoodputAsync(profile, roundTrip, cancellation));
                rows.AddRange(pairs.Select(pair => LongLinkTable.Goodput(profile, roundTrip, pair.Tell, pair.Session)));
                plotted = profile == plan.Profiles[0] ? [pairs[^1].Tell, pairs[^1].Session] : plotted;
            }
            rows.AddRange(await progress.ShowAsync(
                $"{LongLinkTable.NameOf(profile)}: a transfer with votes, then a longer route",
                (plan.WarmUp + (plan.Measured * 3)) * 2,
                () => MeasureTransferAndDetourAsync(profile, cancellation)));
        }
        return new(LongLinkTable.Of(plan, [.. rows]), [LongLinkTable.PlotOf(plan, plotted[0], plotted[1])]);
    }

    private async Task<List<(Goodput Tell, Goodput Session)>> MeasureGoodputAsync(
        string profile, TimeSpan roundTrip, CancellationToken cancellation)
    {
        await using var link = await LongLink.StartAsync(profile, roundTrip, cancellation);
        List<Goodput> told = [], sent = [];
        foreach (var bytes in plan.Sizes) // Run Tell first: a session's pings would queue behind this load.
            told.Add(await MeasureAsync(link, new(SendMethod.Tell, bytes, TellLoad * LongLink.BytesPerSecond / bytes)));
        foreach (var bytes in plan.Sizes)
            sent.Add(await MeasureAsync(link, new(SendMethod.SendAsync, bytes, int.MaxValue)));
        return [.. told.Zip(sent)];
    }

    private async Task<Goodput> MeasureAsync(LongLink link, Load load)
    {
        var before = await link.StartAsync(load);
        var warmUp = await link.WatchAsync(plan.WarmUp);
        var measured = await link.WatchAsync(plan.Measured);
        var after = await link.StopAsync();
        return new(
            load.Bytes,
            (measured[^1].ReceivedBytes - measured[0].ReceivedBytes) / (measured[^1].At - measured[0].At).TotalSeconds,
            after.Trips - before.Trips,
            [.. warmUp, .. measured.Skip(1)]);
    }

    private async Task<List<ResultRow>> MeasureTransferAndDetourAsync(string profile, CancellationToken cancellation)
    {
        await using var link = await LongLink.StartAsync(profile, LongLinkPlan.TransferRoundTrip, cancellation);
        var told = await TransferAsync(link, SendMethod.Tell, SendMethod.Tell);
        var detouredTell = await DetourAsync(link, SendMethod.Tell);
        var sent = await TransferAsync(link, SendMethod.SendAsync, SendMethod.Send);
        var detoured = await DetourAsync(link, SendMethod.Send);
        return
        [
            .. LongLinkTable.Transfer(profile, plan, told, sent),
            .. LongLinkTable.Detour(profile, detouredTell, detoured),
        ];
    }

    // The votes begin first, so that the session is open when the transfer begins.
    private async Task<TransferResult> TransferAsync(LongLink link, SendMethod blocks, SendMethod votes)
    {
        const int VoteBytes = 100;
        link.SetRoundTrip(LongLinkPlan.TransferRoundTrip);
        await link.StartAsync(new(votes, VoteBytes, PerSecond: 100) { IsStamped = true });
        var before = (await link.WatchAsync(TimeSpan.FromSeconds(2)))[^1];
        await link.StartAsync(
            new(blocks, BlockBytes, int.MaxValue) { Count = plan.TransferBytes / BlockBytes, IsBulk = true });
        var voteBytes = 0L;
        var readings = await link.WatchAsync((_, last) =>
            last.ReceivedBytes - before.ReceivedBytes - (voteBytes += last.Latencies.Length * VoteBytes)
                > plan.TransferBytes - BlockBytes
            || last.At - before.At > MaxTransfer);
        await link.StopAsync();
        return new(readings[^1].At - before.At, Percentile99(readings));
    }

    private async Task<DetourResult> DetourAsync(LongLink link, SendMethod method)
    {
        link.SetRoundTrip(TimeSpan.FromMilliseconds(90));
        var before = await link.StartAsync(new(method, Bytes: 1000, PerSecond: 830) { IsStamped = true });
        await link.WatchAsync(plan.WarmUp);
        link.SetRoundTrip(TimeSpan.FromMilliseconds(270));
        await link.WatchAsync(plan.Measured);
        var latest = await link.WatchAsync(plan.Measured / 2);
        var after = await link.StopAsync();
        return new(after.Dropped - before.Dropped, Percentile99(latest));
    }

    private static TimeSpan? Percentile99(ImmutableArray<LoadReading> readings) =>
        readings.SelectMany(reading => reading.Latencies).Order().ToList() is { Count: > 0 } sorted
            ? sorted[(int)Math.Ceiling(sorted.Count * 0.99) - 1]
            : null;
}

/// <summary>What is measured, and for how long. An empty profile stands for the default settings.</summary>
internal sealed record LongLinkPlan(
    ImmutableArray<string> Profiles,
    ImmutableArray<TimeSpan> RoundTrips,
    ImmutableArray<int> Sizes,
    TimeSpan WarmUp,
    TimeSpan Measured,
    long TransferBytes)
{
    public static readonly TimeSpan TransferRoundTrip = TimeSpan.FromMilliseconds(100);

    public static readonly LongLinkPlan Full = new(
        ["", "wan"],
        [TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(250)],
        [200, 1000, 100_000],
        TimeSpan.FromSeconds(5),
        TimeSpan.FromSeconds(10),
        50_000_000);

    public static readonly LongLinkPlan Quick = Full with
    {
        Profiles = [""],
        RoundTrips = [TimeSpan.FromMilliseconds(250)],
        Measured = TimeSpan.FromSeconds(4),
    };
}

/// <summary>The rate at which messages of one size arrived, with the receiver's readings from the start.</summary>
internal sealed record Goodput(int Bytes, double BytesPerSecond, long Trips, ImmutableArray<LoadReading> Readings);

/// <summary>How long a transfer took, and the 99th percentile of how long the votes took meanwhile.</summary>
internal sealed record TransferResult(TimeSpan Duration, TimeSpan? VoteLatency);

/// <summary>The messages dropped after a change to a longer route, and the p99 latency some time later.</summary>
internal sealed record DetourResult(long Dropped, TimeSpan? Latency);
