namespace CretoAkka.Core.Streams;

/// <summary>
/// Numbers the deliveries of all sessions of a node, and tells each session when the target confirms a delivery that is
/// ahead of its own. Thread-safe.
/// </summary>
/// <remarks>
/// A session that sees no confirmations cannot tell by itself whether its deliveries wait behind others, or are lost.
/// The numbers show the order, also for deliveries that have ended or whose sender has gone.
/// </remarks>
internal sealed class DeliveryProgress
{
    // Sessions end without notice, so a watch that is not renewed is forgotten.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, Range> _watches = [];
    private long _lastNumber;

    /// <summary>The highest delivery number so far.</summary>
    public long LastNumber => Volatile.Read(ref _lastNumber);

    /// <summary>Returns the number of a new delivery, which is at least <paramref name="min"/>.</summary>
    public long NextNumber(long min)
    {
        lock (_lock)
            return _lastNumber = Math.Max(_lastNumber + 1, min);
    }

    /// <summary>Records that the target has confirmed a delivery of any sender.</summary>
    public void OnConfirmed(long delivery, TimeSpan now)
    {
        lock (_lock)
        {
            foreach (var (session, range) in _watches)
            {
                if (now - range.RenewedAt > Retention)
                    _watches.Remove(session);
                else if (delivery <= range.Through)
                    range.ConfirmedAt = now;
            }
        }
    }

    /// <summary>Sets the highest delivery number whose confirmation counts for a session from now on.</summary>
    /// <returns>When the latest confirmation that counted for the session came. Null if none has.</returns>
    public TimeSpan? Watch(ulong session, long through, TimeSpan now)
    {
        lock (_lock)
        {
            if (!_watches.TryGetValue(session, out var range))
                _watches[session] = range = new();
            (range.Through, range.RenewedAt) = (through, now);
            return range.ConfirmedAt;
        }
    }

    /// <summary>Ends the watch of a session that has no open deliveries.</summary>
    public void Unwatch(ulong session)
    {
        lock (_lock)
            _watches.Remove(session);
    }

    private sealed class Range
    {
        public long Through { get; set; }

        public TimeSpan RenewedAt { get; set; }

        public TimeSpan? ConfirmedAt { get; set; }
    }
}
