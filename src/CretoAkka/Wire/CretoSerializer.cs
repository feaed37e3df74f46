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
/// <param name="system">The actor system. May be null in tests that only compare bytes.</param>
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

    // Whether this serializer imitates a node of the next wire version.
    private bool IsNext => NextVersion.IsImitatedBy(system);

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
        Unknown when IsNext => NextVersion.Manifest,
        _ => throw new ArgumentException($"{o.GetType()} is not a message of a session.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => Write(obj, 0);

    /// <summary>
    /// Serializes a message. The result starts with <paramref name="room"/> spare bytes, which the caller must fill.
    /// </summary>
    public byte[] Write(object obj, int room) => obj switch
    {
        Frame m => Encode(m, room),
        Acknowledged m => Encode(m, room),
        Hello m => Encode(WireMapping.ToWire(m), room),
        Welcome m => Encode(WireMapping.ToWire(m), room),
        UnknownSession m => Encode(WireMapping.ToWire(m), room),
        RelayedMessage m => Encode(WireMapping.ToWire(m), room),
        Unknown m when IsNext => Encode(NextVersion.HeaderOf(m), room),
        AuthenticatedFrame m => [.. new byte[room], .. m.Bytes.Span],
        AuthenticatedAcknowledged m => [.. new byte[room], .. m.Bytes.Span],
        PrimaryReport m => Encode(WireMapping.ToWire(m), room, m.Key),
        Detoured m => Encode(WireMapping.ToWire(m), room, m.Key),
        AuthenticatedDetoured m => [.. new byte[room], .. m.Bytes.Span],
        AuthenticatedPrimaryReport m => [.. new byte[room], .. m.Bytes.Span],
        _ => throw new ArgumentException($"{obj.GetType()} is not a message of a session.", nameof(obj)),
    };

    /// <inheritdoc/>
    /// <exception cref="SerializationException">The bytes are not a valid message.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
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
    public object ReadBorrowed(ReadOnlySpan<byte> bytes, string manifest) => manifest == FrameManifest
        ? FrameCodec.ReadBorrowed(bytes) ?? throw InvalidFrame()
        : FromBinary(bytes.ToArray(), manifest);

    private static SerializationException InvalidFrame() =>
        new("A message of a session cannot be read: a field of the frame is cut off or invalid.");

    private byte[] Encode(Frame frame, int room)
    {
        var extra = IsNext ? NextVersion.Field : [];
        return Finish(FrameCodec.Write(frame, room, TrailerSize(extra, frame.Key)), room, extra, frame.Key);
    }

    private byte[] Encode(Acknowledged ack, int room)
    {
        var extra = IsNext ? NextVersion.Field : [];
        var bytes = GC.AllocateUninitializedArray<byte>(room + AckCodec.SizeOf(ack) + extra.Length);
        var writer = new FieldWriter(bytes.AsSpan(room));
        AckCodec.Write(ref writer, ack);
        return Finish(bytes, room, extra, ack.Key);
    }

    private byte[] Encode(IMessage message, int room, SessionKey? key = null)
    {
        var extra = IsNext ? NextVersion.Field : [];
        var size = message.CalculateSize();
        var bytes = GC.AllocateUninitializedArray<byte>(room + size + TrailerSize(extra, key));
        message.WriteTo(bytes.AsSpan(room, size));
        return Finish(bytes, room, extra, key);
    }

    private static int TrailerSize(ReadOnlySpan<byte> extra, SessionKey? key) =>
        extra.Length + (key is null ? 0 : Mac.Trailer);

    private static byte[] Finish(byte[] bytes, int room, ReadOnlySpan<byte> extra, SessionKey? key)
    {
        extra.CopyTo(bytes.AsSpan(^TrailerSize(extra, key)));
        if (key is not null)
            Mac.Sign(bytes.AsSpan(room), key);
        return bytes;
    }

    private static object Read(byte[] bytes, string manifest) => manifest switch
    {
        FrameManifest => FrameCodec.Read(bytes) ?? throw InvalidFrame(),
        AcknowledgedManifest => AckCodec.Read(bytes),
        HelloManifest => WireMapping.FromWire(Proto.Hello.Parser.ParseFrom(bytes)),
        WelcomeManifest => WireMapping.FromWire(Proto.Welcome.Parser.ParseFrom(bytes)),
        UnknownSessionManifest => WireMapping.FromWire(Proto.UnknownSession.Parser.ParseFrom(bytes)),
        RelayManifest => WireMapping.FromWire(Proto.Relay.Parser.ParseFrom(bytes)),
        AuthenticatedFrameManifest => UnverifiedFrame(bytes),
        AuthenticatedAcknowledgedManifest => UnverifiedAck(bytes),
        PrimaryReportManifest => WireMapping.FromWire(Proto.PrimaryReport.Parser.ParseFrom(bytes)),
        AuthenticatedPrimaryReportManifest => UnverifiedReport(bytes),
        DetouredManifest => WireMapping.FromWire(Proto.Detoured.Parser.ParseFrom(bytes)),
        AuthenticatedDetouredManifest => UnverifiedDetoured(bytes),
        _ => new Unknown(Proto.Header.Parser.ParseFrom(bytes).From), // A kind of message that only newer nodes know.
    };

    private static AuthenticatedFrame UnverifiedFrame(byte[] bytes)
    {
        var header = Mac.Header(bytes);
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

    private static AuthenticatedDetoured UnverifiedDetoured(byte[] bytes)
    {
        var header = Mac.Header(bytes);
        return new(header.From, header.Nonce, bytes);
    }

    private static AuthenticatedPrimaryReport UnverifiedReport(byte[] bytes)
    {
        var header = Mac.Header(bytes);
        return new(header.From, header.Nonce, bytes);
    }
}
