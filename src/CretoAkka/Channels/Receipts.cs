using Akka.Actor;

namespace CretoAkka.Channels;

/// <summary>Determines whether a sender can receive more than one reply.</summary>
internal static class Receipts
{
    /// <summary>
    /// Returns whether a sender can receive several replies. The sender of an <c>Ask</c> is a temporary reference under
    /// <c>/temp</c> that accepts only one reply. A second reply would become a dead letter.
    /// </summary>
    public static bool AcceptsSeveralReplies(this IActorRef sender) =>
        !sender.IsNobody() && sender.Path.Parent.Name != "temp";
}
