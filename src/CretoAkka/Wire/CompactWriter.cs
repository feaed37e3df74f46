using System.Buffers;
using System.Text;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Payloads;
using static System.Buffers.Binary.BinaryPrimitives;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>The sending end of <see cref="CompactFrames"/>.</summary>
internal sealed class CompactWriter : CompactFrames
{
    private readonly ArrayBufferWriter<byte> _head = new(); // All but the bytes of the messages.
    private readonly List<int> _ends = []; // For each message, where in _head its bytes belong.

    /// <summary>Prepares the compact form of a frame, and returns its length as a <see cref="BareFrame"/>.</summary>
    /// <returns>
    /// Null if it has none. Then, or if the frame is not sent, call <see cref="CompactFrames.OnFull"/>.
    /// </returns>
    public int? Prepare(Frame frame)
    {
        if (!Continues(frame))
            return null;
        _head.ResetWrittenCount();
        _ends.Clear();
        WriteHeader(frame, Reserve(2 + HeaderBytes));
        if (frame.Ack is not null && !TryWriteAck(frame.Ack))
            return null;
        var (number, bytes) = (frame.Position.After, 0);
        foreach (ref readonly var payload in frame.Payloads.AsSpan())
        {
            if (payload.Number != ++number || !TryWriteType(payload))
                return null;
            _ends.Add(_head.WrittenCount);
            bytes += payload.Data.Length;
        }
        return _head.WrittenCount + bytes;
    }

    /// <summary>Writes the frame that was prepared last.</summary>
    public void WriteTo(Span<byte> bytes, Frame frame)
    {
        for (var (i, start) = (0, 0); i < _ends.Count; start = _ends[i++])
        {
            var head = _head.WrittenSpan[start.._ends[i]];
            var data = frame.Payloads.ItemRef(i).Data.Span;
            head.CopyTo(bytes);
            data.CopyTo(bytes[head.Length..]);
            bytes = bytes[(head.Length + data.Length)..];
        }
    }

    private bool Continues(Frame frame) =>
        frame is { Marker: 0, Key: null, IsLast: false, IsBulk: false, Payloads.Length: > 0 and <= ushort.MaxValue }
        && frame.Position is { Chunk: null, Ack: AckRequest.Delayed or AckRequest.Immediate }
        && frame.Position.Weight == frame.Payloads.Length
        && Full is { } full
        && (frame.Nonce, frame.To, frame.From, frame.Target) == (full.Nonce, full.To, full.From, full.Target);

    private static void WriteHeader(Frame frame, Span<byte> bytes)
    {
        var position = frame.Position;
        var flags = (frame.IsFollowed ? Flags.IsFollowed : Flags.None)
            | (position.Ack == AckRequest.Immediate ? Flags.IsUrgent : Flags.None)
            | (frame.Ack is null ? Flags.None : Flags.HasAck);
        (bytes[0], bytes[1], bytes[2], bytes[3]) = (1, Manifest, (byte)position.Class, (byte)flags);
        WriteUInt16LittleEndian(bytes[4..], (ushort)frame.Payloads.Length);
        WriteInt64LittleEndian(bytes[6..], position.After);
        WriteInt64LittleEndian(bytes[14..], position.Lowest.Critical);
        WriteInt64LittleEndian(bytes[22..], position.Lowest.Normal);
        WriteInt64LittleEndian(bytes[30..], position.Lowest.Bulk);
    }

    // The delay belongs to the marker, whose answer the full frame has already brought.
    private bool TryWriteAck(IAck riding)
    {
        if (riding is not Acknowledged { Key: null, Acknowledgement: { IsPlain: true } ack }
            || FullAck is not { Acknowledgement: var full }
            || (ack.Nonce, ack.Incarnation, ack.Marker) != (full.Nonce, full.Incarnation, full.Marker)
            || (ack.Arrived, ack.BacklogProgress, ack.RoomProgress)
                != (full.Arrived, full.BacklogProgress, full.RoomProgress))
            return false;
        var bytes = Reserve(AckBytes);
        bytes.Clear();
        foreach (var report in ack.Streams)
            WriteInt64LittleEndian(bytes[(report.Class.Index * sizeof(long))..], report.Received);
        return true;
    }

    private bool TryWriteType(in Payload payload)
    {
        var bytes = Reserve(MessageBytes);
        WriteInt32LittleEndian(bytes, payload.Data.Length);
        for (var slot = 0; slot < Types.Length; slot++)
        {
            if (Types[slot] != (payload.Serializer, payload.Manifest))
                continue;
            bytes[^1] = (byte)slot;
            return true;
        }
        bytes[^1] = NewType;
        bytes = _head.GetSpan(MessageBytes + byte.MaxValue);
        if (!Encoding.UTF8.TryGetBytes(payload.Manifest, bytes.Slice(MessageBytes, byte.MaxValue), out var length))
            return false;
        WriteInt32LittleEndian(bytes, payload.Serializer);
        bytes[sizeof(int)] = (byte)length;
        _head.Advance(MessageBytes + length);
        AddType(payload.Serializer, payload.Manifest);
        return true;
    }

    private Span<byte> Reserve(int length)
    {
        var bytes = _head.GetSpan(length)[..length];
        _head.Advance(length);
        return bytes;
    }
}
