using CretoAkka.Core;
using CretoAkka.Gates;

namespace CretoAkka.Calls;

/// <summary>
/// Holds back the caller of a call that has ended before its operation, because the caller may next dispose something
/// that the operation still uses. Thread-safe. This struct is mutable, so it must not be copied.
/// </summary>
internal struct AbandonedOperation
{
    /// <summary>Longer than a driver usually needs to cancel a command.</summary>
    public static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(5);

    // Longer than the 30 s for which database drivers usually wait for a command.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private Exception? _reason;
    private TimeSpan _waitsUntil;
    private TimeSpan _warnsAt;
    private volatile bool _hasEnded;

    public readonly bool IsWaiting => Volatile.Read(in _reason) is not null;

    /// <summary>Begins the wait, and returns false if there is nothing to wait for.</summary>
    /// <param name="reason">The exception that the caller gets afterwards.</param>
    /// <param name="deadline">The end of the wait for an operation that has not used its token. Otherwise null.</param>
    /// <param name="now">The current time.</param>
    public bool Begin(Exception reason, TimeSpan? deadline, TimeSpan now)
    {
        _waitsUntil = Times.Min(NodeClock.SaturatingAdd(now, MaxWait), deadline ?? TimeSpan.MaxValue);
        _warnsAt = deadline is null ? NodeClock.SaturatingAdd(now, WarnAfter) : TimeSpan.MaxValue;
        // With this fence, either the thread that ends the operation finds the reason, or this thread sees the end.
        Interlocked.Exchange(ref _reason, reason);
        return !_hasEnded && now < _waitsUntil;
    }

    public void OnEnded() => _hasEnded = true;

    public readonly bool IsOver(TimeSpan now) => IsWaiting && now >= _waitsUntil;

    public readonly bool IgnoresToken(TimeSpan now) => IsWaiting && now >= _warnsAt;

    /// <summary>Ends the wait. Only one thread gets the reason.</summary>
    public Exception? End() => Interlocked.Exchange(ref _reason, null);
}
