using Akka.Actor;

namespace CretoAkka.Channels;

/// <summary>Tells which senders can get more than one reply.</summary>
internal static class Receipts
{
    /// <summary>
    /// Whether a sender can get several replies. The sender of an <c>Ask</c> is a temporary reference under
    /// <c>/temp</c> that accepts one; a second would be a dead letter.
    /// </summary>
    public static bool AcceptsSeveralReplies(this IActorRef sender) =>
        !sender.IsNobody() && sender.Path.Parent.Name != "temp";
}
