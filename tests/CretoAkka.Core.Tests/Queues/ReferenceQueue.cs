using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

/// <summary>
/// The reference model of the outbound queue: one list of all pending messages, searched and sorted for each query.
/// </summary>
internal sealed class ReferenceQueue(QueuePolicy policy)
{
    internal sealed record Message(int Number, int Bytes, TimeSpan At, MessageLabel Label)
    {
        public int Place { get; set; } = Number;
        public int Retries { get; set; }

        /// <summary>The message's position in the send order, or null while it is queued.</summary>
        public int? SentAs { get; set; }
    }

    private static readonly MessageClass[] Classes = [MessageClass.Critical, MessageClass.Normal, MessageClass.Bulk];

    private readonly List<Message> _pending = [];
    private readonly Dictionary<string, (long Instance, int Accepted)> _marks = [];
    private readonly List<Message> _delivered = [];
    private readonly int[,] _endings = new int[3, Enum.GetValues<PendingOutcome>().Length];
    private readonly bool[] _isBusy = new bool[3];
    private readonly int[] _acceptedOf = new int[3];
    private readonly int[] _refusedOf = new int[3];
    private int _sent;

    public int Accepted { get; private set; }

    public int RefusedLanes { get; private set; }

    /// <summary>The messages that got an outcome since the last read.</summary>
    public List<(int Number, PendingOutcome Outcome)> Ended { get; } = [];

    public IReadOnlyList<Message> Pending => _pending;

    public IEnumerable<Message> InFlight => _pending.Where(m => m.SentAs is not null);

    public Message? Head => Waiting(MessageClass.Critical).FirstOrDefault()
        ?? Waiting(MessageClass.Normal).FirstOrDefault()
        ?? (_pending.Exists(m => m.Label.Class == MessageClass.Bulk && m.SentAs is not null)
            ? null
            : Waiting(MessageClass.Bulk).FirstOrDefault());

    public int? Enqueue(int bytes, MessageLabel label, TimeSpan now)
    {
        if (bytes > policy.MaxBytes)
        {
            _refusedOf[Index(label.Class)]++;
            return null;
        }
        var message = new Message(++Accepted, bytes, now, label);
        _acceptedOf[Index(label.Class)]++;
        Meet(label.Lane);
        if (IsPassed(message))
            Count(message, PendingOutcome.Superseded);
        else
        {
            if (_pending.Find(m => SameKey(m, message) && m.SentAs is null) is { } older)
            {
                message.Place = older.Place;
                End(older, PendingOutcome.Superseded);
            }
            _pending.Add(message);
            Shrink(label.Class, message, now);
        }
        return _pending.Contains(message) ? Waiting(label.Class).Count : 0;
    }

    public Message? Dequeue()
    {
        var head = Head;
        if (head is not null)
            head.SentAs = ++_sent;
        return head;
    }

    public Message? DequeueRateLimited()
    {
        var waiting = Waiting(MessageClass.Normal).OrderBy(m => m.Place).ToList();
        var lowest = waiting.Where(HasLane).MinBy(m => m.Label.Instance);
        var next = lowest?.Label.Key is null ? waiting.FirstOrDefault() : lowest;
        next?.SentAs = ++_sent;
        return next;
    }

    public void Requeue(IEnumerable<Message> messages, TimeSpan now)
    {
        foreach (var message in messages)
        {
            _pending.Remove(message);
            if (IsPassed(message))
                Count(message, PendingOutcome.Superseded);
            else if (IsOld(message, now))
                Count(message, PendingOutcome.Expired);
            else if (message.Retries == policy.MaxRetries)
                Count(message, PendingOutcome.Exhausted);
            else
            {
                (message.SentAs, message.Retries) = (null, message.Retries + 1);
                _pending.Add(message);
            }
        }
        foreach (var of in Classes)
            Shrink(of, null, now);
    }

    public void End(Message message, PendingOutcome outcome)
    {
        _pending.Remove(message);
        if (outcome == PendingOutcome.Delivered && HasKey(message))
            _delivered.Add(message);
        Count(message, outcome);
    }

    public void EndAll(PendingOutcome outcome) => End(
        _pending.OrderBy(m => m.Label.Class).ThenBy(m => m.SentAs ?? int.MaxValue).ThenBy(m => m.Place), outcome);

    public void Advance(string lane, long instance)
    {
        if (!Meet(lane))
            return;
        _marks[lane] = (instance, Accepted);
        End(_pending
            .Where(m => m.SentAs is null && m.Label.Lane == lane && m.Label.Instance <= instance)
            .OrderBy(m => m.Label.Class).ThenBy(m => m.Label.Instance).ThenBy(m => m.Place), PendingOutcome.Superseded);
    }

    public void Expire(TimeSpan now) => End(
        _pending.Where(m => m.SentAs is null && IsOld(m, now))
            .OrderBy(m => m.Label.Class).ThenBy(DueAt).ThenBy(m => m.Number), PendingOutcome.Expired);

