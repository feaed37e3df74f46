namespace CretoAkka.Core.Sessions;

/// <summary>
/// The messages that were sent and are neither acknowledged nor given up. Lookup by sequence number is O(1).
/// </summary>
/// <remarks>
/// The messages are in a ring that grows with the range of outstanding numbers.
/// </remarks>
internal sealed class SendWindow<TItem>(int span)
{
    private const int MinCapacity = 16;
    private const int MaxIdleCapacity = 256;

    private readonly NumberRing _present = new(span);
    private Slot[] _slots = [];

    /// <summary>The lowest outstanding number, or the next number if nothing is outstanding.</summary>
    public long Lowest { get; private set; } = 1;

    /// <summary>The highest sequence number that was assigned, or 0 if no message was added yet.</summary>
    public long Last { get; private set; }

    public int Count { get; private set; }

    public int Bytes { get; private set; }

    public bool HasNumber => Last + 1 - Lowest < span;

    public bool Contains(long number) => number >= Lowest && number <= Last && _present.Contains(number);

    public ref Slot this[long number] => ref _slots[number & (_slots.Length - 1)];

    /// <summary>
    /// Returns the first outstanding sequence number in a range, or <paramref name="through"/> + 1 if the range has no
    /// outstanding number.
    /// </summary>
    public long Next(long from, long through) => _present.Next(true, from, through);

    public long Add(TItem item, int bytes, bool counts, long judgedBy)
    {
        var number = ++Last;
        if (number - Lowest >= _slots.Length)
            Grow();
        this[number] = new Slot { Item = item, Bytes = bytes, Counts = counts, JudgedBy = judgedBy };
        _present.Add(number);
        Count++;
        Bytes += bytes;
        return number;
    }

    public TItem Remove(long number)
    {
        ref var slot = ref this[number];
        var item = slot.Item;
        Bytes -= slot.Bytes;
        Count--;
        slot = default;
        _present.Remove(number);
        if (number == Lowest)
            Lowest = Next(number, Last);
        return item;
    }

    /// <summary>Frees the ring buffer if it is large and empty.</summary>
    public void Trim()
    {
        if (Count == 0 && _slots.Length > MaxIdleCapacity)
            _slots = [];
    }

    private void Grow()
    {
        var larger = new Slot[Math.Max(_slots.Length * 2, MinCapacity)];
        for (var number = Next(Lowest, Last - 1); number < Last; number = Next(number + 1, Last - 1))
            larger[number & (larger.Length - 1)] = this[number];
        _slots = larger;
    }

    internal struct Slot
    {
        public TItem Item;
        public int Bytes;
        public int Retries;

        // The first marker sent after the message's last transmission. If that marker arrived and the message did not,
        // the message is lost.
        public long JudgedBy;
        public bool IsLost;

        // Whether losing the message counts toward a marker's loss rate. False for bulk messages.
        public bool Counts;
    }
}

/// <summary>
/// Applies one acknowledgement: classifies the outstanding messages as delivered, undeliverable or lost. An instance
/// lives only for the call that handles the acknowledgement.
/// </summary>
internal struct Settlement<TItem>(
    SessionPolicy policy, SendWindow<TItem> window, PendingMarkers markers, Acknowledgement acknowledgement)
{
    private readonly bool _cutShort = acknowledgement.MayBeCutShort(policy);
    private RangeCursor _missing = new(acknowledgement.Missing);
    private RangeCursor _undeliverable = new(acknowledgement.Undeliverable);
    private RangeCursor _unreadable = new(acknowledgement.Unreadable);
    private List<TItem>? _delivered;
    private List<TItem>? _returned;
    private List<TItem>? _unread;
    private List<LostMessage<TItem>>? _lost;

    /// <summary>Visits each outstanding sequence number that the acknowledgement covers.</summary>
    public void Run()
    {
        var through = Math.Max(acknowledgement.Highest, markers.Through(acknowledgement.Marker));
        for (var n = window.Next(window.Lowest, through); n <= through; n = window.Next(n + 1, through))
        {
            if (n <= acknowledgement.Highest && !_missing.Covers(n))
                Receive(n);
            else if (n <= acknowledgement.Highest || !_cutShort)
                Miss(n);
        }
    }

    public AckResult<TItem> Result(TimeSpan now, IReadOnlyList<ExpiredMarker> expired)
    {
        // A truncated acknowledgement cannot show the loss for each marker separately. All markers are then judged by
        // the loss rate of the range that the acknowledgement does cover.
        bool? shown = _cutShort ? acknowledgement.ShowsLoss(policy) : null;
        var settled = markers.Settle(acknowledgement.Marker, now, policy, shown);
        return new AckResult<TItem>(
            AckVerdict.Accepted, OrNone(_delivered), OrNone(_returned), OrNone(_lost), settled, expired)
        {
            Unreadable = OrNone(_unread),
        };
    }

    // `list ?? []` would allocate a list each time.
    private static IReadOnlyList<T> OrNone<T>(List<T>? list) => list is null ? Array.Empty<T>() : list;

    private void Receive(long number)
    {
        var isReturned = _undeliverable.Covers(number);
        var list = isReturned ? _returned ??= [] : _delivered ??= new(MaxDeliveredFrom(number));
        list.Add(window.Remove(number));
        if (isReturned && _unreadable.Covers(number))
            (_unread ??= []).Add(list[^1]);
    }

    private readonly int MaxDeliveredFrom(long number) =>
        (int)Math.Min(window.Count, acknowledgement.Highest - number + 1);

    // A message may be reported as missing only because the acknowledgement was sent before the message arrived. The
    // message counts as lost only if a marker that was sent after it has been acknowledged.
    private void Miss(long number)
    {
        ref var slot = ref window[number];
        if (slot.IsLost || slot.JudgedBy > acknowledgement.Marker)
            return;
        slot.IsLost = true;
        if (slot.Counts)
            markers.CountMissing(slot.JudgedBy);
        (_lost ??= []).Add(new LostMessage<TItem>(number, slot.Item, slot.Retries));
    }
}
