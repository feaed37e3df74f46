namespace CretoAkka.Core.Mailboxes;

/// <summary>
/// Decides in which order an actor gets its messages, so that one peer's backlog delays no other message for long. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// Each peer has a <em>queue</em>. All clients share one, and so do all local messages. A queue keeps its order. A
/// peer's queue has a <em>backlog</em> if its next message has waited for longer than <see cref="MaxOwnWait"/> behind
/// that queue's own messages. The queues without a backlog form one <em>line</em> in the order of arrival.
/// </para>
/// <para>
/// The line may pass a backlog, but no backlog passes the line. While they compete, the line and each backlog get equal
/// shares of the actor's time, by start-time fair queueing. Serving all queues in turn would be simpler, but would slow
/// down a healthy leader beside a job that keeps sending itself messages.
/// </para>
/// </remarks>
internal sealed class FairQueue<T>
{
    public static readonly TimeSpan MaxOwnWait = TimeSpan.FromMilliseconds(200);

    /// <summary>No message counts for longer, so one stall of the actor or of the process makes no backlog.</summary>
    public static readonly TimeSpan MaxCost = MaxOwnWait / 4;

    private const int MinIdleSenders = 64;
    private const int MaxIdleCapacity = 1024;

    private readonly SenderQueue _local = new();
    private readonly SenderQueue _clients = new();
    private readonly List<SenderQueue> _busy = [];
    private readonly Dictionary<string, Sender> _senders = new(StringComparer.Ordinal);
    private readonly Stack<T> _returned = [];
    private int _forgetIdleAt = MinIdleSenders;
    private long _arrivals;

    // The message that the actor is handling. The line pays for it from the account of the local queue.
    private (SenderQueue Queue, SenderQueue Payer, TimeSpan Since)? _running;

    // The virtual time at which that message's turn began.
    private TimeSpan _turn;

    public int Count { get; private set; }

    /// <summary>Returns the counters of a mailbox that would hold only this peer's messages.</summary>
    public (int Taken, int Waiting) CountOf(string peer) =>
        _senders.TryGetValue(peer, out var sender) ? (sender.Taken, sender.Waiting) : default;

    /// <summary>Adds a local message.</summary>
    /// <param name="item">The message.</param>
    /// <param name="passesNothing">Whether the message waits for all earlier ones, as a request to stop must.</param>
    public void EnqueueLocal(T item, bool passesNothing = false) =>
        Add(_local, new(item, Sender: null, ++_arrivals, default, passesNothing));

    /// <summary>Adds a message of a peer, or an event about that peer.</summary>
    /// <param name="item">The message.</param>
    /// <param name="peer">The peer's name.</param>
    /// <param name="isClient">Whether the peer is a client.</param>
    /// <param name="process">Identifies the peer's process under all its names. Zero if unknown.</param>
    public void Enqueue(T item, string peer, bool isClient, long process = 0)
    {
        var sender = SenderOf(peer);
        if (process != 0 && process != sender.Process)
        {
            // The application may have added a client under this name, while the client's messages still wait.
            if (!isClient && WaitingClientOf(process) is { } client)
                _senders[peer] = sender = client;
            sender.Process = process;
        }
        if (sender.Queue == _clients && !isClient)
            GiveOwnQueue(sender);
        else if (sender.Waiting == 0 && (isClient || sender.Queue is null))
            sender.Queue = isClient ? _clients : new();
        sender.Waiting++;
        Add(sender.Queue!, new(item, sender, ++_arrivals, sender.Queue!.Worked, PassesNothing: false));
    }

    /// <summary>Puts back a message that the actor has stashed. It is the next to leave.</summary>
    public void EnqueueFirst(T item)
    {
        _returned.Push(item);
        Count++;
    }

    /// <summary>Removes the next message. The time since the last call is the cost of the message before it.</summary>
    /// <param name="now">The current time. It may jump in both directions.</param>
    /// <param name="item">The next message.</param>
    public bool TryDequeue(TimeSpan now, out T item)
    {
        ChargeRunning(now);
        item = default!;
        if (Count == 0)
            return false;
        var queue = _returned.Count > 0 ? _local : ChooseQueue();
        var payer = HasBacklog(queue) ? queue : _local;
        item = _returned.Count > 0 ? _returned.Pop() : RemoveFirst(queue);
        _turn = NextTurnOf(payer);
        _running = (queue, payer, now);
        Count--;
        return true;
    }

