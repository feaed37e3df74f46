using System.Collections.Immutable;
using System.Text;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace CretoAkka.Wire;

/// <summary>Converts session messages to and from their protocol buffers.</summary>
internal static class WireMapping
{
    // The version field of a message names the lowest wire version that can read the message. That is always version 1,
    // because later versions only add fields, which older nodes ignore.
    private const uint Version = SessionProtocol.LowestVersion;
    private const int MaxProofLength = 256;

    public static Proto.Hello ToWire(SessionProtocol.Hello m) => new()
    {
        Version = Version,
        From = m.From,
        Nonce = m.Nonce,
        Incarnation = m.Incarnation,
        Ping = m.Ping,
        LowestVersion = (uint)m.LowestVersion,
        HighestVersion = (uint)m.HighestVersion,
        Unnamed = m.IsUnnamed,
        KeepAlive = (uint)m.KeepAlive.TotalMilliseconds,
        Key = ToWire(m.Proof?.Key),
        Signature = ToWire(m.Proof?.Signature),
    };

    public static Proto.Welcome ToWire(SessionProtocol.Welcome m) => new()
    {
        Version = (uint)m.Version,
        From = m.From,
        Nonce = m.Nonce,
        Incarnation = m.Incarnation,
        Ping = m.Ping,
        MaxBytes = m.MaxBytes,
        Key = ToWire(m.Proof?.Key),
        Signature = ToWire(m.Proof?.Signature),
    };

    /// <summary>Returns the fields of a frame that come before its payloads, and those that come after.</summary>
    /// <param name="m">The frame.</param>
    /// <param name="ack">The bytes of the acknowledgement that rides on the frame. Empty if there is none.</param>
    public static (Proto.Frame Head, Proto.Frame Tail) AroundPayloads(
        SessionProtocol.Frame m, ReadOnlyMemory<byte> ack) => (
        new()
        {
            Version = Version,
            From = m.From,
            Nonce = m.Nonce,
            Lowest = m.Lowest,
            Marker = m.Marker,
            Target = m.Target,
            Position = m.Position is { } position ? ToWire(position) : null,
        },
        new()
        {
            To = m.To,
            Bulk = m.IsBulk,
            Part = m.Part is { } part ? new() { First = part.First, Index = part.Index, Count = part.Count } : null,
            Abandoned = m.Abandoned,
            Followed = m.IsFollowed,
            Fragment = m.Fragment is var (offset, total) ? new() { Offset = offset, Total = total } : null,
            Ack = ack.IsEmpty ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(ack),
        });

    private static Proto.Position ToWire(StreamPosition m) => new()
    {
        Stream = (int)m.Class,
        After = m.After,
        LowestCritical = m.Lowest.Critical,
        LowestNormal = m.Lowest.Normal,
        LowestBulk = m.Lowest.Bulk,
        Offset = m.Chunk?.Offset ?? 0,
        Total = m.Chunk?.Total ?? 0,
        Weight = m.Weight,
        Ack = (int)m.Ack,
    };

    private static Proto.StreamReport ToWire(in StreamReport m)
    {
        var wire = new Proto.StreamReport
        {
            Stream = (int)m.Class,
            Received = m.Received,
            Through = m.Through,
            Deferral = (int)m.Deferral,
        };
        foreach (var (first, last, status) in m.Exceptions)
            wire.Exceptions.Add(new Proto.StatusRange { First = first, Last = last, Status = (int)status });
        return wire;
    }

    public static Proto.Relay ToWire(RelayedMessage m) => new()
    {
        Version = Version,
        Author = m.Author,
        Id = m.Id,
        Addressee = m.Addressee,
        Payload = ToWire(m.Payload),
    };

    private static Proto.Payload ToWire(in Payload payload) => new()
    {
        Number = payload.Number,
        Serializer = payload.Serializer,
        Manifest = payload.Manifest,
        Data = UnsafeByteOperations.UnsafeWrap(payload.Data),
    };

    public static Proto.Acknowledgement ToWire(SessionProtocol.Acknowledged m)
    {
        var ack = m.Acknowledgement;
        var wire = new Proto.Acknowledgement
        {
            Version = Version,
            From = m.From,
            Nonce = ack.Nonce,
            Incarnation = ack.Incarnation,
            Marker = ack.Marker,
            Highest = ack.Highest,
            Arrived = ack.Arrived,
            Mailbox = (int)ack.Mailbox,
            Delay = (uint)Math.Clamp(ack.Delay.Ticks / TimeSpan.TicksPerMicrosecond, 0, uint.MaxValue),
        };
        foreach (var report in ack.Streams)
            wire.Streams.Add(ToWire(report));
        Add(ack.Missing, wire.Missing);
        Add(ack.Undeliverable, wire.Undeliverable);
        Add(ack.Unreadable, wire.Unreadable);
        return wire;
    }

    /// <summary>Returns an upper bound for the size of an acknowledgement of wire version 5, with its code.</summary>
    public static int MaxSizeOf(SessionProtocol.Acknowledged m)
    {
        const int Fields = 128;
        const int Entry = 32;
        var size = Fields + Encoding.UTF8.GetMaxByteCount(m.From.Length);
        foreach (var report in m.Acknowledgement.Streams)
            size += Entry * (1 + report.Exceptions.Length);
        return size;
    }

