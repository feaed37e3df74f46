using System.Runtime.CompilerServices;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Latency;

namespace CretoAkka.Gates.CallRules;

/// <summary>How long a call may take, and what has decided that. A running call keeps both through a reload.</summary>
internal readonly record struct CallTimeout(TimeSpan Duration, TimeoutSource Source)
{
    private const string Section = "creto.circuit-breaker.";

    /// <summary>When the call becomes overdue. Equal to <see cref="Duration"/> if the call never does.</summary>
    public TimeSpan DueAfter => DueMillis == 0 ? Duration : new(DueMillis * TimeSpan.TicksPerMillisecond);

    /// <summary>Whether the timeout comes from the call's options or from <c>call-timeout</c>.</summary>
    public bool IsFixed => Source is TimeoutSource.Options or TimeoutSource.CallTimeout;

    /// <summary>Names the source for an error message.</summary>
    public string Setting => Source switch
    {
        TimeoutSource.Options => "CallOptions.Timeout",
        TimeoutSource.CallTimeout => Section + "call-timeout",
        TimeoutSource.RequestTimeout => Section + "request-timeout",
        TimeoutSource.BaseTimeout => Section + "adaptive-timeout.base-timeout",
        TimeoutSource.EarlierCall => "an earlier call for which the adaptive timeout was too short",
        TimeoutSource.MinTimeout => Section + "adaptive-timeout.min-timeout",
        TimeoutSource.MaxTimeout => Section + "adaptive-timeout.max-timeout",
        _ => Section + "adaptive-timeout.multiplier and the recent latencies",
    };

    // With a TimeSpan, this struct would not fit into two registers, and each call would take a sixth longer.
    private int DueMillis { get; init; }

    /// <summary>Decides the timeout of a call. This is the only place that does.</summary>
    /// <param name="settings">The settings of the peer.</param>
    /// <param name="call">The facts about the call.</param>
    /// <param name="isShortened">Whether to decide as with <c>shortens-calls = on</c>.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static CallTimeout Choose(PeerSettings settings, in TimeoutInputs call, bool isShortened = false)
    {
        if (call.Own is { } own)
            return new(own, TimeoutSource.Options);
        if (settings.CallTimeout is { } configured && !call.WaitsForPeer)
            return new(configured, TimeoutSource.CallTimeout);
        if (settings.AdaptiveTimeout is not { } policy)
            return new(call.Adaptive, TimeoutSource.RequestTimeout);

        var adaptive = call.WaitsForPeer ? policy.MaxTimeout : call.Adaptive;
        var minimum = call.NeedsBase ? policy.BaseTimeout : Times.Min(call.Floor, policy.BaseTimeout);
        var duration = Times.Max(adaptive, minimum);
        var request = settings.RequestTimeout;
        if (isShortened || (request < duration ? call.WaitsForPeer || !IsLimit(request, policy) : policy.ShortensCalls))
            return new(duration, SourceOf(duration, adaptive, policy));
        // Only latencies can say when an answer is due. Without early probes, a wrong guess could cost an open period.
        var mayBeOverdue = !call.NeedsBase && settings.EarlyProbes && duration < request;
        return new(request, TimeoutSource.RequestTimeout)
        {
            DueMillis = mayBeOverdue ? (int)(duration.Ticks / TimeSpan.TicksPerMillisecond) : 0,
        };
    }

    // Timeouts are latency samples too, so without this limit each hang would lengthen the calls after it.
    private static bool IsLimit(TimeSpan request, AdaptiveTimeoutPolicy policy) =>
        policy.GivenBaseTimeout is null && request < policy.BaseTimeout;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static TimeoutSource SourceOf(TimeSpan duration, TimeSpan adaptive, AdaptiveTimeoutPolicy policy) =>
        duration == policy.BaseTimeout ? TimeoutSource.BaseTimeout
        : duration > adaptive ? TimeoutSource.EarlierCall
        : duration == policy.MinTimeout ? TimeoutSource.MinTimeout
        : duration == policy.MaxTimeout ? TimeoutSource.MaxTimeout
        : TimeoutSource.Latencies;
}

/// <summary>The facts about a call and its peer from which the call's timeout follows.</summary>
/// <param name="Adaptive">The timeout of the call's <see cref="LatencyRecorder"/>.</param>
/// <param name="Floor">The minimum that earlier slow calls have set. See <see cref="TimeoutFloor"/>.</param>
/// <param name="NeedsBase">Whether the call gets at least the base timeout, like a probe or an HTTP call.</param>
/// <param name="Own">The timeout in the call's options, if any.</param>
/// <param name="WaitsForPeer">Whether the call waits until the peer is back, and so gets the longest timeout.</param>
internal readonly record struct TimeoutInputs(
    TimeSpan Adaptive, TimeSpan Floor, bool NeedsBase = false, TimeSpan? Own = null, bool WaitsForPeer = false);

/// <summary>The option, setting or measurement that has decided a timeout.</summary>
internal enum TimeoutSource : byte
{
    Latencies,
    MinTimeout,
    MaxTimeout,
    BaseTimeout,
    EarlierCall,
    RequestTimeout,
    CallTimeout,
    Options,
}
