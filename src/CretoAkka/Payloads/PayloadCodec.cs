using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Writes and reads the application's messages: by the serializer that the actor system binds to their type, or as JSON
/// if there is none and the type is in the table of known messages. Thread-safe.
/// </summary>
/// <param name="system">The actor system with the serializers.</param>
/// <param name="maxBytes">The maximum size of a message with its manifest, which the transport sets.</param>
/// <param name="messages">The types that need no serializer of their own; null: none.</param>
internal sealed class PayloadCodec(ExtendedActorSystem system, int maxBytes, MessageTable? messages = null)
{
    /// <summary>The Akka key that limits the size of a frame.</summary>
    public const string FrameSizeKey = "akka.remote.dot-netty.tcp.maximum-frame-size";

    /// <summary>
    /// The number that marks a JSON message, where other messages have the number of their serializer.
    /// </summary>
    public const int JsonMessage = 38_272;

    // Akka reserves the numbers up to this one. Most of its serializers create any type that the data names.
    private const int LastOfAkka = 40;
    private const int Protobuf = 2;
    private const int Bytes = 4;
    private const int Primitives = 17;

    // The fallback serializer for types without a binding. It creates any type that the data names, and peers may be
    // malicious.
    private readonly int? _catchAll = CatchAllOf(system);

    private readonly Lock _registering = new();
    private volatile KnownTypes _known = new(messages ?? MessageTable.Empty, []);

    /// <summary>The maximum size in bytes of a message with its manifest.</summary>
    public int MaxBytes => maxBytes;

    /// <summary>Adds types that need no serializer of their own.</summary>
    public void Register(Func<MessageTable, MessageTable> more)
    {
        lock (_registering)
            _known = new(more(_known.Messages), []);
    }

    /// <summary>Writes a message, or returns the reason why it cannot be sent.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="isPlain">Whether it is sent without a session. Then its type needs no registration.</param>
    /// <param name="written">The written message; null if it cannot be sent.</param>
    /// <param name="refusal">The reason as a sentence; null if it can be sent.</param>
    public bool TryWrite(object payload, bool isPlain, out Outgoing? written, out string? refusal)
    {
        (written, refusal) = (null, null);
        if (IsForActorsThemselves(payload))
        {
            refusal = $"A {payload.GetType().Name} controls an actor, and is not sent to other nodes.";
            return false;
        }
        try
        {
            var message = isPlain
                ? WriteBy(system.Serialization.FindSerializerFor(payload), payload)
                : WriteForSession(payload, out refusal);
            if (message?.Bytes <= maxBytes)
                written = message;
            else if (message is not null)
                refusal = TooLarge(payload, message.Bytes);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // An exception from the application's serializer is reported to the sender. It must not disturb the
            // circuit.
            refusal = $"A {payload.GetType().Name} cannot be serialized: {e.Message}";
        }
        return written is not null;
    }

    private string TooLarge(object payload, int bytes) => string.Create(CultureInfo.InvariantCulture,
        $"A {payload.GetType().Name} of {bytes} bytes is too large: a message has at most {maxBytes}."
        + $" Send it in smaller messages, or raise {FrameSizeKey} on all nodes.");

    private Outgoing? WriteForSession(object payload, out string? refusal)
    {
        var format = FormatOf(payload.GetType());
        refusal = format.Refusal;
        if (format.Serializer is { } serializer)
            return WriteBy(serializer, payload);
        return format.Json is { } json
            ? new(JsonMessage, format.Name, MessageJson.Write(payload, json), payload)
            : null;
    }

    private Outgoing WriteBy(Serializer serializer, object payload)
    {
        var data = Serialization.WithTransport(
            system, (serializer, payload), static m => m.serializer.ToBinary(m.payload));
        return new(serializer.Identifier, Serialization.ManifestFor(serializer, payload), data, payload);
    }

    /// <summary>Reads a message; null if this node cannot read it, or if no peer may send it.</summary>
    public object? Read(in Payload payload) => Read(payload, out _);