    private void Add(SenderQueue queue, in Entry entry)
    {
        if (queue.Entries.Count == 0)
            _busy.Add(queue);
        queue.Entries.Enqueue(entry);
        Count++;
    }

    private T RemoveFirst(SenderQueue queue)
    {
        var entry = queue.Entries.Dequeue();
        if (entry.Sender is { } sender)
            (sender.Taken, sender.Waiting) = ((sender.Taken + 1) & int.MaxValue, sender.Waiting - 1);
        if (queue.Entries.Count == 0)
            _busy.Remove(queue);
        if (queue.Entries is { Count: 0, Capacity: > MaxIdleCapacity })
            queue.Entries.TrimExcess();
        return entry.Item;
    }

    private Sender SenderOf(string peer)
    {
        if (_senders.TryGetValue(peer, out var known))
            return known;
        if (_senders.Count >= _forgetIdleAt)
        {
            foreach (var (name, _) in _senders.Where(static pair => pair.Value.Waiting == 0))
                _senders.Remove(name);
            _forgetIdleAt = MinIdleSenders + (2 * _senders.Count);
        }
        return _senders[peer] = new();
    }

    private Sender? WaitingClientOf(long process) => _senders.Values
        .FirstOrDefault(other => other.Process == process && other.Queue == _clients && other.Waiting > 0);

    // A new member often begins as a client. If it stayed in that queue, a flood of clients would hold it up for good.
    private void GiveOwnQueue(Sender sender)
    {
        sender.Queue = new() { Worked = _clients.Worked };
        var entries = _clients.Entries.ToArray();
        _clients.Entries.Clear();
        _busy.Remove(_clients);
        Count -= entries.Length;
        foreach (var entry in entries)
            Add(entry.Sender!.Queue!, entry.Sender == sender ? entry with { WorkedBefore = _clients.Worked } : entry);
    }

    private void ChargeRunning(TimeSpan now)
    {
        if (_running is not var (queue, payer, since))
            return;
        // At least one tick, so that turns go on while a coarse clock stands still.
        var cost = TimeSpan.FromTicks(Math.Clamp((now - since).Ticks, 1, MaxCost.Ticks));
        queue.Worked += cost;
        payer.TurnEnd = _turn + cost;
        _running = null;
    }

    private SenderQueue ChooseQueue()
    {
        if (_busy.Count == 1)
            return _busy[0];
        var (next, lineArrival) = ((SenderQueue?)null, long.MaxValue);
        foreach (var queue in _busy)
        {
            if (queue.First.Arrival < lineArrival && !HasBacklog(queue))
                (next, lineArrival) = (queue, queue.First.Arrival);
        }
        var turn = next is { First.PassesNothing: false } ? NextTurnOf(_local) : TimeSpan.MaxValue;
        foreach (var queue in _busy)
        {
            if (queue.First.Arrival < lineArrival && NextTurnOf(queue) < turn)
                (next, turn) = (queue, NextTurnOf(queue));
        }
        return next!;
    }

    private bool HasBacklog(SenderQueue queue) =>
        queue != _local && queue.Worked - queue.First.WorkedBefore > MaxOwnWait;

    // A queue saves up no time while it is idle.
    private TimeSpan NextTurnOf(SenderQueue payer) => Times.Max(payer.TurnEnd, _turn);

    private readonly record struct Entry(
        T Item, Sender? Sender, long Arrival, TimeSpan WorkedBefore, bool PassesNothing);

    private sealed class Sender
    {
        public SenderQueue? Queue { get; set; }

        public long Process { get; set; }

        public int Taken { get; set; }

        public int Waiting { get; set; }
    }

    private sealed class SenderQueue
    {
        public Queue<Entry> Entries { get; } = [];

        public Entry First => Entries.Peek();

        /// <summary>The time that the actor has spent on the messages of this queue.</summary>
        public TimeSpan Worked { get; set; }

        /// <summary>The virtual time at which the last turn ended that this queue paid for.</summary>
        public TimeSpan TurnEnd { get; set; }
    }
}
