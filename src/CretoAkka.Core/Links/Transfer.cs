using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// The large bulk message that is being sent in parts to a peer of wire version 2 or 3. Each part leaves after the one
/// before is acknowledged, so other messages wait for one part at most. Not thread-safe.
/// </summary>
internal sealed class Transfer<TItem>
{
    /// <summary>The message; null if there is none.</summary>
    public Pending<TItem>? Message { get; private set; }

    /// <summary>The part that is in flight, or is sent next.</summary>
    public MessagePart? Part { get; private set; }

    /// <summary>Whether the part is not sent yet.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The first number of the last message that was given up. The peer then removes its parts.</summary>
    public long Abandoned { get; private set; }

    /// <summary>The size of the part.</summary>
    public int Bytes => Part!.SizeIn(Message!.Bytes);

    /// <summary>Records that the first part of a message is sent.</summary>
    public void Begin(Pending<TItem> message, MessagePart first) =>
        (Message, Part, IsWaiting, Abandoned) = (message, first, false, 0);

    public void OnPartSent() => IsWaiting = false;

    /// <summary>Moves to the next part, if the acknowledged message has one.</summary>
    public bool TryContinue(Pending<TItem> acknowledged)
    {
        if (Message != acknowledged || Part!.IsLast)
            return false;
        (Part, IsWaiting) = (Part.Next(), true);
        return true;
    }

    public void End(bool isComplete) =>
        (Message, Part, IsWaiting, Abandoned) = (null, null, false, isComplete ? 0 : Part!.First);
}
