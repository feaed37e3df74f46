namespace CretoAkka.Core.Queues;

/// <summary>
/// The lanes of a queue. A lane is a named group of messages that share a watermark: the instance number up to which
/// the messages are obsolete. Lanes are added on first use, up to a limit.
/// </summary>
internal sealed class LaneTable<TItem>(int maxLanes)
{
    private readonly Dictionary<string, Lane<TItem>> _lanes = new(StringComparer.Ordinal);

    /// <summary>How often a new lane was refused because the table was full.</summary>
    public long Refused { get; private set; }

    /// <summary>
    /// Returns the named lane, and adds it if it is new. Returns null if the name is null, or if the lane is new and
    /// the table is full.
    /// </summary>
    public Lane<TItem>? Find(string? name)
    {
        if (name is null)
            return null;
        if (_lanes.TryGetValue(name, out var lane))
            return lane;
        if (_lanes.Count == maxLanes)
        {
            Refused++;
            return null;
        }
        _lanes.Add(name, lane = new Lane<TItem>());
        return lane;
    }

    /// <summary>
    /// Returns the waiting message of a class that has the lowest instance across all lanes. Returns null if no lane
    /// has a waiting message of that class.
    /// </summary>
    public Pending<TItem>? Lowest(MessageClass of)
    {
        Pending<TItem>? lowest = null;
        foreach (var lane in _lanes.Values)
        {
            if (lane.Lowest(of) is { } first && (lowest is null || RankOf(first) < RankOf(lowest)))
                lowest = first;
        }
        return lowest;
    }

    private static Rank RankOf(Pending<TItem> message) => message.InLane!.Rank;
}

/// <summary>
/// The waiting messages of one lane, ordered by instance within each class, and the lane's watermark.
/// </summary>
internal sealed class Lane<TItem>
{
    private static readonly int Classes = Enum.GetValues<MessageClass>().Length;

    private readonly SortedChain<Pending<TItem>>[] _waiting =
        [.. Enumerable.Range(0, Classes).Select(_ => new SortedChain<Pending<TItem>>())];

    private (long Instance, long Accepted) _watermark;

    public bool IsSuperseded(Pending<TItem> message) =>
        message.Sequence <= _watermark.Accepted && message.Label.Instance <= _watermark.Instance;

    /// <summary>Sets the watermark, which applies to the messages that the queue has accepted so far.</summary>
    public void Advance(long instance, long accepted) => _watermark = (instance, accepted);

    public Pending<TItem>? Lowest(MessageClass of) => _waiting[of.Index].First?.Value;

    public void Add(Pending<TItem> message)
    {
        var rank = new Rank(message.Label.Instance, message.Position);
        _waiting[message.Class.Index].Add(message.InLane ??= new(message), rank);
    }

    public void Remove(Pending<TItem> message) => _waiting[message.Class.Index].Remove(message.InLane!);
}
