using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Sessions.Inbound;

/// <summary>The bytes of one peer's messages that wait in the mailbox of one actor. Not thread-safe.</summary>
internal abstract class PeerBacklog
{
    // With this many samples, the estimate for small messages at the limit is typically off by 3 %.
    private const int UnitsInLimit = 1024;

    /// <summary>The waiting bytes. They may include messages that have left, until <see cref="Recount"/>.</summary>
    public abstract long Bytes { get; }

    public static PeerBacklog Of(PeerId peer, IActorRef actor, NodeContext node)
    {
        var live = LiveActor.Of(actor);
        return live is { GetsCopies: false } && PriorityQueueReader.Of(live.Queue) is { } reader
            ? new Counted(reader, node.Settings.Fallback.HeapBytes / UnitsInLimit, new((int)node.NextNonce()))
            : new Estimated(peer, actor, live is { MayReorder: true });
    }

    /// <summary>Adds a message that the actor was told.</summary>
    public abstract void Add(Envelope envelope, int bytes);

    /// <summary>Reads the counters of the mailbox, which is cheap.</summary>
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

    // The counters of a priority mailbox do not show whose messages have left, so this class looks for the messages
    // themselves. To save memory, it records only a sample of those that are smaller than a unit, on average one for
    // each unit of bytes. The sample is random, so that no peer can evade it.
    private sealed class Counted(PriorityQueueReader mailbox, long unit, Random random) : PeerBacklog
    {
        private Dictionary<Fingerprint, int> _sizes = [];
        private long _bytes;

        public override long Bytes => _bytes;

        public override void Add(Envelope envelope, int bytes)
        {
            if (random.NextDouble() * unit < bytes)
                _sizes[Fingerprint.Of(envelope)] = bytes;
            _bytes += bytes;
        }

        public override void Update(TimeSpan now) => _bytes = mailbox.Count == 0 ? 0 : _bytes;

        public override int Recount()
        {
            var envelopes = mailbox.Envelopes();
            var found = envelopes.Select(Fingerprint.Of).Where(_sizes.ContainsKey).CountBy(print => print).ToList();
            _sizes = found.ToDictionary(print => print.Key, print => _sizes[print.Key]);
            _bytes = found.Sum(print => BytesOf(_sizes[print.Key], times: print.Value));
            return envelopes.Length;
        }

        // A recorded message also stands for those that were not, so divide by its chance of being recorded.
        private long BytesOf(long size, int times) =>
            (long)(times * size / (1 - Math.Pow(1 - Math.Min(1, (double)size / unit), times)));
    }

    // A reference would keep a handled message alive. The sender is needed because all peers may share one object, such
    // as the empty string.
    private readonly record struct Fingerprint(int Message, int Sender)
    {
        public static Fingerprint Of(Envelope envelope) =>
            new(RuntimeHelpers.GetHashCode(envelope.Message), RuntimeHelpers.GetHashCode(envelope.Sender));
    }
}