    public void DropOldest(TimeSpan now)
    {
        var waiting = Classes.Reverse().Select(Waiting).FirstOrDefault(of => of.Count > 0);
        if (waiting?.OrderBy(HasKey).First() is { } oldest)
            End(oldest, IsOld(oldest, now) ? PendingOutcome.Expired : PendingOutcome.Overflowed);
    }

    /// <summary>The earliest time at which a queued message expires, or null if none is queued.</summary>
    public TimeSpan? NextExpiry =>
        _pending.Where(m => m.SentAs is null).Select(m => (TimeSpan?)DueAt(m)).Min();

    /// <summary>Forgets unused keys and updates the busy flags. Call it after each operation.</summary>
    public void Settle()
    {
        _delivered.RemoveAll(d => !_pending.Exists(m => SameKey(m, d)));
        foreach (var of in Classes)
        {
            var waiting = Waiting(of);
            var bytes = (double)waiting.Sum(m => m.Bytes);
            var part = Math.Max((double)waiting.Count / policy.MaxCount, bytes / policy.MaxBytes);
            _isBusy[Index(of)] = _isBusy[Index(of)] ? part > QueuePolicy.CalmBelow : part > QueuePolicy.BusyAbove;
        }
    }

    public ClassStats Stats(MessageClass of)
    {
        var (waiting, inFlight) = (Waiting(of), InFlight.Count(m => m.Label.Class == of));
        var ledger = new PendingLedger
        {
            Accepted = _acceptedOf[Index(of)],
            Refused = _refusedOf[Index(of)],
            Queued = waiting.Count,
            InFlight = inFlight,
            Delivered = _endings[Index(of), (int)PendingOutcome.Delivered],
            Superseded = _endings[Index(of), (int)PendingOutcome.Superseded],
            Expired = _endings[Index(of), (int)PendingOutcome.Expired],
            Overflowed = _endings[Index(of), (int)PendingOutcome.Overflowed],
            Forwarded = _endings[Index(of), (int)PendingOutcome.Forwarded],
            Exhausted = _endings[Index(of), (int)PendingOutcome.Exhausted],
            Removed = _endings[Index(of), (int)PendingOutcome.Removed],
            ShutDown = _endings[Index(of), (int)PendingOutcome.ShutDown],
        };
        return new ClassStats(waiting.Count, waiting.Sum(m => m.Bytes), inFlight, _isBusy[Index(of)], ledger);
    }

    private static bool HasKey(Message message) => message.Label.Key is not null;

    private static int Index(MessageClass of) => Array.IndexOf(Classes, of);

    private static bool SameKey(Message one, Message other) =>
        one.Label.Key is not null && one.Label.Key == other.Label.Key && one.Label.Class == other.Label.Class;

    private List<Message> Waiting(MessageClass of)
    {
        var waiting = _pending.FindAll(m => m.SentAs is null && m.Label.Class == of);
        waiting.Sort((a, b) => a.Place.CompareTo(b.Place));
        return waiting;
    }

    // Registers a new lane if there is room. Returns whether the lane is now known.
    private bool Meet(string? lane)
    {
        if (lane is null)
            return false;
        if (_marks.ContainsKey(lane) || (_marks.Count < policy.MaxLanes && _marks.TryAdd(lane, default)))
            return true;
        RefusedLanes++;
        return false;
    }

    // Lanes are never removed, so an unknown lane was also unknown when the message was queued.
    private bool HasLane(Message message) => message.Label.Lane is { } lane && _marks.ContainsKey(lane);

    private bool IsPassed(Message message) =>
        (HasLane(message) && _marks[message.Label.Lane!] is var mark
            && message.Label.Instance <= mark.Instance && message.Number <= mark.Accepted)
        || _pending.Concat(_delivered).Any(m => SameKey(m, message)
            && (m.Label.Version, m.Number).CompareTo((message.Label.Version, message.Number)) > 0);

    private TimeSpan DueAt(Message message)
    {
        var byAge = message.At + policy.MaxAge;
        return message.Label.ExpiresAt < byAge ? message.Label.ExpiresAt.Value : byAge;
    }

    private bool IsOld(Message message, TimeSpan now) => DueAt(message) <= now;

    private void Shrink(MessageClass of, Message? spared, TimeSpan now)
    {
        for (var waiting = Waiting(of);
             waiting.Count > policy.MaxCount || waiting.Sum(m => m.Bytes) > policy.MaxBytes;
             waiting = Waiting(of))
        {
            var others = waiting.FindAll(m => m != spared);
            var oldest = others.Find(m => !HasKey(m))
                ?? (spared is not null && !HasKey(spared) ? spared : others[0]);
            End(oldest, IsOld(oldest, now) ? PendingOutcome.Expired : PendingOutcome.Overflowed);
        }
    }

    private void End(IEnumerable<Message> messages, PendingOutcome outcome)
    {
        foreach (var message in messages.ToList())
            End(message, outcome);
    }

    private void Count(Message message, PendingOutcome outcome)
    {
        Ended.Add((message.Number, outcome));
        _endings[Index(message.Label.Class), (int)outcome]++;
    }
}
