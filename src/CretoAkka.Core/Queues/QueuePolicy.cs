namespace CretoAkka.Core.Queues;

/// <summary>The limits for each class of messages in an <see cref="OutboundQueue{TItem}"/>.</summary>
/// <param name="MaxCount">The number of messages that may wait. At least 1.</param>
/// <param name="MaxBytes">
/// The number of bytes that may wait. At least 1. A single message that is larger is refused.
/// </param>
/// <param name="MaxAge">How long a message may wait after it was accepted. Longer than zero.</param>
/// <param name="MaxRetries">How often a lost message may be requeued. At least 0.</param>
internal sealed record QueuePolicy(int MaxCount, long MaxBytes, TimeSpan MaxAge, int MaxRetries)
{
    /// <summary>The default limits.</summary>
    public static readonly QueuePolicy Default = new(1000, 1024 * 1024, TimeSpan.FromSeconds(300), 3);

    /// <summary>
    /// The maximum number of lanes (named groups of messages that share a watermark) in a queue. At least 0. Lanes are
    /// added on first use and never removed.
    /// </summary>
    public int MaxLanes { get; init; } = 1000;

    /// <summary>
    /// A message class becomes busy, which tells senders to slow down, when its waiting messages exceed this fraction
    /// of its count limit or byte limit.
    /// </summary>
    public const double BusyAbove = 0.75;

    /// <summary>
    /// A message class stops being busy when its waiting messages fall to this fraction of both its count limit and its
    /// byte limit.
    /// </summary>
    public const double CalmBelow = 0.5;

    /// <summary>
    /// The memory that the queue itself needs for each waiting message. It counts toward <see cref="BusyAbove"/>, but
    /// not toward the limit at which messages are dropped.
    /// </summary>
    public int MessageOverhead { get; init; }

    /// <summary>The size above which a message is refused. Null means <see cref="MaxBytes"/>.</summary>
    public long? MaxMessageBytes { get; init; }
}

/// <summary>Which limits of a <see cref="QueuePolicy"/> drop messages. The maximum age always applies.</summary>
internal enum QueueBounds
{
    None,
    Bytes,
    BytesAndCount,
}

/// <summary>The limits beyond which a queue drops the messages that it has accepted since a certain time.</summary>
internal readonly record struct RecentBounds(TimeSpan Since, QueueBounds Bounds);
