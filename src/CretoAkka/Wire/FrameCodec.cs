using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;
using CretoAkka.Payloads;
using Google.Protobuf;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>
/// Writes and reads the <c>Frame</c> of creto.proto without allocating an object for each payload. The generated
/// Protobuf code handles all fields except the payloads.
/// </summary>
internal static class FrameCodec
{
    private const int Delimited = (int)WireFormat.WireType.LengthDelimited;
    private const byte PayloadTag = (Proto.Frame.PayloadsFieldNumber << 3) | Delimited;
    private const byte NumberTag = Proto.Payload.NumberFieldNumber << 3;
    private const byte SerializerTag = Proto.Payload.SerializerFieldNumber << 3;
    private const byte ManifestTag = (Proto.Payload.ManifestFieldNumber << 3) | Delimited;
    private const byte DataTag = (Proto.Payload.DataFieldNumber << 3) | Delimited;

    /// <summary>
    /// Serializes a frame. The result has <paramref name="before"/> spare bytes at the start and
    /// <paramref name="after"/> at the end, which the caller must fill. <paramref name="ack"/> is the frame's
    /// acknowledgement, already serialized.
    /// </summary>
    public static byte[] Write(Frame frame, int before, int after, ReadOnlyMemory<byte> ack = default)
    {
        var (head, tail) = WireMapping.AroundPayloads(frame, ack);
        var at = before + head.CalculateSize();
        var size = at + tail.CalculateSize() + after;
        foreach (ref readonly var payload in frame.Payloads.AsSpan())
            size += SizeWithLength(SizeOf(payload));

        var bytes = GC.AllocateUninitializedArray<byte>(size);
        head.WriteTo(bytes.AsSpan(before..at));
        foreach (ref readonly var payload in frame.Payloads.AsSpan())
            Write(payload, bytes, ref at);
        tail.WriteTo(bytes.AsSpan(at..^after));
        return bytes;
    }

    /// <summary>
    /// Reads a frame whose payloads point into <paramref name="bytes"/>. Returns null if the frame is invalid.
    /// </summary>
    public static Frame? Read(ReadOnlyMemory<byte> bytes) => Read(bytes.Span, bytes);

    /// <summary>Reads a frame and copies its payloads. Returns null if the frame is invalid.</summary>
    public static Frame? ReadBorrowed(ReadOnlySpan<byte> bytes) => Read(bytes, owned: default);

    private static int SizeWithLength(int length) => ProtobufFields.SizeOf(length) + length;

    // As in the generated code, a field that is 0 or empty is left out.
    private static int SizeOf(in Payload payload) =>
        (payload.Number == 0 ? 0 : ProtobufFields.SizeOf(payload.Number))
        + (payload.Serializer == 0 ? 0 : ProtobufFields.SizeOf(payload.Serializer))
        + (payload.Manifest.Length == 0 ? 0 : SizeWithLength(Encoding.UTF8.GetByteCount(payload.Manifest)))
        + (payload.Data.IsEmpty ? 0 : SizeWithLength(payload.Data.Length));

    private static void Write(in Payload payload, Span<byte> bytes, ref int at)
    {
        ProtobufFields.Write(bytes, ref at, PayloadTag, SizeOf(payload));
        if (payload.Number != 0)
            ProtobufFields.Write(bytes, ref at, NumberTag, payload.Number);
        if (payload.Serializer != 0)
            ProtobufFields.Write(bytes, ref at, SerializerTag, payload.Serializer);
        if (payload.Manifest.Length != 0)
        {
            ProtobufFields.Write(bytes, ref at, ManifestTag, Encoding.UTF8.GetByteCount(payload.Manifest));
            at += Encoding.UTF8.GetBytes(payload.Manifest, bytes[at..]);
        }
        if (payload.Data.IsEmpty)
            return;
        ProtobufFields.Write(bytes, ref at, DataTag, payload.Data.Length);
        payload.Data.Span.CopyTo(bytes[at..]);
        at += payload.Data.Length;
    }

    private static Frame? Read(ReadOnlySpan<byte> bytes, ReadOnlyMemory<byte> owned)
    {
        if (ReadOtherFields(bytes, out var count) is not { } others)
            return null;
        var payloads = ImmutableArray.CreateBuilder<Payload>(count);
        var last = new Payload(0, 0, "", default);
        for (var at = 0; payloads.Count < count && ProtobufFields.TryRead(bytes, ref at, out var tag, out var value);)
        {
            if (tag != PayloadTag)
                continue;
            if (!TryRead(bytes[value], owned.IsEmpty ? default : owned[value], last.Manifest, out last))
                return null;
            payloads.Add(last);
        }
        try
        {
            return WireMapping.FromWire(others, payloads.MoveToImmutable());
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static Proto.Frame? ReadOtherFields(ReadOnlySpan<byte> bytes, out int payloads)
    {
        var others = new Proto.Frame();
        var unread = payloads = 0;
        try
        {
            for (var at = 0; at < bytes.Length;)
            {
                var start = at;
                if (!ProtobufFields.TryRead(bytes, ref at, out var tag, out _))
                    return null;
                if (tag != PayloadTag)
                    continue;
                if (unread < start)
                    others.MergeFrom(bytes[unread..start]);
                (unread, payloads) = (at, payloads + 1);
            }
            others.MergeFrom(bytes[unread..]);
            return others;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    // Consecutive payloads usually have the same type, so the previous manifest string is reused if it matches.
    private static bool TryRead(
        ReadOnlySpan<byte> bytes, ReadOnlyMemory<byte> owned, string lastManifest, out Payload payload)
    {
        payload = default;
        Range number = default, serializer = default, manifest = default, data = default;
        for (var at = 0; at < bytes.Length;)
        {
            if (!ProtobufFields.TryRead(bytes, ref at, out var tag, out var value))
                return false;
            switch (tag)
            {
                case NumberTag: number = value; break;
                case SerializerTag: serializer = value; break;
                case ManifestTag when !Utf8.IsValid(bytes[value]): return false;
                case ManifestTag: manifest = value; break;
                case DataTag: data = value; break;
            }
        }
        payload = new(
            NumberIn(bytes[number]),
            (int)NumberIn(bytes[serializer]),
            Ascii.Equals(bytes[manifest], lastManifest) ? lastManifest : Encoding.UTF8.GetString(bytes[manifest]),
            owned.IsEmpty ? bytes[data].ToArray() : owned[data])
        {
            IsUnshared = owned.IsEmpty,
        };
        return true;
    }

    private static long NumberIn(ReadOnlySpan<byte> value)
    {
        var at = 0;
        return ProtobufFields.TryReadNumber(value, ref at, out var number) ? (long)number : 0;
    }
}
