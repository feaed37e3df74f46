using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Payloads;

/// <summary>The local sender of a message to a peer, and the actor on the peer's node that receives it.</summary>
/// <param name="Origin">The actor or <c>Ask</c> that gets the replies. Null if the message has no sender.</param>
/// <param name="To">
/// The token that identifies the receiving actor on the peer's node. 0 means the peer's target actor.
/// </param>
internal sealed record Route(IActorRef? Origin, ulong To = 0)
{
    /// <summary>
    /// The beginning of the name of a reference that stands in for an Ask of a peer. No actor can have such a name.
    /// </summary>
    public const string AskPrefix = "$ask-";

    /// <summary>
    /// The route of a message whose replies go to no actor. A null route is different: the circuit's actor would then
    /// route replies to the sender of the <c>Send</c> command.
    /// </summary>
    public static readonly Route None = new(Origin: null);

    /// <summary>
    /// Whether the message is the reply to an Ask on the peer's node. <see cref="To"/> then identifies that Ask.
    /// </summary>
    public bool AnswersAsk { get; init; }

    /// <summary>
    /// Whether a refusal of the message fails its <see cref="Origin"/>. This holds only for an Ask that the application
    /// called on the peer's reference. Any other Ask may still get its answer from another actor.
    /// </summary>
    public bool IsDirectAsk { get; init; }

    /// <summary>
    /// Whether the message is a request of <c>AskQuorum</c>. An open circuit queues it, and late replies are normal.
    /// </summary>
    public bool IsOfQuorum => QuorumDeadline is not null;

    /// <summary>A process that starts after this time does not get that request. Null for other messages.</summary>
    public TimeSpan? QuorumDeadline { get; init; }

    /// <summary>The process of the <c>Sender</c> to which the message was told. 0 if it is for any process.</summary>
    public long Process { get; init; }

    /// <summary>The path of the recipient on the peer's node, if the application has named one.</summary>
    public string? ToPath { get; init; }

    /// <summary>Returns whether a sender on any node is the temporary actor of an Ask, or stands in for one.</summary>
    public static bool IsAsk(IActorRef? sender) => sender is OneReplyRef
        || sender?.Path is { Depth: 2, Parent.Name: "temp" }
        || sender?.Path?.Name.StartsWith(AskPrefix, StringComparison.Ordinal) == true;

    /// <summary>
    /// Returns the route of a message, or null if the message has no sender and is for the target actor.
    /// </summary>
    public static Route? Of(IActorRef? sender, ulong to = 0, bool answersAsk = false)
    {
        var origin = OriginOf(sender);
        return origin is null && to == 0 ? null : new(origin, to) { AnswersAsk = answersAsk };
    }

    /// <summary>Returns the sender of a message, or null if there is none.</summary>
    /// <remarks>
    /// An actor whose system has ended is no sender. A finished TestKit test leaves its actor on the thread, where Akka
    /// makes it the implicit sender of the next test's messages.
    /// </remarks>
    public static IActorRef? OriginOf(IActorRef? sender) =>
        sender.IsNobody() || LiveActor.HasSystemEnded(sender) ? null : sender;

    /// <summary>Returns a route whose sender is the current actor, or null if called outside an actor.</summary>
    public static Route? OfCaller() => Of(ActorCell.GetCurrentSelfOrNoSender());

    /// <summary>Returns the route of a command that sends a message.</summary>
    /// <param name="sender">The sender of the command.</param>
    /// <param name="wantsReceipt">
    /// Whether the sender wants a receipt for the message. If the sender is an Ask, the receipt completes the Ask,
    /// which then cannot get the peer's reply too.
    /// </param>
    public static Route OfCommand(IActorRef sender, bool wantsReceipt) =>
        Of(sender) is { } route && !(wantsReceipt && IsAsk(sender)) ? route : None;
}