    /// <summary>
    /// Reads a message, or returns the reason as a clause. The reason may quote text from a malicious peer.
    /// </summary>
    public object? Read(in Payload payload, out string? refusal)
    {
        refusal = null;
        if (IsRefused(payload.Serializer))
        {
            refusal = "its serializer would create any type that the sender names";
            return null;
        }
        try
        {
            var message = payload.Serializer == JsonMessage
                ? ReadJson(payload, out refusal)
                : system.Serialization.Deserialize(ArrayOf(payload), payload.Serializer, payload.Manifest);
            if (message is not null && !IsForActorsThemselves(message))
                return message;
            refusal ??= "it controls actors, or is empty";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The data comes from the network: a newer node may use an unknown manifest, or the bytes may be invalid.
            // Neither may cause an exception here.
            refusal = e.Message;
        }
        return null;
    }

    private object? ReadJson(in Payload payload, out string? refusal)
    {
        if (_known.Messages.Find(payload.Manifest) is not { } type)
        {
            refusal = "this node does not know the type. Add it with RegisterMessage or creto.session.messages";
            return null;
        }
        var format = FormatOf(type);
        refusal = format.Serializer is null ? format.Refusal : "only this node has a serializer for this type";
        return format.Json is { } json ? MessageJson.Read(payload.Data.Span, json) : null;
    }

    // Determines once for each type how its messages are written and read.
    private Format FormatOf(Type type)
    {
        var known = _known;
        return known.Formats.TryGetValue(type, out var format)
            ? format
            : known.Formats.GetOrAdd(type, Find(type, known.Messages));
    }

    private Format Find(Type type, MessageTable known)
    {
        var name = MessageTable.NameOf(type);
        if (SerializerOf(type) is { } serializer)
            return new(name) { Serializer = serializer };
        if (!known.Contains(type))
        {
            return new(name)
            {
                Refusal = $"This node does not know {type.Name} as a message, and has no serializer for it. Add it"
                    + " on both nodes, with RegisterMessage or in creto.session.messages, or name a serializer in"
                    + " akka.actor.serialization-bindings.",
            };
        }
        return new MessageRules(known).FlawOf(type) is { } flaw
            ? new(name)
            {
                Refusal = $"A {type.Name} needs its own serializer, because {flaw}. Name one in"
                    + " akka.actor.serialization-bindings.",
            }
            : new(name) { Json = MessageJson.TypeOf(type) };
    }

    // Returns null if there is no serializer that is safe for messages between peers.
    private Serializer? SerializerOf(Type type)
    {
        try
        {
            var found = system.Serialization.FindSerializerForType(type);
            return IsRefused(found.Identifier) ? null : found;
        }
        catch (SerializationException)
        {
            return null; // Where akka.actor.serialization-settings.allow-unregistered-types is off.
        }
    }

    // Copies the bytes if others share them, because a serializer may keep the array that it reads.
    private static byte[] ArrayOf(in Payload payload) =>
        payload.IsUnshared
        && MemoryMarshal.TryGetArray(payload.Data, out var bytes)
        && bytes.Array is { } whole
        && whole.Length == bytes.Count
            ? whole
            : payload.Data.ToArray();

    private bool IsRefused(int serializer) => serializer == _catchAll
        || serializer is >= 0 and <= LastOfAkka and not (Protobuf or Bytes or Primitives);

    /// <summary>The number of the serializer of types without a binding; null: none.</summary>
    internal static int? CatchAllOf(ExtendedActorSystem system)
    {
        try
        {
            return system.Serialization.FindSerializerForType(typeof(object))?.Identifier;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // The system has none, or does not let it be used.
        }
    }

    /// <summary>
    /// Returns whether a message controls actors instead of carrying data. Such messages are never sent.
    /// </summary>
    // A peer must not be able to stop an actor, or to reach others through it.
    public static bool IsForActorsThemselves(object message) =>
        message is IPossiblyHarmful or IAutoReceivedMessage or ISystemMessage or INotAPayload;

    private sealed record KnownTypes(MessageTable Messages, ConcurrentDictionary<Type, Format> Formats);

    // Exactly one of the three properties is set.
    private sealed record Format(string Name)
    {
        public Serializer? Serializer { get; init; }

        public JsonTypeInfo? Json { get; init; }

        public string? Refusal { get; init; }
    }
}
