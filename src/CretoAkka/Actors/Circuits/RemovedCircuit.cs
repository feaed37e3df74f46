using Akka.Actor;
using CretoAkka.Channels;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.References;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Circuits;

/// <summary>
/// The behaviour of a <see cref="CircuitActor"/> after its peer was removed. It refuses the messages that are already
/// in the mailbox, and then stops the actor. Stopping at once would turn those messages into dead letters.
/// </summary>
internal sealed class RemovedCircuit(
    PeerId peer, IPeerLookup node, IActorRef reference, IActorContext context, Func<PeerChannel> channel)
{
    /// <summary>Replaces the behaviour of the actor, and ends the messages of its channel, if it has one.</summary>
    public void Begin(PeerChannel? existing)
    {
        context.Become(Receive);
        try
        {
            existing?.Remove();
        }
        finally
        {
            // Sent last, so that messages that arrive during the removal are refused too.
            context.Self.Tell(new LinkDrained());
        }
    }

    private bool Receive(object message)
    {
        Refuse(BarePayload.RouteOf(message, context.Sender) is null ? message : new Send(peer, message));
        return true;
    }

    private void Refuse(object message)
    {
        switch (message)
        {
            case Send m:
                var refusal = Refuse(m.Payload, m.Traits);
                m.Request?.Refuse(refusal.Reason);
                AskFailures.FailDirectAsk(peer, m.Route, refusal.Reason);
                Reply(m.Receipt, refusal);
                break;
            case Relay m:
                Reply(m.Receipt, Refuse(m.Payload, m.Traits));
                break;
            case CircuitActor.WithoutAddress m:
                Refuse(m.Message);
                break;
            case ShutdownFlush.Begin:
                context.Sender.Tell(new ShutdownFlush.Done());
                break;
            case Processed m:
                node.ConfirmAfterRemoval(m.Peer, m);
                break;
            case LinkDrained:
                context.Self.Tell(new MailboxDrained());
                break;
            case MailboxDrained:
                context.Stop(context.Self);
                break;
            case ICommand:
                Reply(isWanted: true, new PeerUnknown(peer));
                break;
        }
    }

    private Rejected Refuse(object payload, MessageTraits? traits) =>
        channel().Queue.Refuse(payload, traits ?? MessageTraits.Default, DropReporter.WasRemoved(peer));

    private void Reply(bool isWanted, IReply reply)
    {
        if (isWanted && !context.Sender.IsNobody())
            context.Sender.Tell(reply, reference);
    }

    // The mailbox has two queues. This message passes through that of the link, and the next through the other.
    private sealed record LinkDrained : ChannelProtocol.IChannelMessage;

    private sealed record MailboxDrained : ILocalMessage;
}
