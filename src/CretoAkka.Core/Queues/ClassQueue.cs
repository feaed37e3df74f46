namespace CretoAkka.Core.Queues;

/// <summary>The waiting and in-flight messages of one class for one peer.</summary>
internal sealed class ClassQueue<TItem>(
    QueuePolicy policy,
    LaneTable<TItem> lanes,
    Action<Pending<TItem>, PendingOutcome>? whenEnded = null)
{
    // The waiting simple messages (Pending.IsSimple). Their sending order is also their expiry order, so one list is
    // enough.
    private readonly PendingList<TItem> _simple = new();

    // Every other waiting message is stored twice: in sending order in one of the next four chains, and in expiry
    // order in _due. The two orders can differ, for example when a newer version takes the position of an older one.
    private readonly SortedChain<Pending<TItem>> _keyed = new();
    private readonly SortedChain<Pending<TItem>> _unkeyed = new();
    private readonly SortedChain<Pending<TItem>> _reserved = new();
    private readonly SortedChain<Pending<TItem>> _relayed = new();
    private readonly DueOrder<TItem> _due = new();
    private readonly PendingList<TItem> _inFlight = new();
    private readonly KeyVersionTable<TItem> _keys = new();
    private ReplyIndex<TItem>? _replies;
    private Queue<Pending<TItem>>? _excessKeyed; // Computed once a recent message was to be dropped.
    private MailboxHold _hold;
    private PendingLedger _ledger;
    private long _reservedBytes;

    public ClassStats Stats => new(Waiting, Bytes, _inFlight.Count, IsBusy, Ledger);

    public PendingLedger Ledger => _ledger with { Queued = Waiting, InFlight = _inFlight.Count };

    public Pending<TItem>? Head =>
        Earlier(Earlier(FirstUnkeyed, _keyed.First?.Value), Earlier(_reserved.First?.Value, _relayed.First?.Value));

    public Pending<TItem>? FirstInFlight => _inFlight.First;

    /// <summary>No waiting message expires before this time.</summary>
    public TimeSpan NextExpiry => FirstDue?.DueAt ?? TimeSpan.MaxValue;

    public int Waiting => _simple.Count + _keyed.Count + _unkeyed.Count + _reserved.Count + _relayed.Count;

    public int InFlight => _inFlight.Count;

    public long Bytes { get; private set; }

    /// <summary>The bytes of the waiting messages, plus a fixed overhead for each.</summary>
    public long Footprint => Bytes + ((long)Waiting * policy.MessageOverhead);

    /// <summary>The part of <see cref="Footprint"/> that belongs to reserved messages.</summary>
    public long ReservedFootprint => _reservedBytes + ((long)_reserved.Count * policy.MessageOverhead);

    /// <summary>The number of waiting messages that may be dropped.</summary>
    public int Droppable => Waiting - _reserved.Count;

    /// <summary>How many reserved messages have expired by the maximum age, and not by a time of their own.</summary>
    public long AgedOut { get; private set; }

    /// <summary>When the peer last acknowledged a message of this class, or a chunk of one.</summary>
    public TimeSpan AcknowledgedAt { get; set; } = TimeSpan.MinValue;

    /// <summary>The limits that apply now.</summary>
    public QueueBounds Bounds { get; set; } = QueueBounds.BytesAndCount;

    /// <summary>The wider limits of the newest messages, or null if all messages have the same.</summary>
    public RecentBounds? Recent
    {
        get;
        set
        {
            field = value;
            _excessKeyed = null;
        }
    }

    /// <summary>
    /// Called with true when an unreserved message starts waiting, and with false when it stops waiting.
    /// </summary>
    public Action<TItem, bool>? WaitingChanged { get; set; }

    public bool IsBusy { get; private set; }

    public ref MailboxHold Hold => ref _hold;

    private Pending<TItem>? FirstUnkeyed => Earlier(_simple.First, _unkeyed.First?.Value);

    private Pending<TItem>? FirstDue => DueOrder<TItem>.FirstToExpire(_simple.First, _due.First);

    /// <summary>Returns the first waiting reply to an Ask or, if wanted, to any sender.</summary>
    public Pending<TItem>? FirstReply(bool includesActors) =>
        Earlier(_replies?.FirstToAsk, includesActors ? _replies?.FirstToActor : null);

    /// <summary>Returns whether a message up to a position is waiting or in flight.</summary>
    public bool HasPendingThrough(long position)
    {
        var message = _inFlight.First; // Messages are not always sent in the order of their positions.
        while (message?.Position > position)
            message = message.Next;
        return message is not null || Head?.Position <= position;
    }

    /// <summary>Returns the waiting messages that may be dropped, in no particular order.</summary>
    public IEnumerable<Pending<TItem>> Unreserved()
    {
        for (var message = _simple.First; message is not null; message = message.Next)
            yield return message;
        for (var link = _unkeyed.First; link is not null; link = link.Next)
            yield return link.Value;
        for (var link = _keyed.First; link is not null; link = link.Next)
            yield return link.Value;
        for (var link = _relayed.First; link is not null; link = link.Next)
            yield return link.Value;
    }

    /// <summary>Returns the waiting messages that may not be dropped.</summary>
    public IEnumerable<Pending<TItem>> Reserved()
    {
        for (var link = _reserved.First; link is not null; link = link.Next)
            yield return link.Value;
    }

    public bool Fits(int bytes) => bytes <= (policy.MaxMessageBytes ?? policy.MaxBytes);

    /// <summary>Accepts a new message. If the queue is full, the oldest messages are dropped to make room.</summary>
    public void Accept(Pending<TItem> message, TimeSpan now)
    {
        if (!TryAccept(message))
            return;
        if (message.IsSimple && (_simple.Last is null || _simple.Last.DueAt <= message.DueAt))
            Append(message);
        else
            InsertWaiting(message);
        Shrink(message, now);
    }

    /// <summary>Accepts a new message as in flight. No message may be waiting.</summary>
    public void Pass(Pending<TItem> message)
    {
        if (!TryAccept(message))
            return;
        if (!message.IsSimple && message.Label.Key is { } key)
            message.Key = _keys.Of(key);
        AddInFlight(message);
    }

    /// <summary>Releases the held messages that have used up most of their maximum age.</summary>
    // The head need not be the oldest message, because a new version takes the position of the one that it replaces.
    public void ReleaseLongHeld(TimeSpan now)
    {
        if (!_hold.TryBeginAgeCheck(policy.MaxAge, now))
            return;
        foreach (var message in Reserved())
            _hold.ReleaseIfOld(message, now - AgesFrom(message), policy.MaxAge);
        foreach (var message in Unreserved()) // Its whole wait counts as soon as the queue exceeds its limit in bytes.
            _hold.ReleaseIfOld(message, now - message.EnqueuedAt, policy.MaxAge);
    }

    /// <summary>Returns the time from which the maximum age of a message counts.</summary>
    /// <remarks>
    /// No message ages while the peer acknowledges its class. Above the limit in bytes, that holds only for reserved
    /// messages, or a peer that is always too slow would take the memory that other peers need for a restart.
    /// </remarks>
    public TimeSpan AgesFrom(Pending<TItem> message) =>
        Footprint - ReservedFootprint <= policy.MaxBytes || (!message.IsSimple && message.Label.IsReserved)
            ? Times.Max(message.EnqueuedAt, AcknowledgedAt)
            : message.EnqueuedAt;

    /// <summary>Returns whether a message in flight has expired.</summary>
    public bool IsExpired(Pending<TItem> message, TimeSpan now) =>
        message.DueAt <= now && (message.DueAt = DueAt(message)) <= now;

    /// <summary>Counts a message that was not accepted.</summary>
    public void Refuse() => _ledger = _ledger with { Refused = _ledger.Refused + 1 };

    /// <summary>Dequeues a waiting message and marks it as in flight.</summary>
    public void Send(Pending<TItem> message)
    {
        RemoveWaiting(message);
        AddInFlight(message);
    }

    /// <summary>
    /// Puts a message in flight back at its position in the queue. Drops the message instead if it is superseded, has
    /// expired or has no retries left.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="retries">The number of retries that this uses up.</param>
    public void Return(Pending<TItem> message, TimeSpan now, int retries = 1)
    {
        RemoveInFlight(message);
        message.State = PendingState.Queued;
        if (IsSuperseded(message))
            Finish(message, PendingOutcome.Superseded);
        else if (IsExpired(message, now))
            Finish(message, PendingOutcome.Expired);
        else if (message.Retries + retries > policy.MaxRetries)
            Finish(message, PendingOutcome.Exhausted);
        else
        {
            message.Retries += retries;
            InsertWaiting(message);
        }
    }

    /// <summary>Ends a waiting or in-flight message.</summary>
    public void End(Pending<TItem> message, PendingOutcome outcome)
    {
        if (outcome == PendingOutcome.Delivered)
            message.Key?.Delivered(message);
        if (message.State == PendingState.InFlight)
            RemoveInFlight(message);
        else
            RemoveWaiting(message);
        Finish(message, outcome);
    }

    public void Expire(TimeSpan now)
    {
        while (FirstDue is { } first && first.DueAt <= now)
        {
            if (DueAt(first) <= first.DueAt)
                End(first, PendingOutcome.Expired);
            else
                Postpone(first);
        }
    }

    /// <summary>Drops the messages in flight that have expired.</summary>
    public void ExpireInFlight(TimeSpan now)
    {
        for (var next = _inFlight.First; next is { } message;)
        {
            next = message.Next;
            if (IsExpired(message, now))
                End(message, PendingOutcome.Expired);
        }
    }

    /// <summary>
    /// Drops messages until the queue is within its limits. <see cref="FirstToDrop"/> chooses the messages.
    /// </summary>
    /// <param name="spared">The new message for which room is being made, or null if no message is being added.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Shrink(Pending<TItem>? spared, TimeSpan now)
    {
        while (IsOverfull(Bounds) && SpareRecent(FirstToDrop(spared)) is { } oldest)
            Drop(oldest, now);
    }

    /// <summary>Drops the oldest relayed messages beyond a number, if a limit on the count applies to them.</summary>
    public void LimitRelayed(int maxCount, TimeSpan now)
    {
        var before = _relayed.Count;
        while (_relayed.Count > maxCount && _relayed.First!.Value is var oldest && IsCounted(oldest.EnqueuedAt))
            Drop(oldest, now);
        if (_relayed.Count < before)
            UpdateBusy();
    }

    /// <summary>Returns whether a limit on the count applies to a message that is accepted at a time.</summary>
    public bool IsCounted(TimeSpan acceptedAt) => Bounds == QueueBounds.BytesAndCount
        && (Recent is not { } recent || acceptedAt < recent.Since || recent.Bounds == Bounds);

    /// <summary>
    /// Returns the message to drop when the queue is full: the oldest message without a key, or else the oldest with a
    /// key. Keys mark messages that a protocol needs, such as votes, so other traffic must not displace them. A reply
    /// to an Ask counts as a message with a key, because the peer waits for it. Relayed messages go before all others.
    /// </summary>
    /// <param name="spared">
    /// The message that was just added. If it has a key, any other unreserved message is dropped before it. If it has
    /// no key, only the other unreserved messages without a key are dropped before it.
    /// </param>
    /// <returns>Null if the queue is empty or holds only reserved messages.</returns>
    // FirstUnkeyed need not skip `spared`: a new message is last, so it is first only if all other messages have keys.
    public Pending<TItem>? FirstToDrop(Pending<TItem>? spared = null) =>
        _relayed.First?.Value ?? FirstUnkeyed ?? Oldest(_keyed, spared) ?? _keyed.First?.Value;

    /// <summary>
    /// Drops a message to make room. The outcome is Expired instead of Overflowed if the message has already expired.
    /// </summary>
    public void Drop(Pending<TItem> message, TimeSpan now) =>
        End(message, DueAt(message) <= now ? PendingOutcome.Expired : PendingOutcome.Overflowed);

    /// <summary>
    /// Updates <see cref="IsBusy"/>, which tells senders to slow down. Call this method after each change to the queue.
    /// </summary>
    public void UpdateBusy()
    {
        var threshold = IsBusy ? QueuePolicy.CalmBelow : QueuePolicy.BusyAbove;
        IsBusy = Waiting > threshold * policy.MaxCount || Footprint > threshold * policy.MaxBytes;
    }

    /// <summary>Returns whether a message is obsolete because of a newer version or a watermark.</summary>
    public bool IsSuperseded(Pending<TItem> message) =>
        message.Lane?.IsSuperseded(message) == true || _keys.IsSuperseded(message);

    // Counts a new message. Returns false if it has ended at once, because it is obsolete.
    private bool TryAccept(Pending<TItem> message)
    {
        _ledger = _ledger with { Accepted = _ledger.Accepted + 1 };
        message.DueAt = DueAt(message);
        _hold.OnAccepted(message);
        if (message.IsSimple)
            return true;
        message.Lane = lanes.Find(message.Label.Lane);
        if (!IsSuperseded(message))
            return true;
        Finish(message, PendingOutcome.Superseded);
        return false;
    }

    // Reserved messages do not count, because their senders have waited for room and must not displace other messages.
    private bool IsOverfull(QueueBounds bounds) => Exceeds(bounds, Droppable, Bytes - _reservedBytes);

    private bool Exceeds(QueueBounds bounds, int count, long bytes) => count > 1 && bounds switch
    {
        QueueBounds.None => false,
        QueueBounds.BytesAndCount when count > policy.MaxCount => true,
        _ => bytes > policy.MaxBytes,
    };

    // Returns the message to drop instead of a recent one that is within its limits: an older one with a key, or null.
    private Pending<TItem>? SpareRecent(Pending<TItem>? first)
    {
        if (Recent is not { } recent || first is null || first.EnqueuedAt < recent.Since || IsOverfull(recent.Bounds))
            return first;
        for (_excessKeyed ??= ExcessKeyedBefore(recent.Since); _excessKeyed.TryDequeue(out var older);)
        {
            if (older.State == PendingState.Queued)
                return older;
        }
        return null;
    }

    // Returns the older messages with a key that exceed the limits by themselves.
    private Queue<Pending<TItem>> ExcessKeyedBefore(TimeSpan time)
    {
        Queue<Pending<TItem>> fitting = [], excess = [];
        var bytes = 0L;
        for (var link = _keyed.First; link is not null; link = link.Next)
        {
            if (link.Value.EnqueuedAt >= time)
                continue;
            fitting.Enqueue(link.Value);
            for (bytes += link.Value.Bytes; Exceeds(Bounds, fitting.Count, bytes); excess.Enqueue(fitting.Dequeue()))
                bytes -= fitting.Peek().Bytes;
        }
        return excess;
    }

    private static Pending<TItem>? Oldest(SortedChain<Pending<TItem>> order, Pending<TItem>? spared) =>
        order.First is { } first && first.Value == spared ? first.Next?.Value : order.First?.Value;

    private static Pending<TItem>? Earlier(Pending<TItem>? one, Pending<TItem>? other) =>
        one is null || other?.Position < one.Position ? other : one;

    private TimeSpan DueAt(Pending<TItem> message)
    {
        var since = AgesFrom(message);
        var byAge = since > TimeSpan.MaxValue - policy.MaxAge ? TimeSpan.MaxValue : since + policy.MaxAge;
        return message.ExpiresAt < byAge ? message.ExpiresAt.Value : byAge;
    }

    // Called only when a message is due, so that an acknowledgement need not visit the queue.
    private void Postpone(Pending<TItem> waiting)
    {
        if (waiting.IsSimple)
        {
            waiting.DueAt = DueAt(waiting); // It stays first, because no later simple message can expire before it.
            return;
        }
        _due.Remove(waiting);
        waiting.DueAt = DueAt(waiting);
        _due.Add(waiting);
    }

    private SortedChain<Pending<TItem>> OrderOf(Pending<TItem> message) =>
        message.Label.IsReserved ? _reserved
        : message.Label.IsRelayed ? _relayed
        : message.Key is null && message.Reply != ReplyKind.ToAsk ? _unkeyed
        : _keyed;

    private void Count(Pending<TItem> message, bool isWaiting)
    {
        Bytes += isWaiting ? message.Bytes : -message.Bytes;
        if (!message.IsSimple && message.Label.IsReserved)
            _reservedBytes += isWaiting ? message.Bytes : -message.Bytes;
        else
            WaitingChanged?.Invoke(message.Item, isWaiting);
        if (message.Reply == ReplyKind.None)
            return;
        if (isWaiting)
            (_replies ??= new()).Add(message);
        else
            _replies!.Remove(message);
    }

    private void Append(Pending<TItem> message)
    {
        _simple.AddAfter(_simple.Last, message);
        Count(message, isWaiting: true);
    }

    // Inserts a message at its own position. If an older version of its key is waiting, the message supersedes that
    // version and takes its position.
    private void InsertWaiting(Pending<TItem> message)
    {
        message.Key = message.Label.Key is { } key ? _keys.Of(key) : null;
        if (message.Key?.Waiting is { } older)
        {
            Supersede(older, message);
            Finish(older, PendingOutcome.Superseded);
        }
        else
        {
            OrderOf(message).Add(message.InOrder ??= new(message), new Rank(message.Position, message.Sequence));
            message.Lane?.Add(message);
        }
        if (message.Key is not null)
            message.Key.Waiting = message;
        _due.Add(message);
        Count(message, isWaiting: true);
    }

    private void Supersede(Pending<TItem> older, Pending<TItem> newer)
    {
        newer.Position = older.Position;
        (newer.InOrder, older.InOrder) = (older.InOrder, null);
        newer.InOrder!.Value = newer;
        if (newer.InOrder.Chain != OrderOf(newer))
        {
            newer.InOrder.Chain!.Remove(newer.InOrder);
            OrderOf(newer).Add(newer.InOrder, newer.InOrder.Rank);
        }
        if (older.Lane == newer.Lane && older.Label.Instance == newer.Label.Instance)
        {
            (newer.InLane, older.InLane) = (older.InLane, null);
            if (newer.InLane is not null)
                newer.InLane.Value = newer;
        }
        else
        {
            older.Lane?.Remove(older);
            newer.Lane?.Add(newer);
        }
        _due.Remove(older);
        Count(older, isWaiting: false);
    }

    private void RemoveWaiting(Pending<TItem> message)
    {
        Count(message, isWaiting: false);
        if (message.IsSimple)
        {
            _simple.Remove(message);
            return;
        }
        message.InOrder!.Chain!.Remove(message.InOrder);
        _due.Remove(message);
        message.Lane?.Remove(message);
        if (message.Key is not null)
            message.Key.Waiting = null;
    }

    private void AddInFlight(Pending<TItem> message)
    {
        _hold.OnSent(message);
        message.Key?.AddInFlight(message);
        message.State = PendingState.InFlight;
        _inFlight.AddAfter(_inFlight.Last, message);
    }

    private void RemoveInFlight(Pending<TItem> message)
    {
        _inFlight.Remove(message);
        message.Key?.RemoveInFlight(message);
    }

    // The message must already be removed from all lists.
    private void Finish(Pending<TItem> message, PendingOutcome outcome)
    {
        if (message.Key is not null)
            _keys.Release(message.Key);
        if (!message.IsSimple)
            (message.Key, message.InOrder, message.InLane) = (null, null, null);
        (message.State, message.Outcome) = (PendingState.Ended, outcome);
        _ledger = _ledger.Count(outcome);
        if (outcome == PendingOutcome.Expired && message.Label.IsReserved && message.ExpiresAt != message.DueAt)
            AgedOut++;
        whenEnded?.Invoke(message, outcome);
    }
}

