using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Agreement;

/// <summary>The metrics of one run.</summary>
internal sealed record AgreementMeasures
{
    /// <summary>Requests sent this close to the end of the fault need not be executed before it ends.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>The number of requests sent during the fault, excluding the grace period.</summary>
    public required int Requests { get; init; }

    /// <summary>
    /// How many of these requests each of <see cref="AgreementGroup.Speaking"/> executed during the fault.
    /// </summary>
    public required ImmutableArray<int> Executed { get; init; }

    /// <summary>The p99 time from request to execution on the slowest replica. Null if nothing was executed.</summary>
    public required TimeSpan? Lag { get; init; }

    /// <summary>The lag before the fault.</summary>
    public required TimeSpan? UsualLag { get; init; }

    /// <summary>The longest time that a running replica executed nothing during the fault.</summary>
    public required TimeSpan Standstill { get; init; }

    /// <summary>The number of requests that timed out without agreement.</summary>
    public required long GivenUp { get; init; }

    /// <summary>The p99 round-trip time between the primary and the healthy backup during the fault.</summary>
    public required TimeSpan RoundTrip { get; init; }

    public static AgreementMeasures Of(AgreementRun run)
    {
        var asked = new Measures.Span(run.Fault.From, run.Fault.To - Grace);
        var inFault = run.Executed.Select(all => all.Where(e => asked.Holds(e.Stamp) && e.At < run.Fault.To).ToList());
        return new()
        {
            Requests = (int)(asked.Length.TotalSeconds * RequestStream.Rate),
            Executed = [.. inFault.Select(executed => executed.Count)],
            Lag = LagOf(run, asked),
            UsualLag = LagOf(run, run.Usual),
            Standstill = run.Executed.Max(all => StandstillOf(all, run.Fault)),
            GivenUp = run.Report.GivenUp,
            RoundTrip = Quantiles.P99(
                run.Report.RoundTrips.Where(trip => run.Fault.Holds(trip.At)).Select(trip => trip.Length))
                ?? TimeSpan.Zero,
        };
    }

    private static TimeSpan? LagOf(AgreementRun run, Measures.Span asked) => run.Executed.Max(all => Quantiles.P99(
        all.Where(e => asked.Holds(e.Stamp) && e.At < run.Fault.To).Select(e => e.Latency)));

    private static TimeSpan StandstillOf(IEnumerable<Arrival> executed, Measures.Span fault)
    {
        TimeSpan[] moments =
            [fault.From, .. executed.Select(e => e.At).Where(at => fault.Holds(at)).Order(), fault.To];
        return moments.Zip(moments.Skip(1), (before, after) => after - before).Max();
    }
}

/// <summary>Measures the round-trip time to one peer ten times a second, bypassing the circuits.</summary>
internal sealed class RoundTrips(ActorSystem system, PeerAddress peer) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly ActorSelection _peer = system.ActorSelection(peer.Path);
    private readonly CancellationTokenSource _stopped = new();
    private readonly ConcurrentQueue<RoundTrip> _trips = new();
    private Task _asking = Task.CompletedTask;

    public ImmutableArray<RoundTrip> All => [.. _trips];

    public void Start() => _asking = AskAsync();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        await _asking;
        _stopped.Dispose();
    }

    private async Task AskAsync()
    {
        using var timer = new PeriodicTimer(Interval);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopped.Token))
                await AskOnceAsync();
        }
        catch (OperationCanceledException)
        {
            // Stopped.
        }
    }

    private async Task AskOnceAsync()
    {
        var asked = MachineClock.Now;
        try
        {
            await _peer.Ask<Vote>(new Vote(Vote.PingKey, 0, asked), Patience, _stopped.Token);
            _trips.Enqueue(new RoundTrip(asked, MachineClock.Now - asked));
        }
        catch (AskTimeoutException)
        {
            // An unanswered ping gives no sample.
        }
    }
}
