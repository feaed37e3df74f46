using CretoAkka.Experiments.LongLinks;
using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using static System.FormattableString;

namespace CretoAkka.Experiments.CutLinks;

/// <summary>Measures the longest gap in a stream of heartbeats while the link between two members is cut.</summary>
internal sealed class CutLinkExperiment(bool isQuick, RunProgress progress)
{
    private const int MessageBytes = 100;
    private const int MessagesPerSecond = 10;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Drain = TimeSpan.FromMilliseconds(300);

    private static readonly (string Name, string Profile, TimeSpan MaxGap)[] Settings =
    [
        ("default timings", "", TimeSpan.FromMilliseconds(900)),
        ("profile raft", "raft", TimeSpan.FromMilliseconds(700)),
    ];

    // Twenty seconds is long enough for Akka.Remote to drop the silent connection, which it does after fifteen.
    private TimeSpan CutFor => TimeSpan.FromSeconds(isQuick ? 3 : 20);

    public async Task<ExperimentResult> RunAsync(CancellationToken cancellation)
    {
        List<ResultRow> rows = [];
        foreach (var (name, profile, maxGap) in Settings)
        {
            Task<Measured> MeasureAsync(string way, SendMethod method, bool detours) => progress.ShowAsync(
                $"{name}: {way}", WarmUp + CutFor, () => RunAsync(profile, method, detours, cancellation));
            var told = await MeasureAsync("Tell", SendMethod.Tell, detours: false);
            var direct = await MeasureAsync("without detours", SendMethod.Send, detours: false);
            var detoured = await MeasureAsync("with detours", SendMethod.Send, detours: true);
            rows.AddRange(RowsOf(name, maxGap, told, direct, detoured));
        }
        var note = "One of three members sends another a message every 100 ms. Their link is cut for "
            + Invariant($"{CutFor.TotalSeconds} s in both directions, and both still reach the third.");
        var table = new ResultTable("A cut link between two healthy members", [note], [.. rows])
        {
            Ways = ["Tell", "CretoAkka", "With detours"],
            Columns = ["tell", "creto", "detours"],
        };
        return new(table, []);
    }

    private static IEnumerable<ResultRow> RowsOf(
        string name, TimeSpan maxGap, Measured told, Measured direct, Measured detoured) =>
    [
        new($"{name}: longest gap", told.GapCell, direct.GapCell, detoured.GapCell)
        {
            Bound = Invariant($"at most {maxGap.TotalMilliseconds} ms"),
            Checks = [new(detoured.Gap <= maxGap, "the detour took too long.")],
        },
        new($"{name}: messages missing at the end", told.MissingCell, direct.MissingCell, detoured.MissingCell)
        {
            Bound = "none",
            Checks = [new(detoured.Missing == 0, "the detour did not deliver all messages.")],
        },
    ];

    private async Task<Measured> RunAsync(
        string profile, SendMethod method, bool detours, CancellationToken cancellation)
    {
        await using var triangle = await Triangle.StartAsync(profile, detours, cancellation);
        if (method != SendMethod.Tell)
            await triangle.JoinAsync();
        await triangle.StartAsync(new(method, MessageBytes, MessagesPerSecond) { IsStamped = true });
        await Task.Delay(WarmUp, cancellation);
        await triangle.ReadReceiverAsync(); // Discard the gaps measured during startup.
        triangle.Cut();
        await Task.Delay(CutFor, cancellation);
        var gap = (await triangle.ReadReceiverAsync()).LongestGap;
        var sent = (await triangle.StopAsync()).SentBytes;
        await Task.Delay(Drain, cancellation);
        return new(gap, (sent - (await triangle.ReadReceiverAsync()).ReceivedBytes) / MessageBytes);
    }

    private sealed record Measured(TimeSpan Gap, long Missing)
    {
        public ResultCell GapCell => ResultCell.Milliseconds(Gap);

        public ResultCell MissingCell => ResultCell.Count(Missing);
    }
}
