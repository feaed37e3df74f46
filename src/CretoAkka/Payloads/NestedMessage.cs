using System.Buffers.Binary;
using System.Text;
using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// A message inside another, as in a <see cref="Status.Success"/>. Its bytes are the identifier of its serializer and
/// the length of its manifest, both of 32 bits and little-endian, then the manifest in UTF-8, then its data.
/// </summary>
internal static class NestedMessage
{
    /// <summary>The maximum number of <see cref="Status.Success"/> around a value.</summary>
    public const int MaxDepth = 8;

    private const int HeaderBytes = 2 * sizeof(int);

    /// <summary>Returns the bytes that stand for a message inside another.</summary>
    public static byte[] Write(Outgoing message)
    {
        var manifest = Encoding.UTF8.GetBytes(message.Manifest);
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, message.Serializer);
        BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(int)..], manifest.Length);
        return [.. header, .. manifest, .. message.Data.Span];
    }

    /// <summary>Returns the message that the bytes stand for, or null if they are cut off.</summary>
    public static Payload? Read(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < HeaderBytes)
            return null;
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[sizeof(int)..]);
        if (length < 0 || length > bytes.Length - HeaderBytes)
            return null;
        var manifest = Encoding.UTF8.GetString(bytes.Span.Slice(HeaderBytes, length));
        return new(0, BinaryPrimitives.ReadInt32LittleEndian(bytes.Span), manifest, bytes[(HeaderBytes + length)..]);
    }

    /// <summary>
    /// Returns the value inside up to <see cref="MaxDepth"/> levels of <see cref="Status.Success"/>, or the message
    /// itself if it is none.
    /// </summary>
    public static object? ContentOf(object? message)
    {
        for (var depth = 0; depth < MaxDepth && message is Status.Success success; depth++)
            message = success.Status;
        return message;
    }

    /// <summary>
    /// Returns whether a message may be inside another. Control messages and this library's own messages may not.
    /// </summary>
    public static bool MayBeNested(object message) => !PayloadCodec.IsControlMessage(message)
        && (message.GetType().Assembly != typeof(NestedMessage).Assembly || message.GetType().IsVisible);

    /// <summary>
    /// Returns whether a message is a <see cref="Status.Success"/> that nests too deeply, or holds a forbidden value.
    /// </summary>
    public static bool HasForbiddenContent(object message) =>
        message is Status.Success
        && ContentOf(message) is { } content
        && (content is Status.Success || !MayBeNested(content));
}
