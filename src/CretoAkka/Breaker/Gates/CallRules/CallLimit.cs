namespace CretoAkka.Gates.CallRules;

/// <summary>Counts the operations that wait for one peer, for <c>max-concurrent-calls</c>. Thread-safe.</summary>
/// <remarks>
/// A place is free when its operation has ended or timed out. An operation that blocks its caller keeps the place until
/// it returns.
/// </remarks>
internal sealed class CallLimit
{
    // An episode of refusals ends when no call has been refused for this long.
    private const long QuietTicks = TimeSpan.TicksPerMinute;

    private int _waiting;
    private long _refusedAt = -QuietTicks;

    /// <summary>Takes a place, unless <paramref name="max"/> places are taken.</summary>
    public bool TryAcquire(int max)
    {
        while (Volatile.Read(ref _waiting) is var waiting && waiting < max)
        {
            if (Interlocked.CompareExchange(ref _waiting, waiting + 1, waiting) == waiting)
                return true;
        }
        return false;
    }

    public void Release() => Interlocked.Decrement(ref _waiting);

    /// <summary>Records a refusal, and returns whether it begins an episode.</summary>
    public bool RecordRefusal(TimeSpan now) =>
        now.Ticks - Interlocked.Exchange(ref _refusedAt, now.Ticks) >= QuietTicks;
}
