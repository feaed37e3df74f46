using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Serializes and deserializes the application's messages. Uses the serializer that is bound to a message's type.
/// Without such a binding, uses JSON if the type is in the table of known messages. Thread-safe.
/// </summary>
/// <param name="system">The actor system with the serializers.</param>
/// <param name="maxBytes">
/// The maximum size of a message with its manifest that the transport allows in one frame.
/// </param>
/// <param name="messages">The types that may be sent as JSON. Null means no types.</param>
/// <param name="trustsPeers">
/// Whether types that have no bound serializer and cannot be sent as JSON may be sent too, with the serializers that
/// Akka.Remote uses.
/// </param>
internal sealed class PayloadCodec(
    ExtendedActorSystem system, int maxBytes, MessageTable? messages = null, bool trustsPeers = false)
{
    /// <summary>The Akka key that limits the size of a frame.</summary>
    public const string FrameSizeKey = "akka.remote.dot-netty.tcp.maximum-frame-size";

    /// <summary>The key that limits the size of a message in a session.</summary>
    public const string MessageSizeKey = "creto.session.max-message-size";

    /// <summary>
    /// The serializer identifier that marks a message as JSON. Every other message carries the identifier of its Akka
    /// serializer.
    /// </summary>
    public const int JsonMessage = 38_272;

    private const string TrustKey = "creto.session.trusted-peers";
    private const string OrTrust = $" If no peer lies, you can set {TrustKey} = on, on all nodes.";

    private static readonly string FailureName = MessageTable.NameOf(typeof(Status.Failure));

    private readonly AdmittedSerializers _serializers = new(system);
    private readonly Lock _registering = new();
    private volatile KnownTypes _known = new(new(messages ?? MessageTable.Empty), []);

    /// <summary>The maximum size in bytes of a message with its manifest that fits into one frame.</summary>
    public int MaxFrameBytes { get; } = maxBytes;

    /// <summary>The maximum size in bytes of a message in a session, where a message may span many frames.</summary>
    public int MaxMessageBytes { get; init; } = maxBytes;

    /// <summary>
    /// Registers more message types to be sent as JSON, so that they need no serializer of their own.
    /// </summary>
    public void Register(Func<MessageTable, MessageTable> more)
    {
        lock (_registering)
            _known = new(new(more(_known.Json.Table)), []);
    }

    /// <summary>
    /// Returns why a registered type cannot be sent, as a clause for the log, or null if it can be sent.
    /// </summary>
    public string? FlawOf(Type type) =>
        trustsPeers || type.IsAbstract || MemberTypes.IsSimple(type) || _serializers.CanWrite(type)
            ? null
            : _known.Json.ShapeOf(type)?.Flaw;

    /// <summary>Writes a message, or returns the reason why it cannot be sent.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="isPlain">
    /// Whether the message is sent without a session. The type of such a message need not be registered.
    /// </param>
    /// <param name="written">The serialized message, or null if it cannot be sent.</param>
    /// <param name="refusal">A sentence that says why the message cannot be sent, or null if it can be sent.</param>
    public bool TryWrite(object payload, bool isPlain, out Outgoing? written, out string? refusal)
    {
        (written, refusal) = (null, null);
        if (IsControlMessage(payload))
        {
            refusal = $"A {payload.GetType().Name} controls an actor, and is not sent to other nodes.";
            return false;
        }
        try
        {
            var message = isPlain ? WritePlain(payload) : WriteForSession(payload, out refusal);
            if (message?.Bytes <= (isPlain ? MaxFrameBytes : MaxMessageBytes))
                written = message;
            else if (message is not null)
                refusal = TooLarge(payload, message.Bytes, isPlain);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // An exception from the application's serializer is reported to the sender. It must not disturb the
            // circuit.
            refusal = $"A {payload.GetType().Name} cannot be serialized: {e.Message}";
        }
        return written is not null;
    }

    private string TooLarge(object payload, int bytes, bool isPlain) => string.Create(CultureInfo.InvariantCulture,
        $"A {payload.GetType().Name} of {bytes} bytes is too large: a message has at most"
        + $" {(isPlain ? MaxFrameBytes : MaxMessageBytes)}. Send it in smaller messages, or raise"
        + $" {(isPlain ? FrameSizeKey : MessageSizeKey)} on all nodes.");

    private Outgoing? WriteForSession(object payload, out string? refusal)
    {
        refusal = null;
        if (payload is Status.Failure { Cause: var cause })
            return new(JsonMessage, FailureName, JsonSerializer.SerializeToUtf8Bytes(TextOf(cause)), payload);
        if (payload is RefusedReply refused)
            return Write(refused);
        var format = FormatOf(payload.GetType());
        if (format.Writer is var (serializer, number))
            return WriteBy(serializer, number, payload);
        try
        {
            if (format.Shape is { } shape)
                return new(JsonMessage, shape.Name, MessageJson.Write(payload, shape), payload);
            refusal = format.Refusal;
        }
        catch (JsonException e)
        {
            refusal = $"A {payload.GetType().Name} cannot be serialized: {e.Message}";
        }
        return WriteForTrusted(payload, ref refusal);
    }

    // Shortens the reason so that it fits, even if JSON escapes every character.
    private Outgoing Write(RefusedReply reply)
    {
        const int MaxEscapeLength = 6;
        var room = (MaxMessageBytes - RefusedReply.Manifest.Length - "\"\"".Length) / MaxEscapeLength;
        var text = JsonSerializer.SerializeToUtf8Bytes(Shorten(reply.Reason, Math.Min(room, RefusedReply.MaxLength)));
        return new(JsonMessage, RefusedReply.Manifest, text, reply);
    }

    private static string Shorten(string text, int length) => text[..Math.Clamp(length, 0, text.Length)];

    // Falls back to Akka's own serializer if trusted-peers is on and the message cannot be sent as JSON. JSON is tried
    // first because a node with trusted-peers off can read it too. The setting can thus be turned on one node at a
    // time.
    private Outgoing? WriteForTrusted(object payload, ref string? refusal)
    {
        if (!MessageTable.Travels(payload.GetType()))
            refusal = $"A {payload.GetType().Name} stays on its node: it is an INoSerializationVerificationNeeded.";
        else if (!trustsPeers)
            refusal += OrTrust;
        else if (_serializers.AkkaSerializerOf(payload.GetType()) is { } serializer)
        {
            refusal = null;
            return WriteBy(serializer, serializer.Identifier, payload);
        }
        return null;
    }

    private static string TextOf(Exception? cause) => cause switch
    {
        null => "It failed without an exception.",
        PeerFailureException => cause.Message,
        AggregateException { InnerExceptions: [var only] } => TextOf(only),
        _ => $"{cause.GetType().Name}: {cause.Message}",
    };

    private Outgoing WritePlain(object payload)
    {
        var serializer = system.Serialization.FindSerializerFor(payload);
        return WriteBy(serializer, serializer.Identifier, payload);
    }

    private Outgoing WriteBy(Serializer serializer, int number, object payload)
    {
        var data = Serialization.WithTransport(
            system, (serializer, payload), static m => m.serializer.ToBinary(m.payload));
        return new(number, Serialization.ManifestFor(serializer, payload), data, payload);
    }

    /// <summary>Reads a message. Returns null if this node cannot read it, or if peers may not send it.</summary>
    public object? Read(in Payload payload) => Read(payload, out _);

    /// <summary>
    /// Reads a message, or returns null and gives the reason as a clause for the log. The reason may quote text from a
    /// malicious peer.
    /// </summary>
    public object? Read(in Payload payload, out string? refusal)
    {
        refusal = null;
        try
        {
            var message = payload.Serializer == JsonMessage
                ? ReadJson(payload, out refusal)
                : ReadBySerializer(payload, out refusal);
            if (message is not null && !IsControlMessage(message))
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

    private object? ReadBySerializer(in Payload payload, out string? refusal)
    {
        if (_serializers.TryAdmit(payload.Serializer, payload.Manifest, out var reader, out refusal))
            return reader.Read(system, ArrayOf(payload), payload.Manifest);
        if (!trustsPeers)
        {
            refusal += $", and {TrustKey} is off";
            return null;
        }
        refusal = null;
        var message = system.Serialization.Deserialize(ArrayOf(payload), payload.Serializer, payload.Manifest);
        return message is INoSerializationVerificationNeeded ? null : message;
    }

    private object? ReadJson(in Payload payload, out string? refusal)
    {
        refusal = null;
        if (payload.Manifest == FailureName)
            return new Status.Failure(new PeerFailureException(ReadText(payload)));
        if (payload.Manifest == RefusedReply.Manifest)
            return new RefusedReply(Shorten(ReadText(payload), RefusedReply.MaxLength));
        if (_known.Json.Table.Find(payload.Manifest) is not { } type)
        {
            refusal = "this node does not know the type. Add it with RegisterMessage or creto.session.messages";
            return null;
        }
        var format = FormatOf(type);
        refusal = format.Writer is null ? format.Refusal : "only this node has a serializer for this type";
        return format.Shape is { } shape ? MessageJson.Read(payload.Data.Span, shape) : null;
    }

    private static string ReadText(in Payload payload) => JsonSerializer.Deserialize<string>(payload.Data.Span) ?? "";

    // Determines once for each type how its messages are written and read.
    private Format FormatOf(Type type)
    {
        var known = _known;
        return known.Formats.TryGetValue(type, out var format)
            ? format
            : known.Formats.GetOrAdd(type, Find(type, known.Json));
    }

    private Format Find(Type type, MessageJson json)
    {
        if (_serializers.WriterOf(type) is { } writer)
            return new() { Writer = writer };
        return json.ShapeOf(type) switch
        {
            null => new()
            {
                Refusal = $"This node does not know {type.Name} as a message, and has no serializer for it. Add it"
                    + " on both nodes, with RegisterMessage or in creto.session.messages, or name a serializer in"
                    + " akka.actor.serialization-bindings.",
            },
            { Flaw: { } flaw } => new()
            {
                Refusal = $"A {type.Name} needs its own serializer, because {flaw}. Name one in"
                    + " akka.actor.serialization-bindings.",
            },
            var shape => new() { Shape = shape },
        };
    }

    // Copies the bytes if others share them, because a serializer may keep the array that it reads.
    private static byte[] ArrayOf(in Payload payload) =>
        payload.IsUnshared
        && MemoryMarshal.TryGetArray(payload.Data, out var bytes)
        && bytes.Array is { } whole
        && whole.Length == bytes.Count
            ? whole
            : payload.Data.ToArray();

    /// <summary>
    /// Returns whether a message controls actors instead of carrying data. Such messages are never sent.
    /// </summary>
    // If they were allowed, a peer could stop an actor of this node, or use that actor to reach other actors.
    public static bool IsControlMessage(object message) =>
        message is IPossiblyHarmful or IAutoReceivedMessage or ISystemMessage or INotAPayload;

    private sealed record KnownTypes(MessageJson Json, ConcurrentDictionary<Type, Format> Formats);

    // Exactly one of the three properties is set.
    private sealed record Format
    {
        public (Serializer Serializer, int Number)? Writer { get; init; }

        public MessageShape? Shape { get; init; }

        public string? Refusal { get; init; }
    }
}
