using System.Runtime.CompilerServices;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;

namespace CretoAkka.Gates.CallRules;

/// <summary>
/// Remembers what the earlier calls of one kind say about the timeout of the next call. <see cref="CallTimeout"/> uses
/// that to lengthen the adaptive timeout where it would cut off healthy calls. Sessions use the adaptive timeout as it
/// is, because their mistakes lose nothing. Thread-safe and lock-free.
/// </summary>
internal sealed class CallHistory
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

    /// <summary>
    /// Returns whether every call gets at least the base timeout, because too few calls have been answered, or because
    /// the circuit's mode must not affect calls.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool NeedsBase(PeerSettings settings) =>
        settings.Circuit.Mode is CircuitMode.ObserveOnly or CircuitMode.Off
        || (settings.AdaptiveTimeout is { } policy && Answers < policy.MinSamples);

    /// <inheritdoc cref="TimeoutFloor.At"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TimeSpan FloorAt(TimeSpan now) =>
        Volatile.Read(ref _floor) is { HasLearned: true } floor ? floor.At(now) : TimeSpan.Zero;

    private bool TryReplace(TimeoutFloor seen, TimeoutFloor next) =>
        ReferenceEquals(seen, next) || ReferenceEquals(Interlocked.CompareExchange(ref _floor, next, seen), seen);
}
