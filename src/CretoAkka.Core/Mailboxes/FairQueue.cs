namespace CretoAkka.Core.Mailboxes;

/// <summary>
/// Decides in which order an actor gets its messages, so that one peer's backlog delays no other message for long. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// Each peer has a <em>lane</em>. All clients share one, and so do all local messages. A lane keeps its order. A peer's
/// lane has a <em>backlog</em> if its next message has waited for longer than <see cref="MaxOwnWait"/> behind that
/// lane's own messages. The lanes without a backlog form one <em>line</em> in the order of arrival.
/// </para>
/// <para>
/// The line may pass a backlog, but no backlog passes the line. While they compete, the line and each backlog get equal
/// shares of the actor's time, by start-time fair queueing. Serving all lanes in turn would be simpler, but would slow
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

    private readonly Lane _local = new();
    private readonly Lane _clients = new();
    private readonly List<Lane> _busy = [];
    private readonly Dictionary<string, Sender> _senders = new(StringComparer.Ordinal);
    private readonly Stack<T> _returned = [];
    private int _forgetIdleAt = MinIdleSenders;
    private long _arrivals;

    // The message that the actor is handling. The line pays for it from the account of the local lane.
    private (Lane Lane, Lane Payer, TimeSpan Since)? _running;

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
        if (sender.Lane == _clients && !isClient)
            GiveOwnLane(sender);
        else if (sender.Waiting == 0 && (isClient || sender.Lane is null))
            sender.Lane = isClient ? _clients : new();
        sender.Waiting++;
        Add(sender.Lane!, new(item, sender, ++_arrivals, sender.Lane!.Worked, PassesNothing: false));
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
        var lane = _returned.Count > 0 ? _local : ChooseLane();
        var payer = HasBacklog(lane) ? lane : _local;
        item = _returned.Count > 0 ? _returned.Pop() : RemoveFirst(lane);
        _turn = NextTurnOf(payer);
        _running = (lane, payer, now);
        Count--;
        return true;
    }

    private void Add(Lane lane, in Entry entry)
    {
        if (lane.Entries.Count == 0)
            _busy.Add(lane);
        lane.Entries.Enqueue(entry);
        Count++;
    }

    private T RemoveFirst(Lane lane)
    {
        var entry = lane.Entries.Dequeue();
        if (entry.Sender is { } sender)
            (sender.Taken, sender.Waiting) = ((sender.Taken + 1) & int.MaxValue, sender.Waiting - 1);
        if (lane.Entries.Count == 0)
            _busy.Remove(lane);
        if (lane.Entries is { Count: 0, Capacity: > MaxIdleCapacity })
            lane.Entries.TrimExcess();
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

    private Sender? WaitingClientOf(long process) =>
        _senders.Values.FirstOrDefault(other => other.Process == process && other.Lane == _clients && other.Waiting > 0);

    // A new member often begins as a client. If it stayed in that lane, a flood of clients would hold it up for good.
    private void GiveOwnLane(Sender sender)
    {
        sender.Lane = new() { Worked = _clients.Worked };
        var entries = _clients.Entries.ToArray();
        _clients.Entries.Clear();
        _busy.Remove(_clients);
        Count -= entries.Length;
        foreach (var entry in entries)
            Add(entry.Sender!.Lane!, entry.Sender == sender ? entry with { WorkedBefore = _clients.Worked } : entry);
    }

    private void ChargeRunning(TimeSpan now)
    {
        if (_running is not var (lane, payer, since))
            return;
        // At least one tick, so that turns go on while a coarse clock stands still.
        var cost = TimeSpan.FromTicks(Math.Clamp((now - since).Ticks, 1, MaxCost.Ticks));
        lane.Worked += cost;
        payer.TurnEnd = _turn + cost;
        _running = null;
    }

    private Lane ChooseLane()
    {
        if (_busy.Count == 1)
            return _busy[0];
        var (next, lineArrival) = ((Lane?)null, long.MaxValue);
        foreach (var lane in _busy)
        {
            if (lane.First.Arrival < lineArrival && !HasBacklog(lane))
                (next, lineArrival) = (lane, lane.First.Arrival);
        }
        var turn = next is { First.PassesNothing: false } ? NextTurnOf(_local) : TimeSpan.MaxValue;
        foreach (var lane in _busy)
        {
            if (lane.First.Arrival < lineArrival && NextTurnOf(lane) < turn)
                (next, turn) = (lane, NextTurnOf(lane));
        }
        return next!;
    }

    private bool HasBacklog(Lane lane) => lane != _local && lane.Worked - lane.First.WorkedBefore > MaxOwnWait;

    // A lane saves up no time while it is idle.
    private TimeSpan NextTurnOf(Lane payer) => Times.Max(payer.TurnEnd, _turn);

    private readonly record struct Entry(
        T Item, Sender? Sender, long Arrival, TimeSpan WorkedBefore, bool PassesNothing);

    private sealed class Sender
    {
        public Lane? Lane { get; set; }

        public long Process { get; set; }

        public int Taken { get; set; }

        public int Waiting { get; set; }
    }

    private sealed class Lane
    {
        public Queue<Entry> Entries { get; } = [];

        public Entry First => Entries.Peek();

        /// <summary>The time that the actor has spent on the messages of this lane.</summary>
        public TimeSpan Worked { get; set; }

        /// <summary>The virtual time at which the last turn ended that this lane paid for.</summary>
        public TimeSpan TurnEnd { get; set; }
    }
}
