using System.Runtime.Serialization;
using CretoAkka.Authentication;
using CretoAkka.Sessions;
using Google.Protobuf;

namespace CretoAkka.Wire;

/// <summary>
/// Writes and verifies the message authentication code (MAC) of session messages. The code is appended as Protobuf
/// field 15, and covers all bytes before that field.
/// </summary>
internal static class Mac
{
    // The Protobuf tag of field 15, length-delimited. The tag is followed by one length byte and the code.
    private const byte Field = (15 << 3) | 2;

    /// <summary>The number of bytes that the code adds to a message.</summary>
    public const int Trailer = 2 + SessionKey.CodeLength;

    private static readonly MessageParser<Proto.AuthenticatedHeader> Headers =
        Proto.AuthenticatedHeader.Parser.WithDiscardUnknownFields(true);

    /// <summary>Computes the code of a message, and writes it into the last <see cref="Trailer"/> bytes.</summary>
    public static void Sign(Span<byte> bytes, SessionKey key)
    {
        bytes[^Trailer] = Field;
        bytes[^(Trailer - 1)] = SessionKey.CodeLength;
        key.Code(bytes[..^Trailer], bytes[^SessionKey.CodeLength..]);
    }

    /// <summary>
    /// Reads only the sender's name and the session's nonce, which together identify the key for the MAC, and the bytes
    /// of an acknowledgement that rides on the message.
    /// </summary>
    /// <exception cref="SerializationException">The message does not end with a MAC.</exception>
    /// <exception cref="InvalidProtocolBufferException">The message cannot be decoded.</exception>
    public static Proto.AuthenticatedHeader Header(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < Trailer || bytes[^Trailer] != Field || bytes[^(Trailer - 1)] != SessionKey.CodeLength)
            throw new SerializationException("The authentication code at the end of the message is missing.");
        return Headers.ParseFrom(bytes);
    }

    /// <summary>Returns whether the MAC at the end of a message is valid.</summary>
    public static bool Verify(SessionKey key, ReadOnlyMemory<byte> bytes) =>
        key.Matches(bytes.Span[..^Trailer], bytes.Span[^SessionKey.CodeLength..]);

    /// <summary>Decodes a frame. Call <see cref="Verify"/> first.</summary>
    /// <returns>The frame, or null if the bytes are malformed.</returns>
    public static SessionProtocol.Frame? Frame(SessionProtocol.AuthenticatedFrame message) =>
        FrameCodec.Read(message.Bytes[..^Trailer]);

    /// <summary>Decodes a report about failing peers. Call <see cref="Verify"/> first.</summary>
    /// <returns>The report, or null if the bytes are malformed.</returns>
    public static SessionProtocol.PrimaryReport? PrimaryReport(SessionProtocol.AuthenticatedPrimaryReport message) =>
        Parse(Proto.PrimaryReport.Parser, message.Bytes) is { } report ? WireMapping.FromWire(report) : null;

    /// <summary>Decodes one hop of a detour. Call <see cref="Verify"/> first.</summary>
    /// <returns>The message, or null if the bytes are malformed.</returns>
    public static SessionProtocol.Detoured? Detoured(SessionProtocol.AuthenticatedDetoured message) =>
        Parse(Proto.Detoured.Parser, message.Bytes) is { } detoured ? WireMapping.FromWire(detoured) : null;

    /// <summary>Decodes an acknowledgement. Call <see cref="Verify"/> first.</summary>
    /// <returns>The acknowledgement, or null if the bytes are malformed.</returns>
    public static SessionProtocol.Acknowledged? Acknowledged(SessionProtocol.AuthenticatedAcknowledged message)
    {
        try
        {
            return AckCodec.Read(message.Bytes.Span[..^Trailer], message.From);
        }
        catch (SerializationException)
        {
            return null;
        }
    }

    private static T? Parse<T>(MessageParser<T> parser, ReadOnlyMemory<byte> bytes)
        where T : class, IMessage<T>
    {
        try
        {
            return parser.ParseFrom(bytes.Span[..^Trailer]);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
