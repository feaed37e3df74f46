using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.References;

/// <summary>Fails an <c>Ask</c> whose request or reply will not arrive, so that it need not wait.</summary>
/// <remarks>
/// Akka's tail-chopping router ends the process if an <c>Ask</c> fails with anything but a timeout or a cancellation.
/// So only a direct <c>Ask</c> may get another exception from this library.
/// </remarks>
internal static class AskFailures
{
    // The exceptions with which an Ask on a peer can end where Akka.Remote would have given a timeout.
    private static readonly string[] Timeouts =
    [
        nameof(AskTimeoutException), nameof(TaskCanceledException), nameof(ReplyRefusedException),
        nameof(CircuitOpenException), nameof(MessageRefusedException),
    ];

    /// <summary>Fails the <c>Ask</c> that has sent a refused message, or that the message answers.</summary>
    public static void OnRefused(Peer peer, object payload, Route? route, string reason)
    {
        FailDirectAsk(peer.Id, route, reason);
        if (route is { AnswersAsk: true } && payload is not RefusedReply)
        {
            var notice = new Send(peer.Id, new RefusedReply(reason), MessageTraits.Default);
            peer.Actor.Tell(notice with { Route = Route.Of(null, route.To, answersAsk: true) }, ActorRefs.NoSender);
        }
    }

    /// <summary>Fails the <c>Ask</c> of a refused message, if it was called on the peer's reference.</summary>
    public static void FailDirectAsk(PeerId peer, Route? route, string reason) =>
        WaitingAskOf(route)?.Tell(new Status.Failure(new MessageRefusedException(peer, reason)), ActorRefs.NoSender);

    /// <summary>Fails a direct <c>Ask</c> whose request is given up. The peer may have got it all the same.</summary>
    public static void OnGivenUp(Route? route, string reason) =>
        WaitingAskOf(route)?.Tell(new Status.Failure(new AskTimeoutException(reason)), ActorRefs.NoSender);

    /// <summary>Returns what the recipient gets for a message of a peer.</summary>
    /// <remarks>
    /// A peer's actor may pipe the failure of its own <c>Ask</c> to the sender. That failure travels as text, and a
    /// timeout must become a timeout again, because the recipient may pass it on to an <c>Ask</c>.
    /// </remarks>
    public static object Translate(object reply, IActorRef recipient, PeerId peer) => reply switch
    {
        _ when recipient is PeerRef => reply, // The request was forwarded, and the reply travels on.
        RefusedReply refused => Failure(new(peer, Printable.Line(refused.Reason)), recipient),
        Status.Failure { Cause: PeerFailureException { Message: var text } } when IsTimeout(text) =>
            new Status.Failure(new AskTimeoutException(text)),
        _ => reply,
    };

    private static IActorRef? WaitingAskOf(Route? route) =>
        route is { IsDirectAsk: true, Origin: { } ask } && !LocalWatcher.HasEnded(ask) ? ask : null;

    // Another node may not run this library, and could then not read its exception.
    private static Status.Failure Failure(ReplyRefusedException refused, IActorRef recipient) =>
        new(recipient.Path.Address.HasGlobalScope ? new AskTimeoutException(refused.Message) : refused);

    private static bool IsTimeout(string text) =>
        Array.Exists(Timeouts, name => text.StartsWith($"{name}: ", StringComparison.Ordinal));
}
