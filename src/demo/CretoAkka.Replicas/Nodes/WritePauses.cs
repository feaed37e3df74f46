namespace CretoAkka.Replicas.Nodes;

/// <summary>Measures the longest time in which no write was acknowledged. Thread-safe.</summary>
internal sealed class WritePauses(TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _since = time.GetTimestamp();
    private TimeSpan _longest;

    /// <summary>The longest pause since <see cref="Restart"/>, including a pause that has not ended yet.</summary>
    public TimeSpan Longest
    {
        get
        {
            lock (_lock)
                return time.GetElapsedTime(_since) is var current && current > _longest ? current : _longest;
        }
    }

    /// <summary>Forgets the pauses so far.</summary>
    public void Restart()
    {
        lock (_lock)
            (_longest, _since) = (TimeSpan.Zero, time.GetTimestamp());
    }

    /// <summary>Ends the current pause.</summary>
    public void OnWrite()
    {
        lock (_lock)
            (_longest, _since) = (Longest, time.GetTimestamp());
    }
}
