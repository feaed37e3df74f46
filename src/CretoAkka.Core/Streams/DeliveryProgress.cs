namespace CretoAkka.Core.Streams;

/// <summary>
/// Numbers the deliveries of all sessions of a node, and tells each session when the target confirms a delivery that is
/// ahead of its own. Thread-safe.
/// </summary>
/// <remarks>
/// A session that sees no confirmations cannot tell by itself whether its deliveries wait behind others, or are lost.
/// The numbers show the order, also for deliveries that have ended or whose sender has gone.
/// <para>
/// Progress is an estimate. Confirmations of other senders' earlier messages can hide one hung worker for a while, and
/// a lying peer can keep its circuit closed by claiming progress. Progress does not bound the target's backlog either:
/// substitutable messages with an expiry can let it grow without a limit.
/// </para>
/// </remarks>
internal sealed class DeliveryProgress
{
    private readonly Lock _lock = new();
    private readonly HashSet<Watch> _watches = [];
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
            foreach (var watch in _watches)
                watch.OnConfirmed(delivery, now);
        }
    }

    /// <summary>Records when the target confirms a message ahead of one delivery. One session owns it.</summary>
    /// <param name="progress">The confirmations of the node.</param>
    /// <param name="retention">
    /// The time after which a watch that was not renewed is forgotten, because sessions end without notice.
    /// </param>
    internal sealed class Watch(DeliveryProgress progress, TimeSpan retention)
    {
        private long? _through;
        private TimeSpan _renewedAt;
        private TimeSpan? _confirmedAt;

        /// <summary>Sets the delivery that waits from now on. Null ends the watch.</summary>
        /// <returns>When the target last confirmed a message ahead of it. Null if it has confirmed none.</returns>
        public TimeSpan? Renew(OpenDelivery? waiting, TimeSpan now)
        {
            if (waiting is null && _through is null)
                return null;
            lock (progress._lock)
            {
                (_through, _renewedAt) = (waiting?.LastAhead, now);
                if (waiting is not null)
                    progress._watches.Add(this);
                else
                    End();
                return _confirmedAt;
            }
        }

        internal void OnConfirmed(long delivery, TimeSpan now)
        {
            if (now - _renewedAt > retention)
                End();
            else if (delivery <= _through)
                _confirmedAt = now;
        }

        private void End()
        {
            progress._watches.Remove(this);
            _confirmedAt = null;
        }
    }
}
