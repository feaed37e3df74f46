using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>Decides what becomes of the messages of a link that do not arrive. Not thread-safe.</summary>
internal sealed class Outbox<TItem>(
    LinkCircuit circuit,
    OutboundQueue<TItem> queue,
    DrainPace pace,
    ILinkTransport<TItem> transport,
    Action<bool, TimeSpan> countBulk)
{
    private readonly FormerReceivers<TItem> _formerReceivers = new();
    private TimeSpan _inFlightCheckedAt;
    private TimeSpan? _keptAt;

    public LinkCircuit Circuit => circuit;

    public OutboundQueue<TItem> Queue => queue;

    public DrainPace Pace => pace;

    public ILinkTransport<TItem> Transport => transport;

    /// <summary>
    /// Returns the outcome with which to drop a message in flight, or null if the message is still worth sending.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="retries">
    /// If the message was just lost, how often it has already been sent again. Otherwise null.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    public PendingOutcome? WhyGiveUp(Pending<TItem> message, int? retries, TimeSpan now)
    {
        if (queue.IsPassed(message))
            return PendingOutcome.Superseded;
        if (queue.IsExpired(message, now))
            return PendingOutcome.Expired;
        return retries >= circuit.Policy.Bounds.MaxRetries ? PendingOutcome.Exhausted : null;
    }

    /// <summary>Ends a message that the peer cannot deliver.</summary>
    public void Fail(Pending<TItem> message, DeliveryStatus status)
    {
        transport.Undelivered(message, status);
        queue.End(message, PendingOutcome.Exhausted);
    }

    /// <summary>Returns the messages in flight to their positions in the queue, because their session ends.</summary>
    public void Requeue(IEnumerable<Pending<TItem>> messages, TimeSpan now)
    {
        var inFlight = messages.Where(static message => message.State == PendingState.InFlight).ToList();
        _formerReceivers.Add(inFlight);
        queue.Requeue(inFlight, now);
    }

    /// <inheritdoc cref="FormerReceivers{TItem}.OnReplaced"/>
    public void OnProcessReplaced() => _formerReceivers.OnReplaced();

    /// <summary>Ends the messages that the process of a new session got before another process replaced it.</summary>
    public void OnSessionOpened(long incarnation)
    {
        foreach (var message in _formerReceivers.Open(incarnation))
            Fail(message, DeliveryStatus.Open);
    }

    /// <summary>Returns messages that were not lost to the queue. This uses up none of their retries.</summary>
    public void Withdraw(IReadOnlyList<Pending<TItem>> messages, TimeSpan now)
    {
        for (var i = 0; i < messages.Count; i++)
            queue.Withdraw(messages[i], now);
    }

    /// <summary>
    /// Reports to the circuit whether a bulk message arrived. A lost bulk message never opens the circuit.
    /// </summary>
    public void CountBulk(bool arrived, TimeSpan now) => countBulk(arrived, now);

    /// <summary>
    /// Keeps the messages in flight from expiring for one delivery timeout, because they wait for the peer's target.
    /// Giving them up would only open the window for more.
    /// </summary>
    public void KeepInFlight(TimeSpan now) => _keptAt = now;

    /// <summary>Drops the messages that have expired.</summary>
    public void Expire(TimeSpan now)
    {
        if (queue.NextExpiry <= now)
            queue.Expire(now);
        if (now < _inFlightCheckedAt + circuit.Policy.ProbeInterval)
            return;
        _inFlightCheckedAt = now;
        _formerReceivers.ForgetEnded();
        // Messages in flight must expire too, or they would be kept forever if the peer never comes back. While the
        // circuit is closed they get more time, because their acknowledgement is probably on its way.
        var more = circuit.Policy.Session.DeliveryTimeout ?? circuit.OpenTimeout;
        if (Times.Since(_keptAt, now) >= more)
            queue.ExpireInFlight(circuit.IsClosed ? now - more : now);
    }
}
