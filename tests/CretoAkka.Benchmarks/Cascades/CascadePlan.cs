using System.Diagnostics;

namespace CretoAkka.Benchmarks.Cascades;

/// <summary>The settings of one service in one run.</summary>
internal sealed record CascadePlan(Callers Callers, Breaker Breaker, Uri Healthy, Uri Failing, Outage Outage);

/// <summary>The period in which the failing dependency has its fault.</summary>
internal sealed record Outage(Fault Fault, TimeSpan Start, TimeSpan Length)
{
    /// <summary>A monotonic clock that all processes of a machine share.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    public TimeSpan End => Start + Length;

    public bool Contains(TimeSpan time) => Start <= time && time < End;
}

internal enum Fault
{
    Silent,
    Slow,
}

internal enum Callers
{
    Blocking,
    Awaiting,
}

internal enum Breaker
{
    None,
    Akka,
    AkkaWithShortReset,
    Polly,
    PollyWithLimit,
    CretoAkka,
    CretoAkkaWithoutEarlyProbes,
    CretoAkkaWithLimit,
}
