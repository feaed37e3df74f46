using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Text;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Payloads;
using CretoAkka.Sockets.Direct;
using static System.Buffers.Binary.BinaryPrimitives;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>The receiving end of <see cref="CompactFrames"/>. It reads all other messages of its stream too.</summary>
internal sealed class CompactReader : CompactFrames
{
    /// <summary>Reads a <see cref="BareFrame"/>.</summary>
    /// <inheritdoc cref="FrameReceiver" path="/param"/>
    /// <returns>Null for a compact frame whose full frame was discarded. Its session treats it as lost too.</returns>
    /// <exception cref="SerializationException">The bytes are not a valid message.</exception>
    public object? Read(ReadOnlyMemory<byte> frame, ref byte[]? rented)
    {
        // Only a frame of a session has an end at which its array can go back to the pool.
        var bytes = rented is not null && frame.Span is [_, Manifest or (byte)'F', ..] ? frame : frame.ToArray();
        try
        {
            var message = bytes.Span is [1, Manifest, ..] ? ReadCompact(bytes[2..]) : ReadFull(bytes);
            if (message is IFrame kept)
                (kept.Rented, rented) = (rented, null);
            return message;
        }
        catch (SerializationException)
        {
            OnFull(null);
            throw;
        }
    }

    private object ReadFull(ReadOnlyMemory<byte> bytes)
    {
        var (manifest, start) = BareFrame.HeaderOf(bytes.Span);
        var message = CretoSerializer.ReadOwned(bytes[start..], manifest);
        if (message is IFrame)
            OnFull(message as Frame);
        return message;
    }

    private Frame? ReadCompact(ReadOnlyMemory<byte> frame)
    {
        if (Full is not { } full)
            return null;
        var rest = frame.Span;
        var header = Take(ref rest, HeaderBytes);
        var (flags, count) = ((Flags)header[1], ReadUInt16LittleEndian(header[2..]));
        var lowest = new PerClass<long>(
            ReadInt64LittleEndian(header[12..]), ReadInt64LittleEndian(header[20..]),
            ReadInt64LittleEndian(header[28..]));
        var position = new StreamPosition((MessageClass)(sbyte)header[0], ReadInt64LittleEndian(header[4..]), lowest)
        {
            Weight = count,
            Ack = flags.HasFlag(Flags.IsUrgent) ? AckRequest.Immediate : AckRequest.Delayed,
        };
        var ack = flags.HasFlag(Flags.HasAck) ? ReadAck(Take(ref rest, AckBytes)) : null;
        var payloads = ReadPayloads(frame[^rest.Length..], count, position.After);
        return new(full.From, full.Nonce, full.To, Marker: 0, full.Target, payloads)
        {
            IsFollowed = flags.HasFlag(Flags.IsFollowed),
            Position = position,
            Ack = ack,
        };
    }

    private Acknowledged ReadAck(ReadOnlySpan<byte> bytes)
    {
        var (reports, count) = (new InlineArray3<StreamReport>(), 0);
        for (var of = MessageClass.Critical; of <= MessageClass.Bulk; of++)
        {
            if (ReadInt64LittleEndian(bytes[(of.Index * sizeof(long))..]) is not 0 and var received)
                reports[count++] = new(of, received, received, Deferral.None, []);
        }
        var full = FullAck ?? throw Invalid();
        return new(full.From, full.Acknowledgement with { Streams = [.. reports[..count]] });
    }

    private ImmutableArray<Payload> ReadPayloads(ReadOnlyMemory<byte> bytes, int count, long after)
    {
        var payloads = count * MessageBytes <= bytes.Length ? new Payload[count] : throw Invalid();
        for (var i = 0; i < count; i++)
        {
            var rest = bytes.Span;
            var head = Take(ref rest, MessageBytes);
            var (serializer, manifest) = head[^1] < Types.Length ? Types[head[^1]] : ReadType(ref rest);
            var length = Take(ref rest, ReadInt32LittleEndian(head)).Length;
            var data = bytes.Slice(bytes.Length - rest.Length - length, length);
            payloads[i] = new(after + 1 + i, serializer, manifest ?? throw Invalid(), data);
            bytes = bytes[^rest.Length..];
        }
        return bytes.IsEmpty ? ImmutableCollectionsMarshal.AsImmutableArray(payloads) : throw Invalid();
    }

    private (int, string?) ReadType(ref ReadOnlySpan<byte> rest)
    {
        var head = Take(ref rest, MessageBytes);
        var (serializer, manifest) = (ReadInt32LittleEndian(head), Encoding.UTF8.GetString(Take(ref rest, head[^1])));
        AddType(serializer, manifest);
        return (serializer, manifest);
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, int length)
    {
        var taken = (uint)length <= (uint)rest.Length ? rest[..length] : throw Invalid();
        rest = rest[length..];
        return taken;
    }

    private static SerializationException Invalid() => new("it is a compact frame that is cut off or invalid");
}
