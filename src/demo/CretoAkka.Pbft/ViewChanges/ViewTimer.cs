namespace CretoAkka.Pbft.ViewChanges;

/// <summary>
/// The view-change timer. The timeout is T, doubled for each view change since a view last committed a request. There
/// is no cap, because a network slower than the cap would change views forever without progress. The arithmetic
/// saturates instead of overflowing.
/// </summary>
internal sealed class ViewTimer
{
    private readonly TimeSpan _first;
    private TimeSpan? _deadline;

    /// <summary>Creates a stopped timer.</summary>
    /// <param name="first">The initial timeout T. Above zero.</param>
    public ViewTimer(TimeSpan first) => Timeout = _first = first;

    public bool IsRunning => _deadline is not null;

    public TimeSpan Timeout { get; private set; }

    /// <summary>Starts or restarts the timer.</summary>
    public void Start(TimeSpan now) =>
        _deadline = Timeout > TimeSpan.MaxValue - now ? TimeSpan.MaxValue : now + Timeout;

    public void Stop() => _deadline = null;

    public bool HasExpired(TimeSpan now) => now >= _deadline;

    /// <summary>Doubles the timeout at a view change.</summary>
    public void Double() =>
        Timeout = Timeout > TimeSpan.MaxValue / 2 ? TimeSpan.MaxValue : Timeout * 2;

    /// <summary>Resets the back-off after a view commits a request. Earlier view changes no longer count.</summary>
    /// <param name="viewsSince">How many views this replica has advanced since. Each still doubles the timeout.</param>
    public void Reset(long viewsSince = 0)
    {
        var longest = Timeout;
        Timeout = _first;
        for (var view = 0; view < viewsSince && Timeout < longest; view++)
            Double();
    }
}
