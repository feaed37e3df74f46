using System.Collections.Immutable;
using System.Globalization;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>What replicas went through while their primary hung, and while the next one was slow.</summary>
internal sealed record HungPrimaryRun
{
    /// <summary>Writes a second, through all backups together.</summary>
    public static readonly int Rate = RequestStream.Rate * (AgreementGroup.Names.Count - 1);

    /// <summary>A slow primary sends each message so late.</summary>
    public static readonly TimeSpan SlowDelay = TimeSpan.FromMilliseconds(1200);

    /// <summary>A slow primary stops for so long, again and again. The circuits tolerate pauses below 500 ms.</summary>
    public static readonly TimeSpan SlowStop = TimeSpan.FromMilliseconds(300);

    /// <summary>A slow primary runs for so long between its stops.</summary>
    public static readonly TimeSpan SlowRun = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan Before = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    /// <summary>The time before the primary hung.</summary>
    public required Measures.Span Healthy { get; init; }

    /// <summary>The time in which the primary hung.</summary>
    public required Measures.Span Hung { get; init; }

    /// <summary>The time in which the next primary was slow.</summary>
    public required Measures.Span Slow { get; init; }

    /// <summary>The slow primary's longest stop. A stalled machine makes it exceed <see cref="SlowStop"/>.</summary>
    public TimeSpan LongestStop { get; init; }

    /// <summary>
    /// When the circuit of each backup to the primary opened, or would have; null: it did not while the primary hung.
    /// </summary>
    public required ImmutableArray<TimeSpan?> Noticed { get; init; }

    /// <summary>When the first backup was advised; null: none was.</summary>
    public TimeSpan? Advised { get; init; }

    /// <summary>The changes of view of all replicas.</summary>
    public required ImmutableArray<ViewChangeNote> Views { get; init; }

    /// <summary>The writes that a backup executed.</summary>
    public required IReadOnlyList<Arrival> Executed { get; init; }

    /// <summary>After what time the last backup had noticed; null: one did not.</summary>
    public TimeSpan? NoticedByAll => Noticed.Contains(null) ? null : Noticed.Max() - Hung.From;

    /// <summary>After what time the next view began; null: none did.</summary>
    public TimeSpan? NextView => Views
        .Where(note => note.HasBegun && Hung.Holds(note.At))
        .Select(note => (TimeSpan?)(note.At - Hung.From))
        .Min();

    /// <summary>The longest time without a commit while the primary hung.</summary>
    public TimeSpan Pause
    {
        get
        {
            TimeSpan[] moments =
                [Hung.From, .. Executed.Select(write => write.At).Where(Hung.Holds).Order(), Hung.To];
            return moments.Zip(moments.Skip(1), (before, after) => after - before).Max();
        }
    }

    /// <summary>How many commits are missing in a time, compared with a healthy primary.</summary>
    public int Lost(Measures.Span time) => Math.Max(
        0, (int)(time.Length.TotalSeconds * Rate) - Executed.Count(write => time.Holds(write.At)));

    /// <summary>How many times the replicas, or one of them, voted for another primary in a time.</summary>
    public int ViewChanges(Measures.Span time) => Views
        .Where(note => !note.HasBegun && note.View > 0)
        .GroupBy(note => note.View, (_, notes) => notes.Min(note => note.At))
        .Count(time.Holds);

    /// <summary>How many writes were committed by each moment, from just before the primary hung.</summary>
    public ImmutableArray<(double X, double Y)> Points()
    {
        var points = ImmutableArray.CreateBuilder<(double, double)>();
        for (var at = Hung.From - Before; at <= Hung.To; at += Step)
        {
            var committed = Executed.Count(write => Hung.From - Before <= write.At && write.At < at);
            points.Add(((at - Hung.From).TotalSeconds, committed));
        }
        return points.ToImmutable();
    }

