using System.Collections.Immutable;
using CretoAkka.Experiments.Faults;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Runs;

/// <summary>The raw data of a run with one sending method.</summary>
internal sealed record FaultRun
{
    public required Way Way { get; init; }

    /// <summary>The fault-free baseline periods. The first precedes the first fault.</summary>
    public required ImmutableArray<Measures.Span> Usual { get; init; }

    public required ImmutableArray<Measures.Span> Faults { get; init; }

    public Measures.Span Fault => Faults[0];

    /// <summary>The victim's deadline for catching up, which is before the next fault.</summary>
    public TimeSpan CaughtUpBy => Usual.Length > 1 ? Usual[1].To : Fault.To;

    /// <summary>The sender's state just before the first fault.</summary>
    public required SenderSample AtStart { get; init; }

    /// <summary>The sender's state just before the first fault ends.</summary>
    public required SenderSample AtEnd { get; init; }

    public required SenderReport Sender { get; init; }

    /// <summary>The messages handled by the victim or, if it was killed, by its successor.</summary>
    public required IReadOnlyList<Arrival> Victim { get; init; }

    /// <summary>The messages handled by each healthy peer.</summary>
    public required ImmutableArray<IReadOnlyList<Arrival>> Healthy { get; init; }

    public static async Task<FaultRun> GoAsync(
        Way way, IFault fault, FaultPlan plan, int seed, CancellationToken cancellation)
    {
        await using var fleet = await Fleet.StartAsync(
            way, fault.NeedsNetwork ? seed : null, plan.UsesSockets, cancellation);
        await fleet.Sender.GoAsync(cancellation);
        var course = new FaultCourse(fleet, fault, plan);
        await course.RunAsync(cancellation);
        var report = await fleet.Sender.StopAsync(cancellation);
        return new FaultRun
        {
            Way = way,
            Usual = [.. course.Usual],
            Faults = [.. course.Faults],
            AtStart = course.Samples[0],
            AtEnd = course.Samples[1],
            Sender = report,
            Victim = fault.Ends is null ? [] : await fleet[Fleet.Victim].ArrivalsAsync(cancellation),
            Healthy = [.. await Task.WhenAll(Fleet.Healthy.Select(name => fleet[name].ArrivalsAsync(cancellation)))],
        };
    }
}

/// <summary>Runs a fleet through alternating baseline and fault periods, and records their times.</summary>
internal sealed class FaultCourse(Fleet fleet, IFault fault, FaultPlan plan)
{
    /// <summary>The fault-free baseline periods. The first precedes the first fault.</summary>
    public List<Measures.Span> Usual { get; } = [];

    public List<Measures.Span> Faults { get; } = [];

    /// <summary>Two samples of the sender per fault: just before it begins and just before it ends.</summary>
    public List<SenderSample> Samples { get; } = [];

    public async Task RunAsync(CancellationToken cancellation)
    {
        await Task.Delay(plan.WarmUp, cancellation);
        Usual.Add(await LastAsync(plan.Usual, cancellation));
        await AddFaultAsync(plan.Fault, cancellation);
        for (var left = fault.CanRepeat ? plan.Faults - 1 : 0; fault.Ends is not null; left--)
        {
            await Task.Delay(plan.Settle, cancellation);
            Usual.Add(await LastAsync(plan.Usual, cancellation));
            if (left == 0)
                return;
            await AddFaultAsync(plan.Again, cancellation);
        }
    }

    private async Task AddFaultAsync(TimeSpan length, CancellationToken cancellation)
    {
        Samples.Add(await fleet.Sender.SampleAsync(cancellation));
        var begins = MachineClock.Now;
        await fault.BeginAsync(fleet, cancellation);
        await Task.Delay(length, cancellation);
        Samples.Add(await fleet.Sender.SampleAsync(cancellation));
        await fault.EndAsync(fleet, cancellation);
        Faults.Add(new(begins, MachineClock.Now));
    }

    private static async Task<Measures.Span> LastAsync(TimeSpan length, CancellationToken cancellation)
    {
        var from = MachineClock.Now;
        await Task.Delay(length, cancellation);
        return new(from, MachineClock.Now);
    }
}
