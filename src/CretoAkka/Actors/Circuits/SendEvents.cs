using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Circuits;

/// <summary>The FSM events into which a <see cref="CircuitActor"/> converts the commands that send a message.</summary>
internal static class SendEvents
{
    /// <summary>Looks up the traits and the route of a <see cref="Send"/> or a <see cref="Relay"/>.</summary>
    /// <returns>A <see cref="Sendable"/>, an <see cref="AwaitRoom"/> or an <see cref="Invalid"/>.</returns>
    public static object From(ICommand command, IActorRef sender, NodeContext node)
    {
        var send = command switch
        {
            Relay m => new Send(m.Peer, m.Payload, m.Traits, m.Receipt)
            {
                Route = Route.None,
                SerializeOnce = new(node.Codec, m.Payload), // It may be wrapped first, and then sent directly.
            },
            _ => WithRoute((Send)command, sender),
        };
        if (send.Request is not null)
            return new AwaitRoom(send);
        return node.Traits.TryGet(send.Payload, send.Traits, out var traits, out var flaw)
            ? new Sendable(send, traits, sender) { MayBeRelayed = command is Relay }
            : new Invalid(send, flaw);
    }

    /// <summary>Routes the replies to the sender of a command, unless the command has a route.</summary>
    public static Send WithRoute(Send command, IActorRef sender) => command.Route is null && !sender.IsNobody()
        ? command with { Route = Route.OfCommand(sender, command.Receipt) }
        : command;

    /// <summary>A message that is ready to be sent. The state of the circuit decides what happens to it.</summary>
    /// <param name="Command">The command, with its route.</param>
    /// <param name="Traits">
    /// The traits given in the command or, if there are none, the traits declared for the message's type.
    /// </param>
    /// <param name="Sender">The sender of the command, which gets the receipts.</param>
    internal sealed record Sendable(Send Command, MessageTraits Traits, IActorRef Sender) : ILocalMessage
    {
        /// <summary>Whether the message may travel to its peer through another peer.</summary>
        public bool MayBeRelayed { get; init; }

        /// <summary>
        /// The command of the <c>SendAsync</c> call that waits for this message to be queued. Null if no call waits.
        /// </summary>
        public Send? Awaited { get; init; }

        /// <summary>Whether any peer can answer the message. A reply is always for one particular peer.</summary>
        public bool IsForAnyPeer => Traits.Substitutable && Command.Route is not { To: not 0 };

        /// <summary>The <c>Ask</c> that an open circuit fails, if there is one.</summary>
        public IActorRef? DirectAsk =>
            Command.Route is { IsDirectAsk: true, IsOfQuorum: false } route ? route.Origin : null;

        /// <summary>Returns the same message, but never to be redirected.</summary>
        public Sendable ForThisPeerOnly() => this with { Traits = Traits with { Substitutable = false } };
    }

    /// <summary>A message of <c>SendAsync</c>. It becomes a <see cref="Sendable"/> when the queue has room.</summary>
    internal sealed record AwaitRoom(Send Command) : ILocalMessage;

    /// <summary>A message that must be refused, because the application's traits function threw an exception.</summary>
    internal sealed record Invalid(Send Command, string Reason) : ILocalMessage;
}
