using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Sessions.Inbound;

/// <summary>The bytes of one peer's messages that wait in the mailbox of one actor. Not thread-safe.</summary>
internal abstract class PeerBacklog
{
    /// <summary>The waiting bytes. They may include messages that have left, until <see cref="Recount"/>.</summary>
    public abstract long Bytes { get; }

    public static PeerBacklog Of(PeerId peer, IActorRef actor)
    {
        var live = LiveActor.Of(actor);
        return live is { GetsCopies: false } && PriorityQueueReader.Of(live.Queue) is { } reader
            ? new Counted(reader)
            : new Estimated(peer, actor, live is { MayReorder: true });
    }

    /// <summary>Adds a message that the actor was told.</summary>
    public abstract void Add(Envelope envelope, int bytes);

    /// <summary>Catches up with the mailbox, at a small cost for each added message.</summary>
    public abstract void Update(TimeSpan now);

    /// <summary>Looks at each waiting message if the counters do not suffice, and returns their number.</summary>
    public virtual int Recount() => 0;

    // If the mailbox may reorder, only what must still be waiting counts, or a peer would pay for others' backlog.
    private sealed class Estimated(PeerId peer, IActorRef actor, bool mayReorder) : PeerBacklog
    {
        private readonly MailboxShare _share = new(isServedFirst: mayReorder);
        private (int Messages, long Bytes) _added;

        public override long Bytes => _share.Bytes;

        public override void Add(Envelope envelope, int bytes) => _added = (_added.Messages + 1, _added.Bytes + bytes);

        public override void Update(TimeSpan now)
        {
            _share.Update(LiveActor.Of(actor)?.ReadMailbox(peer) ?? default, _added, now);
            _added = default;
        }
    }

    // The counters of a priority mailbox do not show whose messages have left, so the messages themselves are
    // recognized.
    private sealed class Counted(PriorityQueueReader mailbox) : PeerBacklog
    {
        private Dictionary<Fingerprint, int> _sizes = [];
        private long _bytes;

        public override long Bytes => _bytes;

        public override void Add(Envelope envelope, int bytes)
        {
            _sizes[Fingerprint.Of(envelope)] = bytes;
            _bytes += bytes;
        }

        // Forget the messages that have left, as soon as they are the majority.
        public override void Update(TimeSpan now)
        {
            if (_sizes.Count > 2L * mailbox.Count)
                Recount();
        }

        public override int Recount()
        {
            var (known, envelopes) = (_sizes, mailbox.Envelopes());
            (_sizes, _bytes) = (new(Math.Min(known.Count, envelopes.Length)), 0);
            foreach (var envelope in envelopes)
            {
                if (known.TryGetValue(Fingerprint.Of(envelope), out var bytes))
                    Add(envelope, bytes);
            }
            return envelopes.Length;
        }
    }

    // A reference would keep a handled message alive, and millions of weak ones would stall the garbage collector. The
    // sender is needed because all peers may share one object, such as the empty string.
    private readonly record struct Fingerprint(int Message, int Sender)
    {
        public static Fingerprint Of(Envelope envelope) =>
            new(RuntimeHelpers.GetHashCode(envelope.Message), RuntimeHelpers.GetHashCode(envelope.Sender));
    }
}
