using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Authentication;
using CretoAkka.Sessions;
using Google.Protobuf;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>
/// Serializes the messages between nodes with protocol buffers. Each kind of message has its own manifest.
/// </summary>
/// <remarks>Akka creates this serializer from its type name in <c>reference.conf</c>.</remarks>
/// <param name="system">The actor system, which is not needed.</param>
internal sealed class CretoSerializer(ExtendedActorSystem? system) : SerializerWithStringManifest(system!)
{
    /// <summary>The number by which Akka finds this serializer.</summary>
    public const int Number = 38_271;

    private const string HelloManifest = "H";
    private const string WelcomeManifest = "W";
    private const string FrameManifest = "F";
    private const string AcknowledgedManifest = "A";
    private const string UnknownSessionManifest = "S";
    private const string RelayManifest = "R";
    private const string AuthenticatedFrameManifest = "FC";
    private const string AuthenticatedAcknowledgedManifest = "AC";
    private const string PrimaryReportManifest = "P";
    private const string AuthenticatedPrimaryReportManifest = "PC";
    private const string DetouredManifest = "D";
    private const string AuthenticatedDetouredManifest = "DC";
    private const string OpenStreamManifest = "L";

    /// <summary>The serializer for messages that do not pass Akka.Remote.</summary>
    public static CretoSerializer Shared { get; } = new(null);

    /// <inheritdoc/>
    public override int Identifier => Number;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        Frame { Key: null } => FrameManifest,
        Acknowledged { Key: null } => AcknowledgedManifest,
        Frame or AuthenticatedFrame => AuthenticatedFrameManifest,
        Acknowledged or AuthenticatedAcknowledged => AuthenticatedAcknowledgedManifest,
        PrimaryReport { Key: null } => PrimaryReportManifest,
        PrimaryReport or AuthenticatedPrimaryReport => AuthenticatedPrimaryReportManifest,
        Detoured { Key: null } => DetouredManifest,
        IDetoured => AuthenticatedDetouredManifest,
        Hello => HelloManifest,
        Welcome => WelcomeManifest,
        UnknownSession => UnknownSessionManifest,
        RelayedMessage => RelayManifest,
        OpenStream => OpenStreamManifest,
        _ => throw new ArgumentException($"{o.GetType()} is not a message of a session.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => obj switch
    {
        Frame m => Encode(m),
        Acknowledged m => Encode(m),
        Hello m => Encode(WireMapping.ToWire(m)),
        Welcome m => Encode(WireMapping.ToWire(m)),
        UnknownSession m => Encode(WireMapping.ToWire(m)),
        RelayedMessage m => Encode(WireMapping.ToWire(m)),
        OpenStream m => Encode(WireMapping.ToWire(m)),
        AuthenticatedFrame m => m.Bytes.ToArray(),
        AuthenticatedAcknowledged m => m.Bytes.ToArray(),
        PrimaryReport m => Encode(WireMapping.ToWire(m), m.Key),
        Detoured m => Encode(WireMapping.ToWire(m), m.Key),
        AuthenticatedDetoured m => m.Bytes.ToArray(),
        AuthenticatedPrimaryReport m => m.Bytes.ToArray(),
        _ => throw new ArgumentException($"{obj.GetType()} is not a message of a session.", nameof(obj)),
    };

    /// <summary>Returns the length that <see cref="Write"/> needs for a frame.</summary>
    public static int SizeOf(Frame frame) => FrameCodec.SizeOf(frame) + TrailerSize(frame.Key);

    /// <summary>Serializes a frame in place.</summary>
    public static void Write(Frame frame, Span<byte> bytes)
    {
        FrameCodec.Write(frame, bytes);
        Sign(bytes, frame.Key);
    }

    /// <inheritdoc/>
    /// <exception cref="SerializationException">The bytes are not a valid message.</exception>
    public override object FromBinary(byte[] bytes, string manifest) => ReadOwned(bytes, manifest);

    /// <summary>Reads a message that may keep its bytes.</summary>
    /// <exception cref="SerializationException">The bytes are not a valid message.</exception>
    public static object ReadOwned(ReadOnlyMemory<byte> bytes, string manifest)
    {
        try
        {
            return Read(bytes, manifest);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new SerializationException($"A message of a session cannot be read: {e.Message}", e);
        }
    }

    /// <summary>
    /// Reads a message from a buffer that the caller will reuse. For a frame, only the payloads are copied.
    /// </summary>
    public static object ReadBorrowed(ReadOnlySpan<byte> bytes, string manifest) => manifest == FrameManifest
        ? FrameCodec.ReadBorrowed(bytes) ?? throw InvalidFrame()
        : ReadOwned(bytes.ToArray(), manifest);

    private static SerializationException InvalidFrame() =>
        new("A message of a session cannot be read: a field of the frame is cut off or invalid.");

    private static byte[] Encode(Frame frame)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(SizeOf(frame));
        Write(frame, bytes);
        return bytes;
    }