/// <summary>The current statistics of one message class in an <see cref="OutboundQueue{TItem}"/>.</summary>
/// <param name="Waiting">The number of messages that wait.</param>
/// <param name="WaitingBytes">The number of bytes that wait.</param>
/// <param name="InFlight">The number of messages that were taken out to be sent and have not ended.</param>
/// <param name="IsBusy">Whether senders should slow down, see <see cref="QueuePolicy.BusyAbove"/>.</param>
/// <param name="Ledger">The counts of all messages so far, by outcome.</param>
public readonly record struct ClassStats(
    int Waiting, long WaitingBytes, int InFlight, bool IsBusy, PendingLedger Ledger);

/// <summary>
/// Orders waiting messages by expiry, except the simple messages (<see cref="Pending{TItem}.IsSimple"/>), which have
/// their own list. Adding at either end, removing, and reading the first message are O(1). Adding elsewhere is O(log n)
/// on average.
/// </summary>
/// <remarks>
/// Nearly all messages have the same maximum age, so they arrive in order of expiry. These messages go into an
/// intrusive linked list, which allocates nothing. A message that has its own expiry time or is requeued may belong in
/// the middle of that list, and goes into a separate sorted chain instead.
/// </remarks>
internal sealed class DueOrder<TItem>
{
    private readonly PendingList<TItem> _inOrder = new();
    private readonly SortedChain<Pending<TItem>> _outOfOrder = new();

