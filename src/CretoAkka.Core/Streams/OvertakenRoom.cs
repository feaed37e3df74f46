namespace CretoAkka.Core.Streams;

/// <summary>
/// Decides which overtaken deliveries of a stream take room in its window. A delivery is overtaken if the target has
/// confirmed a later one. Not thread-safe.
/// </summary>
/// <remarks>
/// A target that has failed on a delivery never confirms it, and it should not slow the rest. But a pool confirms out
/// of order, and its slower workers must still slow the sender. The two differ in whether late confirmations come. So
/// overtaken deliveries take room up to twice as far back as the target has recently confirmed one.
/// </remarks>
internal struct OvertakenRoom
{
    // The stream keeps the messages of overtaken deliveries, and the receiver their numbers. So those beyond these
    // limits always take room.
    private const int MaxFree = 12_288;
    private const int MaxFreeBytes = 16 * 1024 * 1024;

    // How many sequence numbers behind the window a late confirmation came, and where the window began then.
    private (long Distance, long First) _lateness;

    public int Segments { readonly get; private set; }

    public long Bytes { readonly get; private set; }

    /// <summary>Records a late confirmation, while the window begins at <paramref name="first"/>.</summary>
    public void OnConfirmed(long number, long first)
    {
        if (2 * (first - number) >= Reach(first))
            _lateness = (first - number, first);
    }

    /// <summary>Computes <see cref="Segments"/> and <see cref="Bytes"/> for the present overtaken deliveries.</summary>
    public void Update<TItem>(List<(long Number, Segment<TItem> Segment)> open, long first)
    {
        var (from, allBytes) = (first - Reach(first), 0L);
        (Segments, Bytes) = (0, 0);
        foreach (var (number, segment) in open)
        {
            allBytes += segment.Message.Bytes;
            if (number >= from)
                (Segments, Bytes) = (Segments + 1, Bytes + segment.Bytes);
        }
        (Segments, Bytes) = (Math.Max(Segments, open.Count - MaxFree), Math.Max(Bytes, allBytes - MaxFreeBytes));
    }

    // A late confirmation is forgotten when the window has moved on by its reach.
    private readonly long Reach(long first) =>
        first - _lateness.First <= 2 * _lateness.Distance ? 2 * _lateness.Distance : 0;
}
