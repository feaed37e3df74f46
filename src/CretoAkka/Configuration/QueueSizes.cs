using CretoAkka.Core.Queues;

namespace CretoAkka.Configuration;

/// <summary>The limits of the queues that follow from the settings and from the memory of the process.</summary>
internal readonly struct QueueSizes(FallbackSettings settings)
{
    /// <summary>The bytes that the queue's own objects take for each message, roughly.</summary>
    public const int MessageOverhead = 128;

    /// <summary>The usual size of the automatic limits.</summary>
    public const long DefaultBytes = 64 * 1024 * 1024;

    private static readonly TimeSpan GraceWithDrainRate = TimeSpan.FromSeconds(5);

    /// <summary>The default of <c>max-total-bytes</c>.</summary>
    public long AutomaticTotal => settings.MemoryBytes / 4;

    /// <summary>The memory that the queues may take, with the largest overhead for each message.</summary>
    public long HeapBytes => Math.Max(settings.MaxTotalBytes, AutomaticTotal);

    /// <summary>
    /// The bytes that closed or briefly paused peers may queue, whatever their messages take. It also limits the large
    /// messages that are still arriving.
    /// </summary>
    public long AssuredBytes => settings.GivenTotalBytes ?? AutomaticBytes;

    /// <summary>The byte limit of each class for a peer that is cut off, and for <c>SendAsync</c>.</summary>
    public long QueueBytes => Math.Min(settings.GivenQueueBytes ?? AutomaticBytes, settings.MaxTotalBytes);

    /// <summary>The byte limit of each class for a peer that is not cut off.</summary>
    public long ClosedBytes => BoundsClosedPeers ? QueueBytes : settings.MaxTotalBytes;

    /// <summary>The size of the messages for all peers at which <c>SendAsync</c> waits.</summary>
    public long SendAsyncBytes => settings.GivenTotalBytes ?? Math.Max(AutomaticBytes, QueueBytes);

    /// <summary>
    /// The grace period. The default is short with a drain rate, because calls would time out behind a long backlog.
    /// </summary>
    public TimeSpan Grace =>
        settings is { GivenGrace: null, DrainRate: > 0 } ? GraceWithDrainRate : settings.GracePeriod;

    /// <summary>The limits of one peer's queue.</summary>
    public QueuePolicy Policy => new(settings.MaxQueueSize, QueueBytes, settings.MaxQueueTime, settings.MaxRetries)
    {
        MessageOverhead = MessageOverhead,
        MaxMessageBytes = ClosedBytes,
    };

    private long AutomaticBytes => Math.Min(DefaultBytes, AutomaticTotal);

    private bool BoundsClosedPeers => settings.GivenQueueBytes is not null;

    /// <summary>Returns which limits of the <see cref="Policy"/> apply to a peer.</summary>
    /// <param name="isPauseOver">Whether the peer is cut off, and for too long to have only paused.</param>
    /// <param name="isGraceOver">Whether its grace period has ended.</param>
    public QueueBounds BoundsOf(bool isPauseOver, bool isGraceOver) =>
        isPauseOver && isGraceOver ? QueueBounds.BytesAndCount
        : isPauseOver || BoundsClosedPeers ? QueueBounds.Bytes
        : QueueBounds.None;
}