    /// <summary>Runs one group.</summary>
    /// <param name="replicas">What all replicas are.</param>
    /// <param name="hang">How long the primary hangs.</param>
    /// <param name="plan">How long everything else lasts.</param>
    /// <param name="cancellation">Ends everything.</param>
    public static async Task<HungPrimaryRun> GoAsync(
        WorkerSpec replicas, TimeSpan hang, HungPrimaryPlan plan, CancellationToken cancellation)
    {
        await using var fleet = await ReplicaFleet.StartAsync(replicas, cancellation);
        foreach (var name in AgreementGroup.Names.Where(name => name != AgreementGroup.Primary))
            await fleet[name].GoAsync(cancellation);
        var healthy = await DuringAsync(() => Task.Delay(plan.Healthy, cancellation));

        fleet[AgreementGroup.Primary].Hang();
        var hung = await DuringAsync(() => Task.Delay(hang, cancellation));
        fleet[AgreementGroup.Primary].Resume();
        await Task.Delay(plan.Settle, cancellation);

        var backup = fleet[AgreementGroup.Backup];
        var next = AgreementGroup.PrimaryOf(await backup.ViewAsync(cancellation));
        var longestStop = TimeSpan.Zero;
        var slow = await DuringAsync(
            async () => longestStop = await SlowDownAsync(fleet[next], plan.Slow, cancellation));

        var reports = await Task.WhenAll(
            AgreementGroup.Names.Select(name => fleet[name].StopReplicaAsync(cancellation)));
        return new()
        {
            Healthy = healthy,
            Hung = hung,
            Slow = slow,
            LongestStop = longestStop,
            Noticed = [.. reports.Skip(1).Select(report => FirstIn(hung, report.Trips))],
            Advised = FirstIn(hung, reports.SelectMany(report => report.Advice)) - hung.From,
            Views = [.. reports.SelectMany(report => report.Views)],
            Executed = await backup.ArrivalsAsync(cancellation),
        };
    }

    private static TimeSpan? FirstIn(Measures.Span time, IEnumerable<TimeSpan> moments) =>
        moments.Where(time.Holds).Select(at => (TimeSpan?)at).Min();

    private static async Task<Measures.Span> DuringAsync(Func<Task> action)
    {
        var begins = MachineClock.Now;
        await action();
        return new(begins, MachineClock.Now);
    }

    // Returns the longest stop.
    private static async Task<TimeSpan> SlowDownAsync(
        WorkerProcess primary, TimeSpan length, CancellationToken cancellation)
    {
        await primary.OrderAsync(
            string.Create(CultureInfo.InvariantCulture, $"slow {SlowDelay.TotalMilliseconds:0}"), cancellation);
        // A thread of its own, because a busy thread pool would turn a short stop into a hang.
        var longestStop = await Task.Factory.StartNew(
            () => StopRepeatedly(primary, length, cancellation),
            cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await primary.OrderAsync("slow 0", cancellation);
        return longestStop;
    }

    private static TimeSpan StopRepeatedly(WorkerProcess primary, TimeSpan length, CancellationToken cancellation)
    {
        List<TimeSpan> stops = [];
        for (var ends = MachineClock.Now + length; MachineClock.Now < ends;)
        {
            var began = MachineClock.Now;
            primary.Hang();
            cancellation.WaitHandle.WaitOne(SlowStop);
            primary.Resume();
            stops.Add(MachineClock.Now - began);
            cancellation.WaitHandle.WaitOne(SlowRun);
            cancellation.ThrowIfCancellationRequested();
        }
        return stops.DefaultIfEmpty().Max();
    }
}

/// <summary>Two runs with the same view timer.</summary>
/// <param name="Alone">The timer alone replaces the primary.</param>
/// <param name="Advised">The circuits advise the replicas too.</param>
internal sealed record AloneAndAdvised(HungPrimaryRun Alone, HungPrimaryRun Advised);

/// <summary>The runs with each view timer.</summary>
internal sealed record HungPrimaryWays(AloneAndAdvised Short, AloneAndAdvised Middle, AloneAndAdvised Long);
