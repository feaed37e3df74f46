using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>Who has sent a message to a peer, and which actor of the peer gets it.</summary>
/// <param name="Origin">The actor or <c>Ask</c> that gets the replies; null: there is none.</param>
/// <param name="To">The token of the peer's actor that gets the message; 0: its target actor.</param>
internal sealed record Route(IActorRef? Origin, ulong To = 0)
{
    /// <summary>The route of a message that has no sender, whoever tells it to a circuit.</summary>
    public static readonly Route None = new(Origin: null);

    /// <summary>Whether <see cref="To"/> is an <c>Ask</c>.</summary>
    public bool AnswersAsk { get; init; }

    /// <summary>The sender if it is an <c>Ask</c>, of this node or of another; otherwise null.</summary>
    public IActorRef? Ask => Origin is { Path.Parent.Name: "temp" } ? Origin : null;

    /// <summary>Returns the route of a message; null if it has no sender and is for the target actor.</summary>
    public static Route? Of(IActorRef? sender, ulong to = 0, bool answersAsk = false) =>
        sender.IsNobody() && to == 0 ? null : new(sender.IsNobody() ? null : sender, to) { AnswersAsk = answersAsk };

    /// <summary>Returns the route of a message that the running actor sends; null outside an actor.</summary>
    public static Route? OfCaller() => Of(ActorCell.GetCurrentSelfOrNoSender());

    /// <summary>Returns the route of a command that sends a message.</summary>
    /// <param name="sender">The sender of the command.</param>
    /// <param name="wantsReceipt">Whether it wants a receipt. That ends an <c>Ask</c> before a peer can answer.</param>
    public static Route OfCommand(IActorRef sender, bool wantsReceipt) =>
        Of(sender) is { } route && !(wantsReceipt && route.Ask is not null) ? route : None;
}
