using Akka.Actor;

namespace CretoAkka.Peers;

/// <summary>What the channel of a peer publishes to other threads.</summary>
/// <param name="IsShareFull">Whether the queue has no room for messages that were meant for other peers.</param>
/// <param name="OverfilledClasses">
/// One bit for each message class, by its index: whether a full queue's worth of it has been taken along into the
/// target's full mailbox.
/// </param>
/// <param name="ReplyTargets">The local actors that the peer may reply to. Null until a message has a sender.</param>
internal sealed record ChannelStatus(bool IsShareFull, int OverfilledClasses, IReplyTargets? ReplyTargets)
{
    public static readonly ChannelStatus Idle = new(false, 0, null);
}

/// <summary>Which side has quarantined a connection. Its circuit cannot close until a process restarts.</summary>
internal enum RemoteQuarantine { None, ByThisNode, ByPeer }

/// <summary>Finds the local actors that a peer replies to. Thread-safe.</summary>
internal interface IReplyTargets
{
    /// <summary>Whether a sender was ever removed to make room, although it may still have awaited a reply.</summary>
    bool HasOverflowed { get; }

    /// <summary>Returns the recipient of a reply. Null if the recipient has ended or the token is unknown.</summary>
    IActorRef? ResolveRecipient(ulong token);

    /// <summary>Returns whether a token stands for a known sender that is not an <c>Ask</c>.</summary>
    bool IsActor(ulong token);

    /// <summary>Records that a process of the peer watches a sender. Returns false if the token is unknown.</summary>
    bool TryWatch(ulong token, long process);
}
