using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Core.Queues;

/// <summary>
/// The messages that wait to be sent to one peer. It limits their number, bytes and age for each class, and every
/// accepted message ends exactly once.
/// </summary>
/// <remarks>
/// <para>
/// <see cref="Enqueue"/> accepts a message, and <see cref="TryDequeue"/> or <see cref="TakeTrickle"/> takes it out. The
/// message is then in flight, until <see cref="End"/> ends it or <see cref="Requeue"/> returns it to its position.
/// </para>
/// <para>
/// A newer version of a key replaces the waiting older one and takes its position, so the order is kept. A version ends
/// at once, when it is enqueued or returns, if a newer one waits, is in flight or was delivered, or if the same version
/// waits. Messages in flight are not recalled. The queue remembers a delivered version only while another message of
/// its key waits or is in flight, so memory is bounded. The same key in two classes is two keys.
/// </para>
/// <para>
/// A waiting message also ends when the watermark of its lane reaches it, when it expires, or when its class is full
/// and it is the oldest without a key, or the oldest if all have one.
/// </para>
/// <para>
/// Operations are O(1) on average, plus the messages that they end or take out. A message that arrives or returns out
/// of the order of instances, expiries or positions costs O(log n), amortized. <see cref="Steps"/> counts this.
/// </para>
/// <para>Mutable and not thread-safe.</para>
/// </remarks>
/// <typeparam name="TItem">The type of the messages.</typeparam>
/// <example>
/// <code>
/// var queue = new OutboundQueue&lt;string>(OutboundPolicy.Default);
/// queue.Enqueue("vote", bytes: 4, new MessageLabel { Class = MessageClass.Critical }, now: TimeSpan.Zero);
/// if (queue.TryDequeue(out var message))
///     queue.End(message, PendingOutcome.Delivered); // or Requeue, if it was lost
/// </code>
/// </example>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OutboundQueue<TItem>
{
    private readonly StepCount _steps = new();
    private readonly OutboundPolicy _policy;
    private readonly LaneTable<TItem> _lanes;
    private readonly ClassQueue<TItem> _critical;
    private readonly ClassQueue<TItem> _normal;
    private readonly ClassQueue<TItem> _bulk;
    private readonly ClassQueue<TItem>[] _classes;
    private long _accepted;

    /// <summary>Creates an empty queue.</summary>
    /// <param name="policy">The limits.</param>
    public OutboundQueue(OutboundPolicy policy)
        : this(policy, whenEnded: null)
    {
    }

    /// <summary>Creates an empty queue that calls a function for each message that ends.</summary>
    /// <param name="policy">The limits.</param>
    /// <param name="whenEnded">
    /// Called once for each message, during the operation that ends it. It must not use the queue.
    /// </param>
    public OutboundQueue(OutboundPolicy policy, Action<Pending<TItem>, PendingOutcome>? whenEnded)
    {
        _policy = policy;
        _lanes = new(policy.MaxLanes, _steps);
        _critical = new(policy.Critical, policy, _lanes, _steps, whenEnded);
        _normal = new(policy.Normal, policy, _lanes, _steps, whenEnded);
        _bulk = new(policy.Bulk, policy, _lanes, _steps, whenEnded);
        _classes = [_critical, _normal, _bulk];
    }

    /// <summary>The number of messages that wait.</summary>
    public int Count => _critical.Waiting + _normal.Waiting + _bulk.Waiting;

    /// <summary>The number of bytes that wait.</summary>
    public long Bytes => _critical.Bytes + _normal.Bytes + _bulk.Bytes;

    /// <summary>
    /// Whether senders should slow down: a class has exceeded <see cref="OutboundPolicy.BusyAbove"/> and has not yet
    /// fallen to <see cref="OutboundPolicy.CalmBelow"/>.
    /// </summary>
    public bool IsBusy => _critical.IsBusy || _normal.IsBusy || _bulk.IsBusy;

    /// <summary>The earliest time at which <see cref="Expire"/> may end a message; null if none waits.</summary>
    public TimeSpan? NextExpiry => Count == 0 ? null
        : Min(_critical.NextExpiry, Min(_normal.NextExpiry, _bulk.NextExpiry));

    /// <summary>What happened to all messages so far, in all classes.</summary>
    public PendingLedger Ledger => _critical.Ledger + _normal.Ledger + _bulk.Ledger;

    /// <summary>
    /// The number of times that a label or a watermark named a lane for which there was no room, see
    /// <see cref="OutboundPolicy.MaxLanes"/>. Such a message is queued without a lane, and such a watermark ends
    /// nothing.
    /// </summary>
    public long RefusedLanes => _lanes.Refused;

    /// <summary>
    /// The number of links followed and comparisons made so far. This measures cost independently of the machine.
    /// </summary>
    public long Steps => _steps.Value;

    /// <inheritdoc cref="OutboundPolicy.MaxBulkBytes"/>
    internal int MaxBulkBytes => _policy.MaxBulkBytes;

    /// <summary>The number of messages that were taken out and have not ended.</summary>
    internal int InFlight => _critical.InFlight + _normal.InFlight + _bulk.InFlight;

    /// <summary>The bytes that wait, with <see cref="OutboundPolicy.MessageOverhead"/> for each message.</summary>
    internal long Footprint => _critical.Footprint + _normal.Footprint + _bulk.Footprint;

    /// <inheritdoc cref="ClassQueue{TItem}.WaitingChanged"/>
    internal Action<TItem, bool>? WaitingChanged
    {
        init => _critical.WaitingChanged = _normal.WaitingChanged = _bulk.WaitingChanged = value;
    }

    /// <summary>Turns the limit on the number of waiting messages on or off. It is on in a new queue.</summary>
    internal void LimitCount(bool isOn, TimeSpan now)
    {
        if (_normal.LimitsCount == isOn)
            return;
        _critical.LimitsCount = _normal.LimitsCount = _bulk.LimitsCount = isOn;
        Shrink(now, null);
    }

    /// <summary>Returns the first waiting message of a class; null if none waits.</summary>
    internal Pending<TItem>? HeadOf(MessageClass of) => _classes[of.Index].Head;

    /// <summary>Returns whether the watermark of a message's lane has reached it.</summary>
    internal static bool IsBelowWatermark(Pending<TItem> message) => message.Lane?.Pass(message.Label.Instance) == true;

    /// <summary>Returns the current numbers of one class.</summary>
    /// <param name="of">The class.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="of"/> is not a defined value.</exception>
    public ClassStats Stats(MessageClass of) => _classes[of.Index].Stats;

    /// <summary>
    /// Accepts a message. It goes behind all others of its class, or takes the position of an older version. If the
    /// class is full, its oldest other messages end, those without a key first. The message itself may end at once.
    /// </summary>
    /// <param name="item">The message.</param>
    /// <param name="bytes">The size in bytes. At least 0.</param>
    /// <param name="label">The description of the message.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>
    /// The accepted message and the messages that ended. A message that is larger than
    /// <see cref="QueuePolicy.MaxBytes"/> is refused.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="bytes"/> is negative, or the class of <paramref name="label"/> is not a defined value.
    /// </exception>
    public EnqueueResult<TItem> Enqueue(TItem item, int bytes, in MessageLabel label, TimeSpan now)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        var queue = _classes[label.Class.Index];
        if (!queue.Fits(bytes))
        {
            queue.Refuse();
            return new EnqueueResult<TItem>(null, 0, []);
        }

        var message = new Pending<TItem>(item, bytes, ++_accepted, now, label);
        List<Ended<TItem>>? ended = null;
        queue.Accept(message, now, ref ended);
        var position = message.State == PendingState.Queued ? queue.Waiting : 0;
        return new EnqueueResult<TItem>(message, position, Settle(ended));
    }

    /// <summary>Counts a message that the caller refused without asking the queue.</summary>
    /// <param name="of">The class of the message.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="of"/> is not a defined value.</exception>
    public void Refuse(MessageClass of) => _classes[of.Index].Refuse();

    private IReadOnlyList<Ended<TItem>> Settle(List<Ended<TItem>>? ended)
    {
        UpdateBusy();
        return ended is null ? Array.Empty<Ended<TItem>>() : ended;
    }

    // Called once at the end of each operation, because intermediate counts do not matter.
    private void UpdateBusy()
    {
        foreach (var queue in _classes)
            queue.UpdateBusy();
    }

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    /// <summary>
    /// The message that <see cref="TryDequeue"/> takes next; null if none may leave now. Critical messages come before
    /// normal ones. A bulk message may leave only when nothing else waits and no other bulk message is in flight.
    /// </summary>
    public Pending<TItem>? Head =>
        _critical.Head ?? _normal.Head ?? (_bulk.FirstInFlight is null ? _bulk.Head : null);

    /// <summary>
    /// Takes out <see cref="Head"/>. This does not check for expiry: call <see cref="Expire"/> before.
    /// </summary>
    /// <param name="message">The message; null if none may leave now.</param>
    /// <returns>Whether there was a message.</returns>
    public bool TryDequeue([NotNullWhen(true)] out Pending<TItem>? message)
    {
        message = Head;
        if (message is null)
            return false;
        Dequeue(message);
        return true;
    }

    /// <summary>Takes out a waiting message.</summary>
    internal void Dequeue(Pending<TItem> message)
    {
        var queue = _classes[message.Class.Index];
        queue.Send(message);
        queue.UpdateBusy();
    }

    /// <summary>Takes out the messages that a peer with an open circuit should receive first.</summary>
    /// <remarks>
    /// These are the critical messages, then the newest normal message of each key: first those in lanes, beginning
    /// with the lowest instance, then the others. Bulk messages are never taken out.
    /// </remarks>
    /// <param name="maxBytes">
    /// The number of bytes to take out. A first message that is larger is taken out alone. If this is less than 1,
    /// nothing is taken out.
    /// </param>
    /// <param name="maxMessages">The number of messages to take out.</param>
    /// <returns>The messages, in the order in which to send them.</returns>
    public IReadOnlyList<Pending<TItem>> TakeTrickle(int maxBytes, int maxMessages = int.MaxValue)
    {
        List<Pending<TItem>>? taken = null;
        var room = (long)maxBytes;
        while (room > 0 && (taken?.Count ?? 0) < maxMessages && TrickleHead is { } next)
        {
            if (taken is not null && next.Bytes > room)
                break;
            Send(next);
            (taken ??= []).Add(next);
            room -= next.Bytes;
        }
        UpdateBusy();
        return taken is null ? Array.Empty<Pending<TItem>>() : taken;
    }

    /// <summary>The message that <see cref="TakeTrickle"/> takes out first; null if there is none.</summary>
    // Only the newest version of a key waits. If no message waits in a lane, the head of the queue is next.
    public Pending<TItem>? TrickleHead => _critical.Head ?? _lanes.Lowest(MessageClass.Normal) ?? _normal.Head;

    /// <summary>
    /// The next normal message for a rate-limited send. A message without a key never overtakes another message.
    /// </summary>
    internal Pending<TItem>? OrderedTrickleHead =>
        _lanes.Lowest(MessageClass.Normal) is { Key: not null } lowest ? lowest : _normal.Head;

    private void Send(Pending<TItem> message) => _classes[message.Class.Index].Send(message);

    /// <summary>
    /// Returns lost messages to the queue. Each goes back to its position, before all messages of its class that were
    /// accepted later. Messages that are not in flight are ignored.
    /// </summary>
    /// <param name="messages">The lost messages.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>
    /// The messages that ended instead: a newer version or a watermark replaced them, they expired, they returned more
    /// often than <see cref="QueuePolicy.MaxRetries"/> allows, or there was no room.
    /// </returns>
    public IReadOnlyList<Ended<TItem>> Requeue(IEnumerable<Pending<TItem>> messages, TimeSpan now)
    {
        List<Ended<TItem>>? ended = null;
        foreach (var message in messages)
        {
            if (message.State == PendingState.InFlight)
                _classes[message.Class.Index].Return(message, now, ref ended);
        }
        return Shrink(now, ended);
    }

    /// <summary>
    /// Returns all messages in flight to the queue, because the peer's process has restarted and does not know them.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>The messages that ended instead, see <see cref="Requeue"/>.</returns>
    public IReadOnlyList<Ended<TItem>> RequeueAll(TimeSpan now)
    {
        List<Ended<TItem>>? ended = null;
        foreach (var queue in _classes)
        {
            while (queue.FirstInFlight is { } message)
                queue.Return(message, now, ref ended);
        }
        return Shrink(now, ended);
    }

    /// <summary>
    /// Returns whether a message in flight would end as superseded if it returned to the queue. It is useless to send
    /// it again then.
    /// </summary>
    /// <param name="message">The message.</param>
    public bool IsPassed(Pending<TItem> message) =>
        message.State == PendingState.InFlight && _classes[message.Class.Index].IsPassed(message);

    /// <summary>Ends a message, whether it waits or is in flight.</summary>
    /// <param name="message">The message.</param>
    /// <param name="outcome">How it ended.</param>
    /// <returns>False if it had already ended.</returns>
    public bool End(Pending<TItem> message, PendingOutcome outcome)
    {
        if (message.State == PendingState.Ended)
            return false;
        var queue = _classes[message.Class.Index];
        queue.End(message, outcome);
        queue.UpdateBusy();
        return true;
    }

    /// <summary>Ends all messages that wait or are in flight.</summary>
    /// <param name="outcome">How they ended.</param>
    /// <returns>The messages that ended.</returns>
    public IReadOnlyList<Ended<TItem>> EndAll(PendingOutcome outcome)
    {
        List<Ended<TItem>>? ended = null;
        foreach (var queue in _classes)
        {
            while ((queue.FirstInFlight ?? queue.Head) is { } message)
                queue.End(message, outcome, ref ended);
        }
        return Settle(ended);
    }

    /// <summary>
    /// Ends the waiting messages of a lane up to an instance as superseded, because the protocol no longer needs them.
    /// Messages of these instances that are enqueued or return later end too.
    /// </summary>
    /// <remarks>
    /// Messages in flight are not recalled. A watermark that is not higher than the last one changes nothing.
    /// </remarks>
    /// <param name="lane">The name of the lane.</param>
    /// <param name="instance">The highest instance that is no longer needed.</param>
    /// <returns>The messages that ended, ordered by class and instance.</returns>
    public IReadOnlyList<Ended<TItem>> AdvanceWatermark(string lane, long instance)
    {
        List<Ended<TItem>>? ended = null;
        if (_lanes.Find(lane) is not { } passed)
            return [];
        passed.Advance(instance);
        for (var of = MessageClass.Critical; of <= MessageClass.Bulk; of++)
        {
            while (passed.Lowest(of) is { } lowest && passed.Pass(lowest.Label.Instance))
                _classes[of.Index].End(lowest, PendingOutcome.Superseded, ref ended);
        }
        return Settle(ended);
    }

    /// <summary>Ends the waiting messages that are too old.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>The messages that ended.</returns>
    public IReadOnlyList<Ended<TItem>> Expire(TimeSpan now)
    {
        List<Ended<TItem>>? ended = null;
        foreach (var queue in _classes)
            queue.Expire(now, ref ended);
        return Settle(ended);
    }

    /// <summary>
    /// Ends the messages in flight that are too old. Use it for a peer that seems to be gone. The cost grows with the
    /// number of messages in flight.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>The messages that ended.</returns>
    public IReadOnlyList<Ended<TItem>> ExpireInFlight(TimeSpan now)
    {
        List<Ended<TItem>>? ended = null;
        foreach (var queue in _classes)
            queue.ExpireInFlight(now, ref ended);
        return Settle(ended);
    }

    /// <summary>
    /// Ends the oldest message of the least important class in which one waits, to make room elsewhere. One without a
    /// key ends before any with a key. It ends as overflowed, or as expired if it is too old.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>The message that ended; null if none waits.</returns>
    public Ended<TItem>? DropOldest(TimeSpan now)
    {
        if ((_bulk.FirstToDrop() ?? _normal.FirstToDrop() ?? _critical.FirstToDrop()) is not { } oldest)
            return null;
        List<Ended<TItem>>? ended = null;
        _classes[oldest.Class.Index].Drop(oldest, now, ref ended);
        UpdateBusy();
        return ended![0];
    }

    private IReadOnlyList<Ended<TItem>> Shrink(TimeSpan now, List<Ended<TItem>>? ended)
    {
        foreach (var queue in _classes)
            queue.Shrink(null, now, ref ended);
        return Settle(ended);
    }
}

/// <summary>The result of <see cref="OutboundQueue{TItem}.Enqueue"/>.</summary>
/// <param name="Message">
/// The accepted message; null if it was refused, because it is larger than its class allows.
/// </param>
/// <param name="Position">
/// The number of messages of its class that wait now, including this one; 0 if it was refused or has ended.
/// </param>
/// <param name="Ended">
/// The messages that ended: the oldest to make room, an older version, or the message itself.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EnqueueResult<TItem>(
    Pending<TItem>? Message, int Position, IReadOnlyList<Ended<TItem>> Ended)
{
    /// <summary>Whether the message was refused, because it is larger than its class allows.</summary>
    public bool IsTooLarge => Message is null;
}
