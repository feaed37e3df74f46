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
        return live is not null && PriorityQueueReader.Of(live.Queue) is { } reader
            ? new Counted(actor, reader)
            : new Estimated(peer, actor, live is { MayReorder: true });
    }

    /// <summary>Adds a message that the actor was told.</summary>
    public abstract void Add(object message, int bytes);

    /// <summary>Reads the counters of the mailbox, which is cheap.</summary>
    public abstract void Update(TimeSpan now);

    /// <summary>Looks at each waiting message if the counters do not suffice, and returns their number.</summary>
    public virtual int Recount() => 0;

    // If a queue of the user's own may reorder, only what must still be waiting counts, or a peer would pay for the
    // backlog of others.
    private sealed class Estimated(PeerId peer, IActorRef actor, bool mayReorder) : PeerBacklog
    {
        private readonly MailboxShare _share = new(isServedFirst: mayReorder);
        private (int Messages, long Bytes) _added;

        public override long Bytes => _share.Bytes;

        public override void Add(object message, int bytes) => _added = (_added.Messages + 1, _added.Bytes + bytes);

        public override void Update(TimeSpan now)
        {
            _share.Update(LiveActor.Of(actor)?.ReadMailbox(peer) ?? default, _added, now);
            _added = default;
        }
    }

    // The counters of a priority mailbox do not show whose messages have left, so the messages themselves are
    // recognized. The table holds them weakly, or it would keep those alive that the actor has finished with.
    private sealed class Counted(IActorRef actor, PriorityQueueReader mailbox) : PeerBacklog
    {
        private readonly ConditionalWeakTable<object, StrongBox<int>> _sizes = [];
        private long _bytes;

        public override long Bytes => _bytes;

        public override void Add(object message, int bytes)
        {
            _sizes.TryAdd(message, new(bytes));
            _bytes += bytes;
        }

        public override void Update(TimeSpan now)
        {
            if (LiveActor.Of(actor) is not { Queue.HasMessages: true })
                _bytes = 0;
        }

        public override int Recount()
        {
            var waiting = 0;
            _bytes = 0;
            foreach (var message in mailbox.Messages())
            {
                _bytes += _sizes.TryGetValue(message, out var size) ? size.Value : 0;
                waiting++;
            }
            return waiting;
        }
    }
}