    public static Proto.PrimaryReport ToWire(SessionProtocol.PrimaryReport m) => new()
    {
        Version = Version,
        From = m.From,
        Nonce = m.Nonce,
        Number = m.Number,
        Primary = m.Primary,
        View = m.View,
        Withdrawn = m.IsWithdrawn,
        Failing = { m.Failing },
    };

    public static Proto.UnknownSession ToWire(SessionProtocol.UnknownSession m) => new()
    {
        Version = Version,
        From = m.From,
        Nonce = m.Nonce,
        Incarnation = m.Incarnation,
        Signature = ToWire(m.Proof?.Signature),
    };

    public static SessionProtocol.Hello FromWire(Proto.Hello m) =>
        new(m.From, m.Nonce, m.Incarnation, m.Ping, VersionOf(m.LowestVersion), VersionOf(m.HighestVersion))
        {
            IsUnnamed = m.Unnamed,
            KeepAlive = TimeSpan.FromMilliseconds(m.KeepAlive),
            Proof = ProofOf(m.Key, m.Signature),
        };

    public static SessionProtocol.Welcome FromWire(Proto.Welcome m) =>
        new(m.From, m.Nonce, m.Incarnation, m.Ping, VersionOf(m.Version))
        {
            MaxBytes = m.MaxBytes,
            Proof = ProofOf(m.Key, m.Signature),
        };

    public static SessionProtocol.Frame FromWire(Proto.Frame m, ImmutableArray<Payload> payloads) => new(
        m.From, m.Nonce, m.To, m.Lowest, m.Marker, m.Target, payloads)
    {
        IsBulk = m.Bulk,
        Part = m.Part is { } part ? new(part.First, part.Index, part.Count) : null,
        Abandoned = m.Abandoned,
        IsFollowed = m.Followed,
        Fragment = m.Fragment is { } fragment ? new(fragment.Offset, fragment.Total) : null,
        Position = m.Position is { } position ? FromWire(position, payloads) : null,
        Ack = m.Ack.IsEmpty ? null : FromWire(Proto.Acknowledgement.Parser.ParseFrom(m.Ack)),
    };

    private static StreamPosition FromWire(Proto.Position m, ImmutableArray<Payload> payloads) =>
        new((MessageClass)m.Stream, m.After, new(m.LowestCritical, m.LowestNormal, m.LowestBulk))
        {
            Chunk = m.Total == 0 ? null : new(m.Offset, payloads is [var only] ? only.Data.Length : 0, m.Total),
            Weight = m.Weight,
            Ack = (AckRequest)m.Ack,
        };

    private static StreamReport FromWire(Proto.StreamReport m) => new(
        (MessageClass)m.Stream,
        m.Received,
        m.Through,
        (Deferral)m.Deferral,
        m.Exceptions.Count == 0
            ? []
            : [.. m.Exceptions.Select(r => new StatusRange(r.First, r.Last, (DeliveryStatus)r.Status))]);

    public static SessionProtocol.Acknowledged FromWire(Proto.Acknowledgement m) => new(
        m.From,
        new Acknowledgement(
            m.Nonce, m.Incarnation, m.Marker, m.Highest, FromWire(m.Missing), FromWire(m.Undeliverable))
        {
            Unreadable = FromWire(m.Unreadable),
            Streams = m.Streams.Count == 0 ? [] : [.. m.Streams.Select(FromWire)],
            Arrived = m.Arrived,
            Mailbox = (MailboxState)m.Mailbox,
            Delay = TimeSpan.FromMicroseconds(m.Delay),
        });

    public static SessionProtocol.PrimaryReport FromWire(Proto.PrimaryReport m) =>
        new(m.From, m.Nonce, m.Number, m.Primary, m.View, m.Withdrawn) { Failing = [.. m.Failing] };

    // A missing payload reads as an empty payload, like any other missing field. The addressee then reports the message
    // as unreadable.
    public static RelayedMessage FromWire(Proto.Relay m) => new(
        m.Author, m.Id, m.Addressee, FromWire(m.Payload ?? new Proto.Payload()));

    private static Payload FromWire(Proto.Payload p) =>
        new(p.Number, p.Serializer, p.Manifest, p.Data.Memory) { IsUnshared = true };

    public static SessionProtocol.UnknownSession FromWire(Proto.UnknownSession m) =>
        new(m.From, m.Nonce, m.Incarnation) { Proof = ProofOf(ByteString.Empty, m.Signature) };

    // A version that is too large for an int must not become negative.
    private static int VersionOf(uint version) => (int)Math.Min(version, int.MaxValue);

    private static ByteString ToWire(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? UnsafeByteOperations.UnsafeWrap(some) : ByteString.Empty;

    // An oversized key or signature cannot be valid, so the message is treated as unsigned.
    private static SessionProtocol.Proof? ProofOf(ByteString key, ByteString signature) =>
        signature.IsEmpty || signature.Length > MaxProofLength || key.Length > MaxProofLength
            ? null
            : new(key.Memory, signature.Memory);

    private static void Add(ImmutableArray<NumberRange> ranges, RepeatedField<Proto.Range> to)
    {
        foreach (var range in ranges)
            to.Add(new Proto.Range { First = range.First, Last = range.Last });
    }

    private static ImmutableArray<NumberRange> FromWire(RepeatedField<Proto.Range> ranges) =>
        ranges.Count == 0 ? [] : [.. ranges.Select(r => new NumberRange(r.First, r.Last))];
}
