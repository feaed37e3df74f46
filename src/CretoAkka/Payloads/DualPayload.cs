using System.Buffers;
using System.Buffers.Text;
using Google.Protobuf;

namespace CretoAkka.Payloads;

/// <summary>
/// Puts two forms of one value into a payload, for a node with <c>trusted-peers = on</c>. Akka's form comes first,
/// because nodes of 1.0.0 read no other. The checked form follows where Akka's serializer ignores it: in a comment of
/// its JSON, or in an unknown field of its Protobuf.
/// </summary>
/// <remarks>
/// A message is written before its receiver is known, so the sender cannot choose. Akka's form alone would not do: it
/// turns an enum into a <see cref="long"/> and a <see cref="Guid"/> into a string, and a node that has the setting
/// still off refuses it. For an <see cref="ExtendedShapes">extended shape</see> the checked form is only a fallback,
/// and has a mark that hides it from nodes of 1.1.0, which might read a part of it.
/// </remarks>
internal static class DualPayload
{
    private const int AkkaJson = 1;
    private const int AkkaMisc = 16;
    private const string AkkaSuccess = "STS";
    private const int UnknownField = 38_272;

    // Akka's JSON escapes each line break in a text, and its Protobuf never ends in Base64, so the content of a message
    // cannot imitate the checked form.
    private static ReadOnlySpan<byte> Marker => "\n//creto:"u8;

    private static ReadOnlySpan<byte> FallbackMarker => "\n//creto:!"u8;

    /// <summary>Returns a payload with both forms, or null if Akka's form has no place for the other.</summary>
    public static Outgoing? Join(Outgoing byAkka, Outgoing checkedForm, bool isFallback = false)
    {
        if (!HasPlace(byAkka.Serializer, byAkka.Manifest))
            return null;
        var nested = NestedMessage.Write(checkedForm);
        var marker = isFallback ? FallbackMarker : Marker;
        var trailer = new byte[marker.Length + Base64.GetMaxEncodedToUtf8Length(nested.Length)];
        marker.CopyTo(trailer);
        Base64.EncodeToUtf8(nested, trailer.AsSpan(marker.Length), out _, out _);
        var header = byAkka.Serializer == AkkaMisc ? FieldHeader(trailer.Length) : [];
        byte[] data = [.. byAkka.Data.Span, .. header, .. trailer];
        return new(byAkka.Serializer, byAkka.Manifest, data, byAkka.Message);
    }

    /// <summary>Returns the checked form in a payload, or null if the payload has none.</summary>
    public static Payload? CheckedFormOf(in Payload payload, out bool isFallback)
    {
        var at = HasPlace(payload.Serializer, payload.Manifest) ? payload.Data.Span.LastIndexOf(Marker) : -1;
        isFallback = at >= 0 && payload.Data.Span[at..].StartsWith(FallbackMarker);
        if (at < 0)
            return null;
        var text = payload.Data.Span[(at + (isFallback ? FallbackMarker : Marker).Length)..];
        var nested = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
        return Base64.DecodeFromUtf8(text, nested, out _, out var length) == OperationStatus.Done
            ? NestedMessage.Read(nested.AsMemory(0, length))
            : null;
    }

    private static bool HasPlace(int serializer, string manifest) =>
        (serializer, manifest) is (AkkaJson, "") or (AkkaMisc, AkkaSuccess);

    private static byte[] FieldHeader(int length)
    {
        var header = new byte[
            CodedOutputStream.ComputeTagSize(UnknownField) + CodedOutputStream.ComputeLengthSize(length)];
        using var output = new CodedOutputStream(header);
        output.WriteTag(UnknownField, WireFormat.WireType.LengthDelimited);
        output.WriteLength(length);
        return header;
    }
}
