namespace CretoAkka.Pbft.ViewChanges;

/// <summary>
/// How long to wait before the primary is given up: T, doubled for each one given up since a view last committed.
/// Never capped, for whatever the bound, a network slower than it would see view after view and no progress; only the
/// arithmetic saturates.
/// </summary>
internal sealed class ViewTimer
{
    private readonly TimeSpan _first;
    private TimeSpan? _deadline;

    /// <summary>A timer that does not run.</summary>
    /// <param name="first">T. Above zero.</param>
    public ViewTimer(TimeSpan first) => Timeout = _first = first;

    /// <summary>Whether it runs.</summary>
    public bool IsRunning => _deadline is not null;

    /// <summary>How long it runs.</summary>
    public TimeSpan Timeout { get; private set; }

    /// <summary>Starts anew.</summary>
    public void Start(TimeSpan now) =>
        _deadline = Timeout > TimeSpan.MaxValue - now ? TimeSpan.MaxValue : now + Timeout;

    public void Stop() => _deadline = null;

    public bool HasExpired(TimeSpan now) => now >= _deadline;

    /// <summary>A primary was given up.</summary>
    public void Double() =>
        Timeout = Timeout > TimeSpan.MaxValue / 2 ? TimeSpan.MaxValue : Timeout * 2;

    /// <summary>A view has committed a request, so the primaries before it no longer lengthen the timeout.</summary>
    /// <param name="viewsSince">How many views this replica has moved on since. Each still doubles it.</param>
    public void Reset(long viewsSince = 0)
    {
        var longest = Timeout;
        Timeout = _first;
        for (var view = 0; view < viewsSince && Timeout < longest; view++)
            Double();
    }
}
