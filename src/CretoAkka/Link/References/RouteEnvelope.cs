using System.Buffers.Binary;
using System.Buffers.Text;
using CretoAkka.Payloads;

namespace CretoAkka.References;

/// <summary>
/// A header that identifies the sender and the recipient of a message. The envelope is prepended to the manifest rather
/// than to the payload, so all peers can share the serialized bytes of a broadcast. A peer can forge every field.
/// </summary>
/// <param name="Serializer">The ID of the serializer of the wrapped message.</param>
/// <param name="From">
/// The token that identifies the sending actor on its own node. 0 if the message has no sender.
/// </param>
/// <param name="FromPath">
/// The hash of the sender's path. The receiving node uses it to recognize that the sender is the peer's target actor.
/// </param>
/// <param name="To">
/// For a reply, the <c>From</c> token of the request. 0 if the message is for the receiving node's target actor.
/// </param>
/// <param name="IsAsk">Whether the sender is an <c>Ask</c>, which accepts only one reply.</param>
internal readonly record struct RouteEnvelope(int Serializer, ulong From, ulong FromPath, ulong To, bool IsAsk)
{
    /// <summary>
    /// The serializer ID that marks a message with an envelope. It is sent instead of the ID of the real serializer.
    /// </summary>
    public const int Number = 38_273;

    /// <summary>The length of an encoded envelope, in characters.</summary>
    public const int Characters = Bytes / 3 * 4;

    // The layout is From, FromPath, To, Serializer and two bytes of flags, all little-endian. 30 bytes encode to Base64
    // without padding.
    private const int Bytes = 30;

    /// <summary>Whether the sender's node can report the end of the sender, see <see cref="WatchNotice"/>.</summary>
    public bool CanBeWatched { get; init; }

    /// <summary>Returns how many bytes the envelope of a route may add to a message.</summary>
    public static int SizeFor(Route? route) => route is null ? 0 : Characters;

    /// <summary>
    /// Returns the 64-bit FNV-1a hash of a path that has no address. The hash is the same in every process.
    /// </summary>
    public static ulong HashOf(string path)
    {
        var hash = 0xcbf29ce484222325;
        foreach (var c in path)
            hash = unchecked((hash ^ c) * 0x100000001b3);
        return hash;
    }

    /// <summary>Returns <see cref="To"/> of a message from a peer, or 0 if the message is no reply.</summary>
    public static ulong RecipientOf(in Payload message) =>
        message.Serializer == Number && Read(message.Manifest) is var (envelope, _) ? envelope.To : 0;

    /// <summary>Returns a message's manifest with this envelope prepended.</summary>
    public string Write(string manifest)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, From);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], FromPath);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], To);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[24..], Serializer);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[28..], (ushort)((IsAsk ? 1 : 0) | (CanBeWatched ? 2 : 0)));
        Span<char> text = stackalloc char[Characters];
        Base64Url.EncodeToChars(bytes, text);
        return string.Concat(text, manifest);
    }

    /// <summary>
    /// Splits a manifest into the envelope and the original manifest. Returns null if it does not start with a valid
    /// envelope.
    /// </summary>
    public static (RouteEnvelope Envelope, string Manifest)? Read(string manifest)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        if (manifest.Length < Characters)
            return null;
        Base64Url.DecodeFromChars(manifest.AsSpan(0, Characters), bytes, out _, out var written);
        if (written != Bytes)
            return null;
        var envelope = new RouteEnvelope(
            BinaryPrimitives.ReadInt32LittleEndian(bytes[24..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
            (bytes[28] & 1) != 0)
        {
            CanBeWatched = (bytes[28] & 2) != 0,
        };
        return (envelope, manifest[Characters..]);
    }
}

/// <summary>An outgoing message that has a sender, or a recipient other than the target.</summary>
internal sealed record RoutedMessage : Outgoing
{
    /// <summary>Adds a route to a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="route">The sender and the recipient of the message.</param>
    /// <param name="header">The serializer ID and the manifest with which the message is sent.</param>
    public RoutedMessage(Outgoing message, Route route, (int Serializer, string Manifest) header)
        : base(message)
    {
        (Route, Header) = (route, header);
        Bytes += header.Manifest.Length - message.Manifest.Length;
    }

    /// <summary>The sender and the recipient.</summary>
    public Route Route { get; }

    /// <summary>The path in the message's <see cref="PathHeader"/>. Null if it has none.</summary>
    public string? Path { get; init; }

    /// <summary>The latest process of the peer that was known when the message was queued.</summary>
    public long LatestProcess { get; set; }

    private (int Serializer, string Manifest) Header { get; }

    /// <summary>Returns the serializer ID and the manifest of a message, with its envelope if it has one.</summary>
    public static (int Serializer, string Manifest) HeaderOf(Outgoing message) =>
        message is RoutedMessage routed ? routed.Header : (message.Serializer, message.Manifest);
}
