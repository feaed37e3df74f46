using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;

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

    /// <summary>The calls and reported latencies since the start or the last outage. Pings do not count.</summary>
    public int Answers => Volatile.Read(ref _answers);

    public void CountAnswer()
    {
        if (Answers < MaxAnswers)
            Interlocked.Increment(ref _answers);
    }

    /// <summary>Counts the answers anew. After an outage a peer has to catch up, and is slower than before.</summary>
    public void BeginRecovery() => Volatile.Write(ref _answers, 0);

    /// <summary>Returns whether the next call gets at least the base timeout.</summary>
    public bool NeedsBaseTimeout(PeerSettings settings) => Answers < settings.AdaptiveTimeout?.MinSamples
        || settings.Circuit.Mode is CircuitMode.ObserveOnly or CircuitMode.Off;
}
