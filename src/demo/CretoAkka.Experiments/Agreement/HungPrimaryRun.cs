using System.Collections.Immutable;
using System.Globalization;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>The raw data of a run in which the primary hangs and the next primary is slow.</summary>
internal sealed record HungPrimaryRun
{
    /// <summary>The total writes per second through all backups.</summary>
    public static readonly int Rate = RequestStream.Rate * (AgreementGroup.Names.Count - 1);

    /// <summary>The delay that a slow primary adds to each message.</summary>
    public static readonly TimeSpan SlowDelay = TimeSpan.FromMilliseconds(1200);

    /// <summary>The length of each pause of a slow primary. The circuits tolerate pauses below 500 ms.</summary>
    public static readonly TimeSpan SlowStop = TimeSpan.FromMilliseconds(300);

    /// <summary>How long a slow primary runs between pauses.</summary>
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
    /// When each backup's circuit to the primary opened, or was refused isolation. Null if neither happened during the
    /// hang.
    /// </summary>
    public required ImmutableArray<TimeSpan?> Noticed { get; init; }

    /// <summary>The time from the start of the hang to the first advice. Null if there was no advice.</summary>
    public TimeSpan? Advised { get; init; }

    /// <summary>The view changes of all replicas.</summary>
    public required ImmutableArray<ViewChangeNote> Views { get; init; }

    /// <summary>The writes that a backup executed.</summary>
    public required IReadOnlyList<Arrival> Executed { get; init; }

    /// <summary>The time until all backups had detected the hang. Null if any backup missed it.</summary>
    public TimeSpan? NoticedByAll => Noticed.Contains(null) ? null : Noticed.Max() - Hung.From;

    /// <summary>The time from the start of the hang until the next view began. Null if none began.</summary>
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

    /// <summary>Counts the commits missing in a period, compared with a healthy primary.</summary>
    public int Lost(Measures.Span time) => Math.Max(
        0, (int)(time.Length.TotalSeconds * Rate) - Executed.Count(write => time.Holds(write.At)));

    /// <summary>Counts the new views that received their first vote in a period.</summary>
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

    /// <summary>Runs the scenario on a new replica group.</summary>
    /// <param name="replicas">The template for all replicas.</param>
    /// <param name="hang">How long the primary hangs.</param>
    /// <param name="plan">The durations of the other phases.</param>
    /// <param name="cancellation">Cancels the run.</param>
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
        // Use a dedicated thread, because a busy thread pool would turn a short pause into a hang.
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
