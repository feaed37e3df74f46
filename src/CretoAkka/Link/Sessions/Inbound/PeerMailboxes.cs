using Akka.Dispatch.MessageQueues;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Reads what the mailbox of an actor shows of one peer's messages.</summary>
internal static class PeerMailboxes
{
    extension(LiveActor actor)
    {
        /// <summary>Whether a peer's messages may pass others without the readings showing it.</summary>
        public bool MayReorder => actor.Queue is not (FairMailbox or UnboundedMessageQueue or BoundedMessageQueue
            or UnboundedDequeMessageQueue or BoundedDequeMessageQueue);

        public MailboxReading ReadMailbox(PeerId peer) =>
            actor.ReadMailbox() with { OfPeer = (actor.Queue as FairMailbox)?.CountOf(peer) };
    }
}
