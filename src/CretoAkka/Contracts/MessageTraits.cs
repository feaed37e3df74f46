using CretoAkka.Core.Queues;

namespace CretoAkka;

/// <summary>
/// How the library may treat a message while its peer is slow or unreachable: its class, its lifetime, and what
/// replaces it. Immutable.
/// </summary>
/// <remarks>
/// Give traits to <see cref="PeerCircuits.Send"/>, or declare them once for a type with
/// <see cref="PeerCircuits.DeclareTraits{T}"/>.
/// </remarks>
public sealed record MessageTraits
{
    /// <summary>The traits of a message that has none: normal class, no replacement, no expiry of its own.</summary>
    public static readonly MessageTraits Default = new();

    /// <summary>The priority of the message. The default is <see cref="MessageClass.Normal"/>.</summary>
    public MessageClass Class { get; init; } = MessageClass.Normal;

    /// <summary>
    /// Identifies a series of versions of one message, for example one vote. A newer version replaces an older one that
    /// still waits for the same peer in the same class. Null: nothing replaces the message.
    /// </summary>
    public string? SupersedeKey { get; init; }

    /// <summary>
    /// The version of <see cref="SupersedeKey"/>; a higher number is newer. Often the protocol's view.
    /// </summary>
    public long Version { get; init; }

    /// <summary>
    /// The lane whose watermark can end the message; null: none can. See <see cref="PeerCircuits.AdvanceWatermark"/>.
    /// </summary>
    public string? Lane { get; init; }

    /// <summary>The position of the message in its <see cref="Lane"/>. Often the protocol's sequence number.</summary>
    public long Instance { get; init; }

    /// <summary>
    /// How long the message is useful. It must be longer than zero, or the message is refused. Null: as long as the
    /// queue keeps messages (<c>fallback.max-queue-time</c>), which is also the longest time that applies.
    /// </summary>
    public TimeSpan? Expiry { get; init; }

    /// <summary>Whether another peer may answer the message instead. Never set this for a vote.</summary>
    public bool Substitutable { get; init; }

    /// <summary>
    /// The size of the message in bytes, if it waits for an actor of this node. Such a message is never serialized, so
    /// the limits of the queue in bytes use this value. The default is 0: then only the number of messages is limited.
    /// For all other peers the size of the serialized message counts.
    /// </summary>
    public int Size
    {
        get;
        init => field = value >= 0
            ? value
            : throw new ArgumentOutOfRangeException(nameof(value), value, "A size must not be negative.");
    }

    /// <summary>Whether the sender has waited for room, so that the message is never dropped to make room.</summary>
    internal bool IsReserved { get; init; }

    /// <summary>Returns the queue label for a message with these traits that is sent now.</summary>
    internal MessageLabel ToLabel(TimeSpan now) => new()
    {
        Class = Class,
        Key = SupersedeKey,
        Version = Version,
        Lane = Lane,
        Instance = Instance,
        IsReserved = IsReserved,
        // An expiry beyond the largest time counts as no expiry.
        ExpiresAt = Expiry is { } span && span < TimeSpan.MaxValue - now ? now + span : null,
    };

    /// <summary>
    /// Returns the traits of a reply to an actor of a peer. No other peer can take it, and it must not replace a reply
    /// to another actor.
    /// </summary>
    internal MessageTraits ForReplyTo(ulong token) => this is { Substitutable: false, SupersedeKey: null }
        ? this
        : this with
        {
            Substitutable = false,
            SupersedeKey = SupersedeKey is { } key ? FormattableString.Invariant($"{token:x16}\n{key}") : null,
        };

    /// <summary>Returns how long such a message waits at most.</summary>
    /// <param name="maxQueueTime">The limit of the queue.</param>
    internal TimeSpan MaxWait(TimeSpan maxQueueTime) => Expiry < maxQueueTime ? Expiry.Value : maxQueueTime;
}
