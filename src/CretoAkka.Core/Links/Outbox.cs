using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>Takes a link's messages out of its queue, ends them, and tells the transport. Not thread-safe.</summary>
internal sealed class Outbox<TItem>(
    LinkCircuit circuit,
    OutboundQueue<TItem> queue,
    DrainPace pace,
    IPeerWay<TItem> transport,
    Action<bool, TimeSpan> countBulk)
{
    private TimeSpan _inFlightCheckedAt;

    public LinkCircuit Circuit => circuit;

    public OutboundQueue<TItem> Queue => queue;

    public DrainPace Pace => pace;

    public IPeerWay<TItem> Transport => transport;

    /// <summary>Takes a waiting message out of the queue. It is then in flight.</summary>
    public void Dequeue(Pending<TItem> message)
    {
        queue.Dequeue(message);
        if (circuit.IsClosed)
            transport.Taken(message);
    }

    /// <summary>Returns how a message in flight ends if it is no longer worth sending; null if it still is.</summary>
    /// <param name="message">The message.</param>
    /// <param name="retries">How often it was sent again before this loss; null if it was not lost.</param>
    /// <param name="now">The current monotonic time.</param>
    public PendingOutcome? WhyGiveUp(Pending<TItem> message, int? retries, TimeSpan now)
    {
        if (queue.IsPassed(message))
            return PendingOutcome.Superseded;
        if (IsExpired(message, now))
            return PendingOutcome.Expired;
        return retries >= circuit.Policy.Bounds.MaxRetries ? PendingOutcome.Exhausted : null;
    }

    public bool IsExpired(Pending<TItem> message, TimeSpan now) =>
        message.ExpiresAt <= now || now - message.EnqueuedAt >= circuit.Policy.Bounds.MaxAge;

    /// <summary>Ends a message that the peer cannot deliver.</summary>
    public void Fail(Pending<TItem> message, DeliveryStatus status)
    {
        transport.Undelivered(message, status);
        End(message, PendingOutcome.Exhausted);
    }

    /// <summary>Ends a message, unless it has ended before.</summary>
    public void End(Pending<TItem> message, PendingOutcome outcome)
    {
        if (queue.End(message, outcome))
            transport.Ended(message, outcome);
    }

    /// <summary>Returns messages in flight to their positions in the queue.</summary>
    public void Requeue(IEnumerable<Pending<TItem>> messages, TimeSpan now) =>
        transport.Ended(queue.Requeue(messages, now));

    /// <summary>Reports whether a bulk message arrived. Its loss opens no circuit.</summary>
    public void CountBulk(bool arrived, TimeSpan now) => countBulk(arrived, now);

    /// <summary>Ends the messages that are too old.</summary>
    public void Expire(TimeSpan now)
    {
        if (queue.NextExpiry <= now)
            transport.Ended(queue.Expire(now));
        if (now < _inFlightCheckedAt + circuit.Policy.ProbeInterval)
            return;
        _inFlightCheckedAt = now;
        // Nothing else ends messages in flight if the peer never comes back. While the circuit is closed, their
        // acknowledgement is probably on its way.
        transport.Ended(queue.ExpireInFlight(circuit.IsClosed ? now - circuit.OpenTimeout : now));
    }
}
