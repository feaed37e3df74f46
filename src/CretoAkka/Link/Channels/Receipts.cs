using Akka.Actor;
using CretoAkka.Payloads;

namespace CretoAkka.Channels;

/// <summary>Determines whether a sender can receive more than one reply.</summary>
internal static class Receipts
{
    /// <summary>
    /// Returns whether a sender can receive several replies. An <c>Ask</c> accepts only one reply, and a second reply
    /// would become a dead letter.
    /// </summary>
    public static bool AcceptsSeveralReplies(this IActorRef sender) => !sender.IsNobody() && !Route.IsAsk(sender);
}
