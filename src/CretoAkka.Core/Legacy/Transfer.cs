using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// Tracks the large bulk message that is being sent in parts to a peer of wire version 2 or 3. Each part is sent after
/// the previous part is acknowledged, so other messages wait for at most one part. Not thread-safe.
/// </summary>
internal sealed class Transfer<TItem>
{
    /// <summary>The message being sent, or null if no transfer is in progress.</summary>
    public Pending<TItem>? Message { get; private set; }

    /// <summary>The part that is in flight, or is sent next.</summary>
    public MessagePart? Part { get; private set; }

    /// <summary>Whether <see cref="Part"/> has yet to be sent.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>
    /// Identifies the last message that was given up, by the sequence number of its first part; 0 if there is none.
    /// Frames carry this value, so that the peer discards that message's parts.
    /// </summary>
    public long Abandoned { get; private set; }

    /// <summary>The size of <see cref="Part"/> in bytes.</summary>
    public int Bytes => Part!.SizeIn(Message!.Bytes);

    /// <summary>Records that the first part of a message is sent.</summary>
    public void Begin(Pending<TItem> message, MessagePart first)
    {
        Message = message;
        Part = first;
        IsWaiting = false;
        Abandoned = 0;
    }

    public void OnPartSent() => IsWaiting = false;

    /// <summary>
    /// Advances to the next part after an acknowledgement. Returns false if the acknowledged message is not the message
    /// being transferred, or has no more parts.
    /// </summary>
    public bool TryContinue(Pending<TItem> acknowledged)
    {
        if (Message != acknowledged || Part!.IsLast)
            return false;
        Part = Part.Next();
        IsWaiting = true;
        return true;
    }

    public void End(bool isComplete)
    {
        Abandoned = isComplete ? 0 : Part!.First;
        Message = null;
        Part = null;
        IsWaiting = false;
    }
}
