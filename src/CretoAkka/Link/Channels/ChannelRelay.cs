using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Sessions;

namespace CretoAkka.Channels;

/// <summary>Relays the messages of other peers to a channel's peer, and prepares its own for a relay.</summary>
internal readonly struct ChannelRelay(PeerChannel channel, ICircuitView gate, NodeContext node)
{
    // Messages that are relayed for other peers wait behind this node's own messages.
    private static readonly MessageTraits RelayedTraits = new() { Class = MessageClass.Bulk, IsRelayed = true };

    /// <summary>Queues a message that this node relays for another peer, if there is a session with room.</summary>
    public bool TryRelay(RelayedMessage message)
    {
        if (channel.Session is null || !channel.Queue.HasRoomToRelay
            || gate.Circuit.Mode == CircuitMode.Quarantined)
            return false;
        channel.Send(new(gate.Peer.Id, message), RelayedTraits, receiptTo: null);
        return true;
    }

    /// <summary>
    /// Wraps a message so that another peer can relay it. Returns null if the message cannot be relayed.
    /// </summary>
    public RelayedMessage? Wrap(SerializeOnce payload)
    {
        if (channel.Session is null || !payload.TryWrite(isPlain: false, out var written, out _))
            return null;
        var wrapped = new RelayedMessage(
            node.Name, node.NextNonce(), gate.Peer.Id.Value,
            new(0, written!.Serializer, written.Manifest, written.Data));
        return node.Codec.TryWrite(wrapped, isPlain: false, out var whole, out _)
            && whole!.Bytes <= RelayedMessage.MaxBytes
                ? wrapped
                : null;
    }
}
