using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Inbound;

/// <summary>
/// The node to which an <see cref="InboundLink{TPart, TMessage}"/> delivers, as the target of one frame sees it.
/// </summary>
/// <typeparam name="TPart">A serialized message, or a chunk of one.</typeparam>
/// <typeparam name="TMessage">A message that has been read.</typeparam>
internal interface IInboundTarget<TPart, TMessage> : IChunkChecks<TPart>
{
    /// <summary>Whether the peer's messages of any class have reached their limit in the node's mailboxes.</summary>
    bool IsFull { get; }

    /// <summary>Reads the mailboxes that were full. Returns whether one has taken a message of the peer.</summary>
    bool RecheckRoom();

    /// <summary>Returns which messages of a class the node accepts now.</summary>
    Intake IntakeOf(MessageClass of);

    /// <summary>Reports that a message waits, because the target actor has been missing for a while.</summary>
    void ReportMissing(TimeSpan since, TimeSpan until);

    /// <summary>Reads a message. Returns false if it must wait for memory, which it may do for the timeout.</summary>
    bool TryRead(in TPart whole, MessageClass of, TimeSpan timeout, out TMessage message);

    /// <summary>Gives a message to its recipient.</summary>
    /// <param name="message">The message.</param>
    /// <param name="of">Its class.</param>
    /// <param name="delivery">The number that the target actor must confirm. Null if it confirms nothing.</param>
    Dispatched Dispatch(in TMessage message, MessageClass of, long? delivery);
}

/// <summary>What a <see cref="ChunkJoiner{TPart}"/> asks the node about a message, given its first chunk.</summary>
internal interface IChunkChecks<TPart>
{
    /// <summary>Returns whom a message answers. A reply needs no target actor.</summary>
    ReplyKind ReplyKindOf(in TPart first);

    /// <summary>Returns whether the node accepts a message of this size, and reports the message if not.</summary>
    bool AcceptsSize(in TPart first, int total);

    /// <summary>Reports a message whose chunks do not fit together.</summary>
    void ReportMisfit(in TPart first);

    /// <summary>Reports a message for which the heap has no room. Returns false if it is given up.</summary>
    bool WaitsForMemory(in TPart first, MessageClass of, TimeSpan timeout);
}

/// <summary>The messages that a node accepts. A node that stops goes through these values in order.</summary>
internal enum Intake
{
    All,
    Replies,

    /// <summary>Only the replies that enter no mailbox. A handler may be awaiting such a reply.</summary>
    RepliesToAsks,
}

/// <summary>The result of dispatching a message.</summary>
/// <param name="Status">Delivered, or why the message was refused.</param>
/// <param name="IsToTarget">Whether the message has entered the mailbox of the frame's target actor.</param>
internal readonly record struct Dispatched(DeliveryStatus Status, bool IsToTarget = false)
{
    public static Dispatched ToTarget => new(DeliveryStatus.Delivered, IsToTarget: true);

    /// <summary>The message was for another actor, or for the node itself.</summary>
    public static Dispatched Elsewhere => new(DeliveryStatus.Delivered);
}
