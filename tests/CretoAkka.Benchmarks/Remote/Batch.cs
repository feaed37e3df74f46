using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>
/// Serialized messages that share one Akka.Remote message. <see cref="Packer"/> and <see cref="Unpacker"/> do the
/// minimum that retransmission needs: they serialize each message, keep it, and acknowledge it. They have no circuit,
/// queue limits, window, sequence numbers or timers.
/// </summary>
internal sealed record Batch(IReadOnlyList<byte[]> Messages)
{
    // These limits match those of a session on a fast link.
    private const int MaxMessages = 128;
    private const int MaxBytes = 76 * 1024;
    private const int AckAfterBytes = 2 * MaxBytes;
    private const int AckEvery = 32;

    /// <summary>Packs the messages in its mailbox into batches, and keeps them until they are acknowledged.</summary>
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
            for (var bytes = 0; packed.Count < MaxMessages && _waiting.TryPeek(out var next); packed.Add(next))
            {
                if (bytes > 0 && bytes + next.Length > MaxBytes)
                    break;
                bytes += next.Length;
                _unacknowledged.Enqueue(_waiting.Dequeue());
            }
            return packed;
        }
    }

    /// <summary>Delivers each message to a target, and acknowledges as rarely as a session does.</summary>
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
                var read = _serialization.Deserialize(
                    one, ProposalSerializer.Number, ProposalSerializer.ProposalManifest);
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
