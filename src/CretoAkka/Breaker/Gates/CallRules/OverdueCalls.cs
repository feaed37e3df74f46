using System.Runtime.CompilerServices;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates.CallRules;

/// <summary>
/// Tracks the calls that have waited too long since the peer last answered a call. They show a hang before any call
/// fails, and even if the callers give up every call. Thread-safe.
/// </summary>
internal sealed class OverdueCalls
{
    private readonly Lock _lock = new();
    private long _lastAnswer = -TimeSpan.TicksPerMillisecond;
    private Silence _silence;

    /// <summary>Records that the peer has answered a call. Takes no lock.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void OnAnswer(TimeSpan now)
    {
        // If every call wrote the field, the threads would contend for its cache line.
        if (now.Ticks - Volatile.Read(ref _lastAnswer) >= TimeSpan.TicksPerMillisecond)
            Volatile.Write(ref _lastAnswer, now.Ticks);
    }

    /// <summary>Records that a call has got no answer within the time that the peer had for it.</summary>
    public void OnMiss(TimeSpan allowed, TimeSpan now)
    {
        lock (_lock)
            _silence = CurrentLocked() with { Allowed = allowed, MissedAt = now };
    }

    /// <summary>Counts an overdue call. Returns whether the circuit should open, and then counts anew.</summary>
    /// <param name="generation">The generation of the closed circuit that admitted the call.</param>
    /// <param name="startedAt">When the call began. It does not count if the peer has answered since.</param>
    /// <param name="threshold">How many calls are needed.</param>
    /// <param name="minSpan">How far apart the first and the last of those calls must have begun.</param>
    public bool Add(long generation, TimeSpan startedAt, int threshold, TimeSpan minSpan)
    {
        lock (_lock)
        {
            var silence = CurrentLocked();
            if (silence.Since > startedAt.Ticks)
                return false;
            if (silence.Count == 0 || silence.Generation != generation)
                silence = silence with { Generation = generation, Count = 0, FirstStart = startedAt };
            var isEnough = silence.Count + 1 >= threshold && (startedAt - silence.FirstStart).Duration() >= minSpan;
            _silence = silence with { Count = isEnough ? 0 : silence.Count + 1 };
            return isEnough;
        }
    }

    /// <summary>
    /// Records a probe that has ended without a verdict. Returns for how long the half-open circuit has seen no sign
    /// of a hang. A probe that has waited as long as a call that the peer missed is such a sign.
    /// </summary>
    public TimeSpan OnNeutralProbe(Circuit halfOpen, TimeSpan waited, TimeSpan now)
    {
        lock (_lock)
        {
            var silence = CurrentLocked();
            _silence = waited >= silence.Allowed ? silence with { MissedAt = now } : silence;
            return now - Times.Max(halfOpen.EnteredAt, _silence.MissedAt);
        }
    }

    private Silence CurrentLocked() =>
        Volatile.Read(ref _lastAnswer) is var answer && answer == _silence.Since ? _silence : new(answer);

    // What has happened since one answer of the peer.
    private readonly record struct Silence(long Since)
    {
        public long Generation { get; init; }

        public int Count { get; init; }

        public TimeSpan FirstStart { get; init; }

        public TimeSpan? Allowed { get; init; }

        public TimeSpan MissedAt { get; init; }
    }
}
