using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>
/// Serialized messages that share one message of Akka.Remote. <see cref="Packer"/> and <see cref="Unpacker"/> do only
/// what is needed to be able to repeat a lost message: write it, keep it, and have it acknowledged. They have no
/// circuit, queue, window, numbers or timers.
/// </summary>
internal sealed record Batch(IReadOnlyList<byte[]> Messages)
{
    // The same numbers as in a session over a fast link.
    private const int MostMessages = 128;
    private const int MostBytes = 76 * 1024;
    private const int AckAfterBytes = 2 * MostBytes;
    private const int AckEvery = 32;

    /// <summary>Packs what it is told in one run of its mailbox, and keeps it until it is acknowledged.</summary>
    internal sealed class Packer(IActorRef unpacker) : UntypedActor
    {
        private readonly Serialization _serialization = Context.System.Serialization;
        private readonly Queue<byte[]> _waiting = [];
        private readonly Queue<byte[]> _unacknowledged = [];

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Flush:
                    while (_waiting.Count > 0)
                        unpacker.Tell(new Batch(Pack()));
                    break;
                case int acknowledged:
                    for (var i = 0; i < acknowledged; i++)
                        _unacknowledged.Dequeue();
                    break;
                default:
                    if (_waiting.Count == 0)
                        Self.Tell(Flush.Instance);
                    _waiting.Enqueue(_serialization.Serialize(message));
                    break;
            }
        }

        private List<byte[]> Pack()
        {
            List<byte[]> packed = [];
            for (var bytes = 0; packed.Count < MostMessages && _waiting.TryPeek(out var next); packed.Add(next))
            {
                if (bytes > 0 && bytes + next.Length > MostBytes)
                    break;
                bytes += next.Length;
                _unacknowledged.Enqueue(_waiting.Dequeue());
            }
            return packed;
        }
    }

    /// <summary>Hands each message to a target, and acknowledges as seldom as a session.</summary>
    internal sealed class Unpacker(IActorRef target) : UntypedActor
    {
        private readonly Serialization _serialization = Context.System.Serialization;
        private int _messages;
        private int _batches;
        private int _bytes;

        protected override void OnReceive(object message)
        {
            foreach (var one in ((Batch)message).Messages)
            {
                var read = _serialization.Deserialize(one, ProposalSerializer.Number, ProposalSerializer.ProposalManifest);
                target.Tell(read, ActorRefs.NoSender);
                (_messages, _bytes) = (_messages + 1, _bytes + one.Length);
            }
            if (++_batches < AckEvery && _bytes <= AckAfterBytes)
                return;
            Sender.Tell(_messages, ActorRefs.NoSender);
            (_messages, _batches, _bytes) = (0, 0, 0);
        }
    }

    private sealed class Flush
    {
        public static readonly Flush Instance = new();
    }
}