    /// <summary>The message that expires first, or null if no message is waiting.</summary>
    public Pending<TItem>? First => FirstToExpire(_inOrder.First, _outOfOrder.First?.Value);

    /// <summary>Returns whichever of two messages expires first, or null if both are null.</summary>
    public static Pending<TItem>? FirstToExpire(Pending<TItem>? one, Pending<TItem>? other) =>
        one is null || (other is not null && RankOf(other) < RankOf(one)) ? other : one;

    /// <summary>Adds a message, whose <see cref="Pending{TItem}.DueAt"/> must be set.</summary>
    public void Add(Pending<TItem> message)
    {
        var rank = RankOf(message);
        if (_inOrder.Last is not { } last || RankOf(last) < rank)
            _inOrder.AddAfter(_inOrder.Last, message);
        else if (rank < RankOf(_inOrder.First!))
            _inOrder.AddAfter(null, message);
        else
            _outOfOrder.Add(message.InDue = new(message), rank);
    }

    public void Remove(Pending<TItem> message)
    {
        if (message.InDue is { } link)
            _outOfOrder.Remove(link);
        else
            _inOrder.Remove(message);
        message.InDue = null;
    }

    private static Rank RankOf(Pending<TItem> message) => new(message.DueAt.Ticks, message.Sequence);
}
