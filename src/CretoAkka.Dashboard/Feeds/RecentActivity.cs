using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard.Json;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Each peer's activity over the last minute, from counters that are sampled every few seconds. Thread-safe.
/// </summary>
internal sealed class RecentActivity(TimeProvider time)
{
    /// <summary>How often the peers' counters are sampled.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly long _origin = time.GetTimestamp();
    private readonly Dictionary<PeerId, Queue<Reading>> _readings = [];

    /// <summary>Samples the counters of the given peers, and discards the samples of all other peers.</summary>
    public void Sample(IReadOnlyCollection<PeerReport> peers)
    {
        var now = time.GetElapsedTime(_origin);
        lock (_lock)
        {
            foreach (var gone in _readings.Keys.Except(peers.Select(peer => peer.Peer)).ToList())
                _readings.Remove(gone);
            foreach (var peer in peers)
                Sample(peer.Peer, Reading.Of(peer, now));
        }
    }

    /// <summary>
    /// Returns a peer's activity since the oldest reading of the last minute. Returns null if there is no usable
    /// earlier reading.
    /// </summary>
    public RecentActivityJson? Of(PeerReport peer)
    {
        var now = Reading.Of(peer, time.GetElapsedTime(_origin));
        lock (_lock)
        {
            return _readings.TryGetValue(peer.Peer, out var kept)
                && kept.TryPeek(out var before)
                && now.Continues(before)
                && now.At > before.At
                ? now.Since(before) with
                {
                    OverLimit = kept.Max(now.RefusalsWhileClosedSince),
                    SuccessRateSinceOutage = SuccessRateSinceOutage(kept, now),
                }
                : null;
        }
    }

    // With the outcomes from before an outage, a dead peer would look well. With those of the outage, a peer that has
    // recovered would look dead.
    private static double? SuccessRateSinceOutage(Queue<Reading> kept, Reading now) => now.SuccessRateSince(
        kept.Append(now).Reverse()
            .TakeWhile(reading => reading is { IsSilent: false, HasOutage: false } && reading.Trips == now.Trips)
            .LastOrDefault(now));

    private void Sample(PeerId peer, in Reading now)
    {
        if (!_readings.TryGetValue(peer, out var kept))
            _readings[peer] = kept = new Queue<Reading>();
        var isFirst = !kept.TryPeek(out var first) || !now.Continues(first);
        while (kept.TryPeek(out var oldest) && (now.At - oldest.At > Window || !now.Continues(oldest)))
            kept.Dequeue();
        // A loss or a refusal before the first sample is recent too.
        kept.Enqueue(isFirst ? now with { Lost = 0, Rejected = now.Trips == 0 ? 0 : now.Rejected } : now);
    }

    private readonly record struct Reading(
        TimeSpan At, long Successes, long Failures, long Delivered, long Overflowed, long Lost, long Rejected,
        long Trips, bool IsClosed, bool IsSilent, bool HasOutage, long Uncounted, long SentBytes, long ReceivedBytes)
    {
        public static Reading Of(PeerReport peer, TimeSpan at) => new(
            at,
            peer.Stats.Successes,
            peer.Stats.Failures,
            peer.Messages.Ledger.Delivered,
            peer.Messages.Ledger.Overflowed,
            peer.LostMessages,
            peer.Stats.Rejected,
            peer.Stats.Trips,
            peer.Stats.State == CircuitState.Closed,
            peer.SilentFor is not null,
            peer.Stats.Outage is not null,
            peer.Stats.Neutral + peer.Stats.Stale,
            peer.SentBytes,
            peer.ReceivedBytes);

        // A circuit that has been closed all the time refuses only the calls over its limit.
        public long RefusalsWhileClosedSince(Reading before) =>
            before.IsClosed && Trips == before.Trips ? Math.Max(0, Rejected - before.Rejected) : 0;

        // Returns false if the counters have restarted since the earlier reading. They restart at 0 when the node
        // restarts, or when the peer is removed and added again.
        public bool Continues(in Reading before) =>
            Successes >= before.Successes && Failures >= before.Failures && Delivered >= before.Delivered
            && Lost >= before.Lost && SentBytes >= before.SentBytes && ReceivedBytes >= before.ReceivedBytes;

        public double? SuccessRateSince(in Reading before)
        {
            var (successes, failures) = (Successes - before.Successes, Failures - before.Failures);
            return successes + failures == 0 ? null : (double)successes / (successes + failures);
        }

        public RecentActivityJson Since(in Reading before)
        {
            var (successes, failures) = (Successes - before.Successes, Failures - before.Failures);
            var seconds = (At - before.At).TotalSeconds;
            return new RecentActivityJson(
                seconds,
                successes,
                failures,
                IsSilent ? null : SuccessRateSince(before),
                (Delivered - before.Delivered) / seconds,
                Overflowed - before.Overflowed,
                Lost - before.Lost)
            {
                OutcomesPerSecond = (successes + failures + Uncounted - before.Uncounted) / seconds,
                SentBytesPerSecond = (SentBytes - before.SentBytes) / seconds,
                ReceivedBytesPerSecond = (ReceivedBytes - before.ReceivedBytes) / seconds,
            };
        }
    }
}
