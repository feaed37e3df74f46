namespace CretoAkka.Core.Queues;

/// <summary>
/// A collection of values ordered by rank. Adding at either end, removing, and reading the first value take O(1).
/// Adding elsewhere takes O(log n). These costs are amortized and expected, because the tree is randomized.
/// </summary>
/// <remarks>
/// A linked list holds the order. A treap (a randomized search tree) over the same links finds the position for an
/// out-of-order insertion. A heap would need less memory, but would cost O(log n) for every removal, whereas this type
/// pays that cost only for the few out-of-order insertions. An appended link is added to the treap only when a link of
/// higher rank is later inserted out of order, so a chain that is used as a plain queue builds no tree.
/// </remarks>
internal sealed class SortedChain<TValue>
{
    private Link? _root;
    private ulong _added;

    // The first link that is not in the tree yet. All links after it are outside the tree too. Null if all links are in
    // the tree.
    private Link? _unindexed;

    public Link? First { get; private set; }

    public Link? Last { get; private set; }

    public int Count { get; private set; }

    /// <summary>
    /// Inserts a link after all links of lower rank. The link must not be in any chain, and its rank must be unique in
    /// this chain.
    /// </summary>
    public void Add(Link link, Rank rank)
    {
        (link.Rank, link.Chain) = (rank, this);
        Count++;
        if (Last is null || Last.Rank < rank)
        {
            LinkBetween(Last, link, null);
            _unindexed ??= link;
            return;
        }
        for (; _unindexed is not null && _unindexed.Rank < rank; _unindexed = _unindexed.Next)
            Index(_unindexed, _unindexed.Previous);
        var parent = _root is null ? null : rank < First!.Rank ? First : ParentFor(rank);
        if (parent is null)
            LinkBetween(null, link, First);
        else if (rank < parent.Rank)
            LinkBetween(parent.Previous, link, parent);
        else
            LinkBetween(parent, link, parent.Next);
        Index(link, parent);
    }

    public void Remove(Link link)
    {
        while (link.Left is not null || link.Right is not null)
            RotateUp(link.Right is null || link.Left?.Priority > link.Right.Priority ? link.Left! : link.Right);
        if (link.Parent is not null || link == _root)
            Replace(link, null);
        else if (link == _unindexed)
            _unindexed = link.Next;
        if (link.Previous is null)
            First = link.Next;
        else
            link.Previous.Next = link.Next;
        if (link.Next is null)
            Last = link.Previous;
        else
            link.Next.Previous = link.Previous;
        (link.Previous, link.Next, link.Parent, link.Chain) = (null, null, null, null);
        Count--;
    }

    private Link ParentFor(Rank rank)
    {
        var at = _root!;
        while ((rank < at.Rank ? at.Left : at.Right) is { } below)
            at = below;
        return at;
    }

    // Adds a link to the tree as a leaf, and rotates it up according to its priority.
    private void Index(Link link, Link? parent)
    {
        link.Parent = parent;
        link.Priority = NextPriority();
        if (parent is null)
            _root = link;
        else if (link.Rank < parent.Rank)
            parent.Left = link;
        else
            parent.Right = link;
        while (link.Parent?.Priority < link.Priority)
            RotateUp(link);
    }

    private void LinkBetween(Link? before, Link link, Link? after)
    {
        (link.Previous, link.Next) = (before, after);
        if (before is null)
            First = link;
        else
            before.Next = link;
        if (after is null)
            Last = link;
        else
            after.Previous = link;
    }

    // Rotates a link with its parent.
    private void RotateUp(Link link)
    {
        var parent = link.Parent!;
        var isLeft = parent.Left == link;
        var between = isLeft ? link.Right : link.Left;
        Replace(parent, link);
        if (isLeft)
            (parent.Left, link.Right) = (between, parent);
        else
            (parent.Right, link.Left) = (between, parent);
        if (between is not null)
            between.Parent = parent;
        parent.Parent = link;
    }

    private void Replace(Link link, Link? by)
    {
        var parent = link.Parent;
        if (by is not null)
            by.Parent = parent;
        if (parent is null)
            _root = by;
        else if (parent.Left == link)
            parent.Left = by;
        else
            parent.Right = by;
    }

    // Priorities are deterministic: each is a hash (SplitMix64) of the number of links indexed so far.
    private ulong NextPriority()
    {
        var mix = unchecked(++_added * 0x9E3779B97F4A7C15);
        mix = unchecked((mix ^ (mix >> 30)) * 0xBF58476D1CE4E5B9);
        mix = unchecked((mix ^ (mix >> 27)) * 0x94D049BB133111EB);
        return mix ^ (mix >> 31);
    }

    internal sealed class Link(TValue value)
    {
        /// <summary>The linked value. It can be replaced without moving the link.</summary>
        public TValue Value { get; set; } = value;

        public Rank Rank { get; set; }

        /// <summary>The chain that contains the link, or null if the link is in no chain.</summary>
        public SortedChain<TValue>? Chain { get; set; }

        public Link? Previous { get; set; }

        public Link? Next { get; set; }

        public Link? Parent { get; set; }

        public Link? Left { get; set; }

        public Link? Right { get; set; }

        public ulong Priority { get; set; }
    }
}

/// <summary>A position in a <see cref="SortedChain{TValue}"/>.</summary>
internal readonly record struct Rank(long Major, long Minor)
{
    public static bool operator <(Rank left, Rank right) =>
        left.Major < right.Major || (left.Major == right.Major && left.Minor < right.Minor);

    public static bool operator >(Rank left, Rank right) => right < left;
}
