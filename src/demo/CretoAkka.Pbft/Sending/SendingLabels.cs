using System.Globalization;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Sending;

/// <summary>
/// Labels a replica's outgoing messages with their queueing rules, independently of the host. Not thread-safe.
/// </summary>
/// <remarks>
/// The protocol is safe under any message loss, so superseding could only harm liveness. It does not, because a message
/// is superseded only by one that makes it useless to its recipient.
/// <list type="bullet">
/// <item>PRE-PREPARE, PREPARE and COMMIT are superseded by the same kind for the same sequence number in a later view.
/// Replicas in the later view reject the old vote, and the others get the NEW-VIEW first. One kind never supersedes
/// another: a COMMIT cannot stand in for a PREPARE.</item>
/// <item>COMPLAINT, VIEW-CHANGE and NEW-VIEW are superseded by the same signer's message for a higher view, because
/// only each sender's highest view counts.</item>
/// <item>CHECKPOINT is never superseded, because each checkpoint needs its own quorum. The watermark makes it obsolete
/// once a later checkpoint is stable.</item>
/// <item>A stable checkpoint's certificate is superseded by that of a later checkpoint. Answers to a recovering replica
/// are kept separate, because it matches them by nonce.</item>
/// <item>STATUS, RECOVER and FETCH are superseded when sent again, because the newest reflects the replica's current
/// progress.</item>
/// </list>
/// </remarks>
public sealed class SendingLabels
{
    /// <summary>The lane for PRE-PREPARE, PREPARE and COMMIT. The instance is the sequence number.</summary>
    public const string Slots = "slot";

    /// <summary>The lane for COMPLAINT, VIEW-CHANGE and NEW-VIEW. The instance is the view.</summary>
    public const string Views = "view";

    /// <summary>The lane for CHECKPOINT. The instance is the sequence number.</summary>
    public const string Checkpoints = "checkpoint";

    private long _told;

    /// <summary>Labels a message. Call this in the order in which the messages are sent.</summary>
    public SendingLabel Of(ProtocolMessage message) => message switch
    {
        SlotMessage vote => new()
        {
            Key = Key(vote.Kind, vote.Sequence),
            Version = vote.View,
            Lane = Slots,
            Instance = vote.Sequence,
        },
        Complaint complaint => OfView(complaint, complaint.View),
        ViewChange change => OfView(change, change.View),
        NewView opened => OfView(opened, opened.View),
        Checkpoint vote => new()
        {
            Key = Key(vote.Kind, vote.Sequence), Lane = Checkpoints, Instance = vote.Sequence,
        },
        Stable stable => new()
        {
            Urgency = Urgency.Critical, Key = Key(stable.Kind, stable.Nonce), Version = stable.Proof.Sequence,
        },
        Status or Recover => new() { Key = $"{message.Kind}", Version = ++_told },
        Fetch fetch => new() { Key = Key(fetch.Kind, fetch.First), Version = ++_told },
        // Any replica that has the content can answer, because the digest verifies it.
        FetchByDigest fetch => new() { Key = $"{fetch.Kind} {fetch.Digests[0]}", Substitutable = true },
        // The key deduplicates queued answers to a repeated fetch. There is no lane, because the recipient is behind
        // us.
        Committed answer => new() { Key = Key(answer.Kind, answer.Slot.Sequence) },
        FetchedBatch answer => new() { Key = $"{answer.Kind} {answer.Batch.Digest}" },
        StateChunk chunk => new() { Urgency = Urgency.Bulk, Key = $"{chunk.Kind} {Digest.Of(chunk.Content.Span)}" },
        _ => default,
    };

    // A replica also relays messages signed by others, so the signer is part of the key.
    private static SendingLabel OfView(ProtocolMessage message, long view) => new()
    {
        Urgency = Urgency.Critical,
        Key = $"{message.Kind} {message.Sender}",
        Version = view,
        Lane = Views,
        Instance = view,
    };

    private static string Key(MessageKind kind, long sequence) =>
        string.Create(CultureInfo.InvariantCulture, $"{kind} {sequence}");
}

/// <summary>The queueing rules for a message. By default, the message is kept and sent in order.</summary>
public readonly record struct SendingLabel
{
    /// <summary>The priority.</summary>
    public Urgency Urgency { get; init; }

    /// <summary>A newer version supersedes a queued message with the same key. Null disables superseding.</summary>
    public string? Key { get; init; }

    /// <summary>The version within its <see cref="Key"/>; higher is newer.</summary>
    public long Version { get; init; }

    /// <summary>
    /// The lane whose watermark applies: a constant of <see cref="SendingLabels"/>, or null for none.
    /// </summary>
    public string? Lane { get; init; }

    /// <summary>
    /// The position in its <see cref="Lane"/>. The message is obsolete once the watermark reaches this value.
    /// </summary>
    public long Instance { get; init; }

    /// <summary>Whether another replica may be asked instead.</summary>
    public bool Substitutable { get; init; }
}

/// <summary>The priority of a message among those queued for the same peer.</summary>
public enum Urgency
{
    /// <summary>The protocol cannot make progress without this message.</summary>
    Critical = -1,

    /// <summary>Votes, queries and most answers.</summary>
    Normal = 0,

    /// <summary>State transfer data, which may wait until nothing else is queued.</summary>
    Bulk = 1,
}
