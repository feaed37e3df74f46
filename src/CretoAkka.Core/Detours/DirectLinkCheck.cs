namespace CretoAkka.Core.Detours;

/// <summary>
/// Pings the direct link during a detour, and decides when it has been reliable for long enough. Not thread-safe.
/// </summary>
internal sealed class DirectLinkCheck
{
    // Each unanswered ping doubles the interval, because each makes the transport try to connect.
    private const int MaxDoublings = 3;

    // A link that is back on a much longer route may still carry more than the detour.
    private const int MaxTimeoutsIfOverloaded = 4;

    private static readonly TimeSpan FirstHold = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxHold = TimeSpan.FromMinutes(1);

    private TimeSpan _hold;
    private TimeSpan? _returnedAt;
    private TimeSpan? _timelySince;
    private TimeSpan? _unansweredSince;
    private int _doublings;

    public TimeSpan NextPing { get; private set; }

    /// <summary>Whether the latest pings were answered in time.</summary>
    public bool IsAnswering => _timelySince is not null;

    /// <summary>Records that a detour begins. Within a minute of the last return, that is a relapse.</summary>
    public void Begin(TimeSpan firstPing, TimeSpan now)
    {
        _hold = now - _returnedAt < MaxHold ? Times.Min(2 * _hold, MaxHold) : FirstHold;
        _timelySince = null;
        _unansweredSince = null;
        _doublings = 0;
        NextPing = firstPing;
    }

    /// <summary>Records that the frames are back on the direct link.</summary>
    public void End(TimeSpan now) => _returnedAt = now;

    /// <summary>Discards the timely answers so far.</summary>
    public void Interrupt() => _timelySince = null;

    /// <summary>Takes back the doubling of the interval, because messages pile up on the detour.</summary>
    public void CancelBackoff(TimeSpan timeout) =>
        NextPing = Times.Min(NextPing, _unansweredSince + timeout ?? NextPing);

    /// <summary>Returns whether a ping is due, and records that it is sent.</summary>
    public bool TryPing(TimeSpan timeout, TimeSpan now)
    {
        if (now < NextPing)
            return false;
        if (_unansweredSince is not null)
        {
            _timelySince = null;
            _doublings = Math.Min(_doublings + 1, MaxDoublings);
        }
        _unansweredSince = now;
        NextPing = now + (timeout * (1 << _doublings));
        return true;
    }

    /// <summary>Records an answer over the direct link, and returns whether it is time to return.</summary>
    /// <param name="sentAt">When the ping was sent.</param>
    /// <param name="timeout">How long a timely answer may take.</param>
    /// <param name="load">The load of the detour. If it is overloaded, one answer is enough, even a late one.</param>
    /// <param name="now">The current monotonic time.</param>
    public bool OnAnswer(TimeSpan sentAt, TimeSpan timeout, DetourLoad load, TimeSpan now)
    {
        _doublings = 0;
        NextPing = Times.Min(NextPing, now + timeout);
        if (load.IsOverloaded && now - sentAt <= MaxTimeoutsIfOverloaded * timeout)
            return true;
        if (_unansweredSince is null || sentAt < _unansweredSince || now - sentAt > timeout)
            return false;
        _unansweredSince = null;
        return now - (_timelySince ??= now) >= (load.IsBusy(now) ? FirstHold : _hold);
    }
}
