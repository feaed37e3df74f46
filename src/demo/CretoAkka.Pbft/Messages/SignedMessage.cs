using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Messages;

/// <summary>
/// A message with its exact encoding and a signature over it. An instance is well-formed, but its signature must still
/// be verified with <see cref="IsValid"/>. Compared by its bytes. Immutable and thread-safe.
/// </summary>
/// <remarks>Wire format: body length (2 bytes), body, signature length (1 byte), signature.</remarks>
public sealed class SignedMessage : IEquatable<SignedMessage>
{
    // The placeholder that a failed reader returns. It never leaves the decoder.
    internal static readonly SignedMessage Unread = new(new Request("", 0, default), default, default, default);

    // The length prefixes of the body and the signature.
    private const int EnvelopeBytes = sizeof(ushort) + sizeof(byte);

    private readonly Bytes _body;

    private SignedMessage(ProtocolMessage message, Bytes encoded, Bytes body, Bytes signature)
    {
        Message = message;
        Encoded = encoded;
        _body = body;
        Signature = signature;
    }

    /// <summary>The decoded message.</summary>
    public ProtocolMessage Message { get; }

    /// <summary>The claimed signer: the sender named in the signed bytes.</summary>
    public string Signer => Message.Sender;

    /// <summary>The wire encoding.</summary>
    public Bytes Encoded { get; }

    /// <summary>The signature, which may be invalid.</summary>
    public Bytes Signature { get; }

    /// <summary>Writes and signs a message.</summary>
    /// <exception cref="ArgumentException">A field is out of bounds, or the signer is not the sender.</exception>
    public static SignedMessage Sign(ProtocolMessage message, ISigner signer)
    {
        if (signer.Id != message.Sender)
            throw new ArgumentException($"{signer.Id} cannot sign for {message.Sender}", nameof(signer));

        var body = MessageCodec.Encode(message);
        var signature = signer.Sign(body);
        var writer = new ByteWriter(body.Length + signature.Length + EnvelopeBytes);
        writer.Envelope(body, signature);
        return new(message, new(writer.ToArray()), new(body), new(signature));
    }

    /// <summary>Decodes a copy of untrusted bytes. Never throws, and does not verify the signature.</summary>
    /// <param name="frame">One message and nothing else.</param>
    /// <param name="message">The message, if decoding succeeded.</param>
    /// <param name="error">The error, if decoding failed.</param>
    public static bool TryDecode(
        ReadOnlySpan<byte> frame,
        [NotNullWhen(true)] out SignedMessage? message,
        out DecodeError error)
    {
        message = null;
        if (frame.Length > MessageLimits.Frame)
        {
            error = DecodeError.TooLarge;
            return false;
        }

        if (!TryRead(frame.ToArray(), null, out var length, out var read, out error))
            return false;
        if (length != frame.Length)
            error = DecodeError.TrailingBytes;
        else
            message = read;
        return message is not null;
    }

    internal static bool TryRead(
        ReadOnlyMemory<byte> source,
        MessageKind? expected,
        out int length,
        [NotNullWhen(true)] out SignedMessage? message,
        out DecodeError error)
    {
        var reader = new ByteReader(source);
        var body = reader.Block(MessageLimits.Frame - 1);
        var signature = new Bytes(reader.Take(SignatureLength(ref reader)));
        length = reader.Position;
        error = reader.Error;
        message = !reader.Failed && MessageCodec.TryDecode(body.Memory, expected, out var content, out error)
            ? new(content, new(source[..length]), body, signature)
            : null;
        return message is not null;
    }

    private static int SignatureLength(ref ByteReader reader)
    {
        var length = reader.Byte();
        if (length > MessageLimits.Signature)
            reader.Fail(DecodeError.OutOfBounds);
        return length;
    }

    /// <summary>Whether the signer signed exactly these bytes. Costs one verification each time.</summary>
    public bool IsValid(IVerifier verifier) => verifier.Verify(Signer, _body.Span, Signature.Span);

    /// <summary>The digest of body and signature.</summary>
    public Digest ComputeDigest() => Digest.Of(Encoded.Span);

    /// <inheritdoc/>
    public bool Equals(SignedMessage? other) => other is not null && Encoded == other.Encoded;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as SignedMessage);

    /// <inheritdoc/>
    public override int GetHashCode() => Encoded.GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Message.Kind} of {Signer}");
}
