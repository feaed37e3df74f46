using System.Runtime.InteropServices;
using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>Reads the messages of peers, which may lie. Thread-safe.</summary>
internal sealed class PayloadReader(ExtendedActorSystem system, MessageFormats formats, bool trustsPeers)
{
    /// <summary>
    /// Reads a message, or returns null and gives the reason as a clause for the log. The reason may quote text from a
    /// malicious peer.
    /// </summary>
    public object? Read(in Payload payload, out string? refusal) =>
        ReadAt(payload, depth: 0, out refusal);

    private object? ReadAt(in Payload payload, int depth, out string? refusal)
    {
        var isNested = depth > 0;
        try
        {
            var message = payload.Serializer == PayloadCodec.JsonMessage
                ? ReadJson(payload, depth, out refusal)
                : ReadBySerializer(payload, isNested, out refusal);
            if (message is not null
                && (isNested ? NestedMessage.MayBeNested(message) : !PayloadCodec.IsControlMessage(message))
                && !NestedMessage.HasForbiddenContent(message))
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

    private object? ReadBySerializer(in Payload payload, bool isNested, out string? refusal)
    {
        if (formats.Serializers.TryAdmit(payload.Serializer, payload.Manifest, out var reader, out refusal))
            return reader.Read(system, ArrayOf(payload), payload.Manifest);
        if (!formats.Serializers.Has(payload.Serializer) && payload.Serializer != AdmittedSerializers.Protobuf)
        {
            refusal = FormattableString.Invariant($"this node has no serializer {payload.Serializer}.")
                + " List and bind it as the sender does";
            return null;
        }
        if (isNested)
            return null; // An honest sender nests only messages that need no trust.
        if (!trustsPeers)
        {
            refusal += $", and {PayloadCodec.TrustKey} is off";
            return null;
        }
        refusal = null;
        var message = system.Serialization.Deserialize(ArrayOf(payload), payload.Serializer, payload.Manifest);
        return message is INoSerializationVerificationNeeded ? null : message;
    }

    private object? ReadJson(in Payload payload, int depth, out string? refusal)
    {
        refusal = null;
        if (payload.Manifest == PayloadCodec.FailureName)
            return new Status.Failure(new PeerFailureException(ReadText(payload)));
        if (payload.Manifest == PayloadCodec.SuccessName)
            return ReadSuccess(payload.Data, depth + 1, out refusal);
        if (payload.Manifest == RefusedReply.Manifest)
            return new RefusedReply(ReadText(payload)).Shortened();
        if (payload.Manifest == WatchNotice.Manifest && depth == 0)
            return new WatchNotice(HasEnded: payload.Data.Span is [1]);
        if (trustsPeers)
            formats.RegisterByName(payload.Manifest);
        return formats.ShapeOf(payload.Manifest, out refusal) is { } shape
            ? MessageJson.Read(payload.Data, shape)
            : null;
    }

    private Status.Success? ReadSuccess(ReadOnlyMemory<byte> data, int depth, out string? refusal)
    {
        refusal = null;
        if (depth > NestedMessage.MaxDepth)
            refusal = "it nests too deeply";
        else if (data.IsEmpty)
            return new(null);
        else if (NestedMessage.Read(data) is not { } nested)
            refusal = "its content is cut off";
        else if (ReadAt(nested, depth, out refusal) is { } content)
            return new(content);
        return null;
    }

    private static string ReadText(in Payload payload) => TextJson.Read(payload.Data.Span);

    // Copies the bytes if others share them, because a serializer may keep the array that it reads.
    private static byte[] ArrayOf(in Payload payload) =>
        payload.IsUnshared
        && MemoryMarshal.TryGetArray(payload.Data, out var bytes)
        && bytes.Array is { } whole
        && whole.Length == bytes.Count
            ? whole
            : payload.Data.ToArray();
}