    private static byte[] Encode(Acknowledged ack)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(AckCodec.SizeOf(ack));
        var writer = new FieldWriter(bytes);
        AckCodec.Write(ref writer, ack);
        Sign(bytes, ack.Key);
        return bytes;
    }

    private static byte[] Encode(IMessage message, SessionKey? key = null)
    {
        var size = message.CalculateSize();
        var bytes = GC.AllocateUninitializedArray<byte>(size + TrailerSize(key));
        message.WriteTo(bytes.AsSpan(0, size));
        Sign(bytes, key);
        return bytes;
    }

    private static int TrailerSize(SessionKey? key) => key is null ? 0 : Mac.Trailer;

    private static void Sign(Span<byte> bytes, SessionKey? key)
    {
        if (key is not null)
            Mac.Sign(bytes, key);
    }

    private static object Read(ReadOnlyMemory<byte> bytes, string manifest) => manifest switch
    {
        FrameManifest => FrameCodec.Read(bytes) ?? throw InvalidFrame(),
        AcknowledgedManifest => AckCodec.Read(bytes.Span),
        HelloManifest => WireMapping.FromWire(Proto.Hello.Parser.ParseFrom(bytes.Span)),
        WelcomeManifest => WireMapping.FromWire(Proto.Welcome.Parser.ParseFrom(bytes.Span)),
        UnknownSessionManifest => WireMapping.FromWire(Proto.UnknownSession.Parser.ParseFrom(bytes.Span)),
        RelayManifest => WireMapping.FromWire(Proto.Relay.Parser.ParseFrom(bytes.Span)),
        AuthenticatedFrameManifest => UnverifiedFrame(bytes),
        AuthenticatedAcknowledgedManifest => UnverifiedAck(bytes),
        PrimaryReportManifest => WireMapping.FromWire(Proto.PrimaryReport.Parser.ParseFrom(bytes.Span)),
        AuthenticatedPrimaryReportManifest => UnverifiedReport(bytes),
        DetouredManifest => WireMapping.FromWire(Proto.Detoured.Parser.ParseFrom(bytes.Span)),
        AuthenticatedDetouredManifest => UnverifiedDetoured(bytes),
        OpenStreamManifest => WireMapping.FromWire(Proto.OpenStream.Parser.ParseFrom(bytes.Span)),
        _ => new Unknown(Proto.Header.Parser.ParseFrom(bytes.Span).From), // Only newer nodes know this kind.
    };

    private static AuthenticatedFrame UnverifiedFrame(ReadOnlyMemory<byte> bytes)
    {
        var header = Mac.Header(bytes.Span);
        return new(header.From, header.Nonce, bytes)
        {
            Ack = header.Ack.IsEmpty ? null : UnverifiedAck(header.Ack.Memory),
        };
    }

    private static AuthenticatedAcknowledged UnverifiedAck(ReadOnlyMemory<byte> bytes)
    {
        var header = Mac.Header(bytes.Span);
        return new(header.From, header.Nonce, bytes);
    }

    private static AuthenticatedDetoured UnverifiedDetoured(ReadOnlyMemory<byte> bytes)
    {
        var header = Mac.Header(bytes.Span);
        return new(header.From, header.Nonce, bytes);
    }

    private static AuthenticatedPrimaryReport UnverifiedReport(ReadOnlyMemory<byte> bytes)
    {
        var header = Mac.Header(bytes.Span);
        return new(header.From, header.Nonce, bytes);
    }
}
