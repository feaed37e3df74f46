namespace CretoAkka.Benchmarks;

/// <summary>A thread-safe counter. One caller at a time can wait for it to reach a value.</summary>
internal sealed class AwaitableCounter
{
    private TaskCompletionSource _reached = new();
    private long _count;
    private long _awaited = long.MaxValue;

    /// <summary>The current value.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Adds one.</summary>
    public void Add()
    {
        if (Interlocked.Increment(ref _count) == Interlocked.Read(ref _awaited))
            _reached.TrySetResult();
    }

    /// <summary>Completes when the counter has reached <paramref name="count"/>.</summary>
    public Task ReachAsync(long count)
    {
        _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _awaited, count);
        if (Count >= count)
            _reached.TrySetResult();
        return _reached.Task;
    }
}
