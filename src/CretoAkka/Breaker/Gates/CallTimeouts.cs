using System.Runtime.CompilerServices;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;

namespace CretoAkka.Gates;

/// <summary>
/// Lengthens the adaptive timeout for one kind of call to a peer, where it would cut off healthy calls. Sessions use
/// the adaptive timeout as it is, because their mistakes lose nothing. Thread-safe and lock-free.
/// </summary>
internal sealed class CallTimeouts
{
    // The highest value of min-samples. Counting no further spares the calls a write to shared memory.
    private const int MaxAnswers = 10_000;

    private int _answers;
    private TimeoutFloor _floor = TimeoutFloor.None;

    /// <summary>The calls and reported latencies since the start or the last outage. Pings do not count.</summary>
    public int Answers => Volatile.Read(ref _answers);

    /// <summary>Whether even a quick answer must be recorded.</summary>
    public bool WantsAnswer => _answers < MaxAnswers || _floor.AwaitsAnswer;

    /// <summary>Whether these calls include HTTP or gRPC calls, which get at least the base timeout.</summary>
    public bool IncludesHttp { get; set; }

    public void CountAnswer()
    {
        if (Answers < MaxAnswers)
            Interlocked.Increment(ref _answers);
    }

    /// <inheritdoc cref="TimeoutFloor.OnAnswer"/>
    public void OnAnswer(TimeSpan slow, TimeSpan now)
    {
        CountAnswer();
        var seen = Volatile.Read(ref _floor);
        while (!TryReplace(seen, seen.OnAnswer(slow, now)))
            seen = Volatile.Read(ref _floor);
    }

    /// <inheritdoc cref="TimeoutFloor.OnFailure"/>
    public void OnFailure(TimeSpan cutOff)
    {
        var seen = Volatile.Read(ref _floor);
        while (!TryReplace(seen, seen.OnFailure(cutOff)))
            seen = Volatile.Read(ref _floor);
    }

    /// <summary>Counts the answers anew. After an outage a peer has to catch up, and is slower than before.</summary>
    public void BeginRecovery() => Volatile.Write(ref _answers, 0);

    /// <summary>Returns whether any rule of this class may apply to the next call. Usually none does.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MayLengthen(PeerSettings settings) => settings.AdaptiveTimeout is { } policy
        && (_floor.HasLearned || !policy.ShortensCalls || Answers < policy.MinSamples
            || settings.Circuit.Mode != CircuitMode.Automatic);

    /// <summary>Returns the timeout that the next call gets, and that is shown for it.</summary>
    /// <param name="adaptive">The timeout that follows from the latencies.</param>
    /// <param name="settings">The settings of the peer.</param>
    /// <param name="needsBase">Whether the call gets at least the base timeout, like a probe or an HTTP call.</param>
    /// <param name="now">The current time.</param>
    public TimeSpan Next(TimeSpan adaptive, PeerSettings settings, bool needsBase, TimeSpan now)
    {
        needsBase |= settings.Circuit.Mode is CircuitMode.ObserveOnly or CircuitMode.Off;
        if (settings.AdaptiveTimeout is { } policy && (needsBase || Answers < policy.MinSamples))
            adaptive = Times.Max(adaptive, policy.BaseTimeout);
        return Lengthen(adaptive, settings, now);
    }

    /// <summary>Returns the usual timeout of a call that has none of its own. A fixed timeout stays as it is.</summary>
    public TimeSpan Lengthen(TimeSpan timeout, PeerSettings settings, TimeSpan now)
    {
        if (settings.AdaptiveTimeout is not { } policy)
            return timeout;
        if (!policy.ShortensCalls)
            timeout = Times.Max(timeout, settings.RequestTimeout);
        return Times.Max(timeout, Times.Min(Volatile.Read(ref _floor).At(now), policy.BaseTimeout));
    }

    private bool TryReplace(TimeoutFloor seen, TimeoutFloor next) =>
        ReferenceEquals(seen, next) || ReferenceEquals(Interlocked.CompareExchange(ref _floor, next, seen), seen);
}
