using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// Decides which overtaken deliveries of a stream take room in its window. A delivery is overtaken if the target has
/// confirmed a later one. Not thread-safe.
/// </summary>
/// <remarks>
/// A target that has failed on a delivery never confirms it, and it should not slow the rest. But a pool confirms out
/// of order, and its slower workers must still slow the sender. The two differ in whether late confirmations come. So
/// an overtaken delivery takes room for twice as long as the target has recently needed to confirm one. It is no longer
/// in the link, so its bytes count against the largest size of the window, and not against the size that suits the
/// link.
/// </remarks>
internal struct OvertakenLoad
{
    // The stream keeps the messages of overtaken deliveries, and the receiver their numbers. So those beyond these
    // limits always take room.
    private const int MaxFree = 12_288;
    private const int MaxFreeBytes = 16 * 1024 * 1024;

    // How long after it was overtaken a delivery was confirmed, and when.
    private (TimeSpan Delay, TimeSpan At) _lateness;

    public int Segments { readonly get; private set; }

    public long Bytes { readonly get; private set; }

    /// <summary>Records the late confirmation of a delivery that was overtaken at <paramref name="since"/>.</summary>
    public void OnConfirmed(TimeSpan since, TimeSpan now)
    {
        if (2 * (now - since) >= Reach(now))
            _lateness = (now - since, now);
    }

    /// <summary>Computes <see cref="Segments"/> and <see cref="Bytes"/> for the present overtaken deliveries.</summary>
    public void Update<TItem>(List<Overtaken<TItem>> open, SessionPolicy policy, TimeSpan now)
    {
        var (from, allBytes) = (now - Reach(now), 0L);
        var (segments, bytes) = (0, Math.Min(0L, policy.WindowBytes - policy.WindowMaxBytes));
        foreach (var (_, segment, since) in open)
        {
            allBytes += segment.Message.Bytes;
            if (since > from)
                (segments, bytes) = (segments + 1, bytes + segment.Bytes);
        }
        Segments = Math.Max(segments, open.Count - MaxFree);
        Bytes = Math.Max(0, Math.Max(bytes, allBytes - MaxFreeBytes));
    }

    // Returns how long overtaken deliveries take room: twice the recent delay, until that much time has passed.
    private readonly TimeSpan Reach(TimeSpan now) =>
        now - _lateness.At <= 2 * _lateness.Delay ? 2 * _lateness.Delay : TimeSpan.Zero;
}

/// <summary>A segment that the target has not confirmed, and when the sender learned that it was overtaken.</summary>
internal readonly record struct Overtaken<TItem>(long Number, Segment<TItem> Segment, TimeSpan Since);
