using CretoAkka.Core.Queues;

namespace CretoAkka;

/// <summary>
/// How the library may treat a message while its peer is slow or unreachable: its priority class, its lifetime, and
/// which messages supersede it. Immutable.
/// </summary>
/// <remarks>
/// Give traits to <see cref="PeerCircuits.Send"/>, or declare them once for a type with
/// <see cref="PeerCircuits.DeclareTraits{T}"/>.
/// </remarks>
public sealed record MessageTraits
{
    /// <summary>
    /// The default traits: the class is normal, no message supersedes it, and only the queue's time limit applies.
    /// </summary>
    public static readonly MessageTraits Default = new();

    /// <summary>The priority of the message. The default is <see cref="MessageClass.Normal"/>.</summary>
    public MessageClass Class { get; init; } = MessageClass.Normal;

    /// <summary>
    /// Identifies a series of versions of one message, for example one vote. A newer version replaces an older version
    /// that still waits for the same peer in the same class. If null, no message replaces this message.
    /// </summary>
    public string? SupersedeKey { get; init; }

    /// <summary>
    /// The version of the message within its <see cref="SupersedeKey"/>. A higher number is newer, and so is the later
    /// of two messages with the same number. Often the protocol's view number.
    /// </summary>
    public long Version { get; init; }

    /// <summary>
    /// The lane whose watermark can make the message obsolete: see <see cref="PeerCircuits.AdvanceWatermark"/>. If
    /// null, no watermark affects the message.
    /// </summary>
    public string? Lane { get; init; }

    /// <summary>The position of the message in its <see cref="Lane"/>. Often the protocol's sequence number.</summary>
    public long Instance { get; init; }

    /// <summary>
    /// How long the message may wait before it is dropped. Must be longer than zero, or the message is refused. The
    /// limit <c>fallback.max-queue-time</c> applies too. A message that expires after it was sent may still arrive.
    /// </summary>
    public TimeSpan? Expiry { get; init; }

    /// <summary>Whether another peer may answer the message instead. Never set this for a vote.</summary>
    public bool Substitutable { get; init; }

    /// <summary>
    /// The size of the message in bytes, for a peer that is an actor of this node. Messages to such a peer are never
    /// serialized, so the queue's byte limits use this value. With the default of 0, only the number of messages is
    /// limited. For all other peers, the size of the serialized message counts.
    /// </summary>
    public int Size
    {
        get;
        init => field = value >= 0
            ? value
            : throw new ArgumentOutOfRangeException(nameof(value), value, "A size must not be negative.");
    }

    /// <summary>
    /// Whether the sender has waited for room in the queue. Such a message is never dropped to make room for another.
    /// </summary>
    internal bool IsReserved { get; init; }

    /// <summary>Whether the message was meant for another peer than the one whose queue gets it.</summary>
    internal bool IsRedirected { get; init; }

    /// <inheritdoc cref="MessageLabel.IsRelayed"/>
    internal bool IsRelayed { get; init; }

    /// <inheritdoc cref="MessageLabel.ExpiresByAge"/>
    internal bool ExpiresByAge { get; init; }

    /// <summary>Returns the queue label for a message with these traits that is sent now.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="recipient">Limits the supersede key to one recipient, if the queue has several.</param>
    internal MessageLabel ToLabel(TimeSpan now, string? recipient = null) => new()
    {
        Class = Class,
        Key = recipient is null || SupersedeKey is null ? SupersedeKey : $"{recipient}\n{SupersedeKey}",
        Version = Version,
        Lane = Lane,
        Instance = Instance,
        IsReserved = IsReserved,
        IsRelayed = IsRelayed,
        ExpiresByAge = ExpiresByAge,
        // An expiry that would overflow TimeSpan counts as no expiry.
        ExpiresAt = Expiry is { } span && span < TimeSpan.MaxValue - now ? now + span : null,
    };

    /// <summary>
    /// Returns these traits, adapted for a reply to one actor of a peer. A reply cannot go to another peer, and must
    /// not supersede a reply to a different actor.
    /// </summary>
    internal MessageTraits ForReplyTo(ulong token) => this is { Substitutable: false, SupersedeKey: null }
        ? this
        : this with
        {
            Substitutable = false,
            SupersedeKey = SupersedeKey is { } key ? FormattableString.Invariant($"{token:x16}\n{key}") : null,
        };

    /// <summary>Returns these traits for the next queue, with the remaining time as their expiry.</summary>
    internal MessageTraits AfterWaiting(TimeSpan waited, TimeSpan maxQueueTime) => this with
    {
        Expiry = MaxWait(maxQueueTime) - waited,
        ExpiresByAge = ExpiresByAge || Expiry != MaxWait(maxQueueTime),
    };

    /// <summary>Returns the maximum time that a message with these traits stays queued.</summary>
    /// <param name="maxQueueTime">The longest time that the queue keeps any message.</param>
    internal TimeSpan MaxWait(TimeSpan maxQueueTime) => Expiry < maxQueueTime ? Expiry.Value : maxQueueTime;
}
