using System.Buffers.Binary;
using System.Buffers.Text;
using Akka.Actor;
using CretoAkka.Payloads;

namespace CretoAkka.Senders;

/// <summary>
/// What a message says about its sender and its recipient. It travels in front of the manifest, so the bytes of a
/// broadcast are still shared by all peers. A peer may forge every field.
/// </summary>
/// <param name="Serializer">The number of the message's own serializer.</param>
/// <param name="From">The token of the sender; 0: there is no sender.</param>
/// <param name="FromPath">The hash of the sender's path, by which the receiver recognizes its target actor.</param>
/// <param name="To">The token of the recipient; 0: the target actor.</param>
/// <param name="IsAsk">Whether the sender takes one reply only.</param>
internal readonly record struct RouteEnvelope(int Serializer, ulong From, ulong FromPath, ulong To, bool IsAsk)
{
    /// <summary>The number that marks a message with an envelope, in place of that of its serializer.</summary>
    public const int Number = 38_273;

    /// <summary>The lowest wire version that reads envelopes.</summary>
    public const int MinVersion = 4;

    /// <summary>The size of an envelope.</summary>
    public const int Characters = Bytes / 3 * 4;

    // Little-endian: From, FromPath, To, Serializer, and two bytes of flags. In Base64 it has no padding.
    private const int Bytes = 30;

    /// <summary>Returns how many bytes the envelope of a route may add to a message.</summary>
    public static int SizeFor(Route? route) => route is null ? 0 : Characters;

    /// <summary>Returns the 64-bit FNV-1a hash of a path without an address. It is the same in every process.</summary>
    public static ulong HashOf(string path) =>
        path.Aggregate(0xcbf29ce484222325, static (hash, c) => unchecked((hash ^ c) * 0x100000001b3));

    /// <summary>Returns the hash of a path, whatever its address.</summary>
    public static ulong HashOf(ActorPath path) => HashOf("/" + string.Join('/', path.Elements));

    /// <summary>Returns whether a message of a peer is for another actor than the target.</summary>
    public static bool IsReply(int serializer, string manifest) =>
        serializer == Number && Read(manifest) is { Envelope.To: not 0 };

    /// <summary>Returns the manifest of a message in this envelope.</summary>
    public string Write(string manifest)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, From);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], FromPath);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], To);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[24..], Serializer);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[28..], IsAsk ? (ushort)1 : (ushort)0);
        Span<char> text = stackalloc char[Characters];
        Base64Url.EncodeToChars(bytes, text);
        return string.Concat(text, manifest);
    }

    /// <summary>Returns the envelope at the start of a manifest, and the rest; null if there is none.</summary>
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
            (bytes[28] & 1) != 0);
        return (envelope, manifest[Characters..]);
    }
}

/// <summary>A message to a peer that has a sender, or is a reply.</summary>
internal sealed record RoutedMessage : Outgoing
{
    /// <summary>Adds a route to a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="route">The route.</param>
    /// <param name="enveloped">The manifest with the envelope; null: the message needs none.</param>
    public RoutedMessage(Outgoing message, Route route, string? enveloped)
        : base(message)
    {
        (Route, Enveloped) = (route, enveloped);
        Bytes += enveloped is null ? 0 : RouteEnvelope.Characters;
    }

    /// <summary>The sender and the recipient.</summary>
    public Route Route { get; }

    private string? Enveloped { get; }

    /// <summary>
    /// Returns the number and the manifest under which a message is sent. The version of the peer is often not known
    /// while the message is queued.
    /// </summary>
    public static (int Serializer, string Manifest) HeaderOf(Outgoing message, int? version) =>
        message is RoutedMessage { Enveloped: { } enveloped } && version >= RouteEnvelope.MinVersion
            ? (RouteEnvelope.Number, enveloped)
            : (message.Serializer, message.Manifest);
}
