using CretoAkka.Core;

namespace CretoAkka.Configuration;

/// <summary>
/// Settings for messages to a peer that cannot receive them now. Section <c>creto.circuit-breaker.fallback</c>.
/// </summary>
public sealed record FallbackSettings
{
    // As long as Akka.Remote keeps the messages for a silent peer by default.
    private static readonly TimeSpan DefaultGrace = TimeSpan.FromMinutes(2);
    private static readonly long ProcessMemory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>
    /// The maximum number of queued messages of one class for a peer that has been cut off for
    /// <see cref="GracePeriod"/>. Key <c>max-queue-size</c>.
    /// </summary>
    [Setting("max-queue-size", MaxInCode = SettingAttribute.Unlimited)]
    public required int MaxQueueSize { get; init; }

    /// <summary>
    /// How long the queue of a peer with a session may exceed <see cref="MaxQueueSize"/> after failures have opened its
    /// circuit. The default is 2 minutes, or 5 s with a drain rate. Key <c>grace-period</c>.
    /// </summary>
    public TimeSpan GracePeriod { get => GivenGrace ?? DefaultGrace; init => GivenGrace = value; }

    /// <summary>
    /// The maximum size in bytes of the queued messages of one class for one peer. The default of 64 MiB applies only
    /// to a peer that is cut off; a value that you set applies to every peer. Key <c>max-queue-bytes</c>.
    /// </summary>
    public required long MaxQueueBytes
    {
        get => GivenQueueBytes ?? QueueSizes.DefaultBytes;
        init => GivenQueueBytes = value;
    }

    /// <summary>
    /// The maximum size in bytes of queued messages for all peers together. By default, it is a quarter of the memory
    /// that the process may use. Key <c>max-total-bytes</c>.
    /// </summary>
    public required long MaxTotalBytes
    {
        get => GivenTotalBytes ?? Sizes.AutomaticTotal;
        init => GivenTotalBytes = value;
    }

    /// <summary>The maximum time that a message stays queued. Key <c>max-queue-time</c>.</summary>
    /// <remarks>It counts from the last acknowledgement of the message's class.</remarks>
    [Setting("max-queue-time", MaxInCode = SettingAttribute.Unlimited)]
    public required TimeSpan MaxQueueTime { get; init; }

    /// <summary>The maximum number of times that a lost message is sent again. Key <c>max-retries</c>.</summary>
    [Setting("max-retries", 0, 1_000, MaxInCode = SettingAttribute.Unlimited)]
    public required int MaxRetries { get; init; }

    /// <summary>
    /// How many queued messages are sent per second after the peer has recovered. 0 means as fast as the peer
    /// acknowledges them, or 500 per second for a peer without a session. Key <c>drain-rate</c>.
    /// </summary>
    [Setting("drain-rate", min: 0, MaxInCode = SettingAttribute.Unlimited)]
    public required int DrainRate { get; init; }

    /// <summary>
    /// Whether messages of all classes wait while a circuit is open. By default they leave at a limited rate. Key
    /// <c>hold-while-open</c>.
    /// </summary>
    [Setting("hold-while-open")]
    public bool HoldWhileOpen { get; init; }

    /// <summary>The value of <see cref="GracePeriod"/> that the user has set. Null for <c>auto</c>.</summary>
    [Setting("grace-period", min: 0, MaxInCode = SettingAttribute.Year)]
    internal TimeSpan? GivenGrace { get; init; }

    /// <summary>The value of <see cref="MaxQueueBytes"/> that the user has set. Null for <c>auto</c>.</summary>
    [Setting("max-queue-bytes", 1 << 10, 64L << 30, IsSize = true, MaxInCode = SettingAttribute.Unlimited)]
    internal long? GivenQueueBytes { get; init; }

    /// <summary>The value of <see cref="MaxTotalBytes"/> that the user has set. Null for <c>auto</c>.</summary>
    [Setting("max-total-bytes", 1 << 10, 64L << 30, IsSize = true, MaxInCode = SettingAttribute.Unlimited)]
    internal long? GivenTotalBytes { get; init; }

    /// <summary>The memory that the process may use.</summary>
    internal long MemoryBytes { get; init; } = ProcessMemory;

    /// <summary>The limits that follow from these settings.</summary>
    internal QueueSizes Sizes => new(this);
}
