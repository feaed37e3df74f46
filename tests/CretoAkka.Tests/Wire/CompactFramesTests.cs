using System.Runtime.Serialization;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Payloads;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Wire;

[Trait("Rule", "failure-detection")]
public sealed class CompactFramesTests
{
    private static readonly Frame First = new("a", 7, 8, Marker: 0, "/user/replica", [])
    {
        Payloads = [new(6, 9, "Vote", "{}"u8.ToArray())],
        Position = new(MessageClass.Normal, 5, new(1, 2, 3)) { Weight = 1, Ack = AckRequest.Delayed },
        Ack = new Acknowledged("a", new(10, 11, 12) { Streams = [new(MessageClass.Normal, 4, 4, Deferral.None, [])] }),
    };

    private readonly Random _random = new(169);
    private readonly CompactWriter _writer = new();
    private readonly CompactReader _reader = new();

    [Fact]
    public void A_compact_frame_names_its_type_once_and_neither_the_sender_nor_the_session()
    {
        const string Head = "0143 00 04 0100 0500000000000000 0100000000000000 0200000000000000 0300000000000000"
            + "0000000000000000 0400000000000000 0000000000000000";
        Write(First);

        Assert.Equal(Hex($"{Head} 02000000 FF 09000000 04 566F7465 7B7D"), Write(First));
        Assert.Equal(Hex($"{Head} 02000000 00 7B7D"), Write(First));
    }

    [Fact]
    public void Any_series_of_frames_is_read_as_its_full_form_would_be()
    {
        var (frame, compact) = (First, 0);
        for (var i = 0; i < 10_000; i++)
        {
            frame = Next(frame);
            var sent = _random.Next(3) == 0 ? Odd(frame) : frame;
            var bytes = Write(sent);
            compact += bytes[1] == CompactFrames.Manifest ? 1 : 0;

            Assert.Equal(CretoSerializer.Shared.ToBinary(sent), CretoSerializer.Shared.ToBinary(Read(bytes)!));
        }
        Assert.InRange(compact, 3_000, 8_000);
    }

    [Fact]
    public void A_damaged_frame_is_refused_or_read_and_the_next_full_frame_repairs_the_stream()
    {
        var refused = 0;
        for (var i = 0; i < 5_000; i++)
        {
            _writer.OnFull(null);
            Assert.NotNull(Read(Write(First)));
            var bytes = Write(Next(First));
            bytes[_random.Next(bytes.Length)] = (byte)_random.Next();
            bytes = i % 4 == 0 ? bytes[.._random.Next(bytes.Length)] : i % 4 == 1 ? [.. bytes, 0] : bytes;

            if (Record.Exception(() => Read(bytes)) is not { } error)
                continue;
            Assert.IsType<SerializationException>(error);
            Assert.Null(Read(Write(First)));
            refused++;
        }
        Assert.InRange(refused, 2_000, 4_000);
    }

    [Fact]
    public void A_frame_that_claims_more_messages_than_it_holds_takes_no_memory_for_them()
    {
        Read(Write(First));
        var bytes = Write(First);
        bytes.AsSpan(4, 2).Fill(0x7F);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<SerializationException>(() => Read(bytes));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200_000);
    }

    [Fact]
    public void A_compact_frame_without_its_full_frame_is_lost()
    {
        Write(First);

        Assert.Null(Read(Write(First)));
    }

    [Fact]
    public void Only_a_frame_of_a_session_keeps_the_array_of_its_connection()
    {
        var hop = new Detoured("a", 1, 2, "a", "c", "F", new byte[9]);
        foreach (var bytes in (byte[][])[Write(First), Write(First), Full(hop)])
        {
            var rented = (byte[]?)bytes;
            var message = _reader.Read(bytes, ref rented);

            Assert.Same(bytes, (message as IFrame)?.Rented ?? rented);
            Assert.Equal(message is Frame, rented is null);
        }
    }

    [Fact]
    public void A_frame_that_is_only_lent_is_copied()
    {
        Read(Write(First));
        var bytes = Write(First);
        var frame = (Frame)Read(bytes)!;

        Array.Clear(bytes);

        Assert.Equal("{}"u8, frame.Payloads[0].Data.Span);
    }

    private static byte[] Hex(string text) => Convert.FromHexString(text.Replace(" ", "", StringComparison.Ordinal));

    private static byte[] Full(ISessionMessage message)
    {
        var bytes = new byte[new BareFrame(message).Length];
        new BareFrame(message).WriteTo(bytes);
        return bytes;
    }

    private byte[] Write(Frame frame)
    {
        if (_writer.Prepare(frame) is not { } length)
        {
            _writer.OnFull(frame);
            return Full(frame);
        }
        var bytes = new byte[length];
        _writer.WriteTo(bytes, frame);
        return bytes;
    }

    private object? Read(byte[] bytes)
    {
        byte[]? rented = null;
        return _reader.Read(bytes, ref rented);
    }

    // More types than there are slots.
    private Frame Next(Frame frame)
    {
        var (after, count) = (_random.NextInt64(1L << 40), 1 + _random.Next(5));
        var reports = Enum.GetValues<MessageClass>().Order().Where(_ => _random.Next(2) == 0)
            .Select(of => new StreamReport(of, after + 2 + (int)of, after + 2 + (int)of, Deferral.None, []));
        var ack = ((Acknowledged)First.Ack!).Acknowledgement with { Streams = [.. reports] };
        return frame with
        {
            Payloads = [.. Enumerable.Range(1, count).Select(i => new Payload(
                after + i, _random.Next(3), "Größe"[.._random.Next(5)],
                _random.GetItems<byte>([0, 1], _random.Next(9))))],
            Position = new((MessageClass)_random.Next(-1, 1), after, new(_random.NextInt64(), after, _random.Next()))
            {
                Weight = count,
                Ack = (AckRequest)_random.Next(1, 3),
            },
            IsFollowed = _random.Next(2) == 0,
            Ack = _random.Next(8) == 0 ? null : new Acknowledged("a", ack),
        };
    }

    // Changes one thing that a compact frame cannot say.
    private Frame Odd(Frame frame)
    {
        var (position, first, ack) = (frame.Position, frame.Payloads[0], ((Acknowledged)First.Ack!).Acknowledgement);
        Acknowledgement[] acks =
        [
            ack with { Nonce = 1 }, ack with { Incarnation = 1 }, ack with { Marker = 1 }, ack with { Arrived = 1 },
            ack with { BacklogProgress = 1 }, ack with { RoomProgress = 1 }, ack with { WaitingMarker = 1 },
            ack with { Mailbox = MailboxState.Full }, ack with { Streams = [ack.Streams[0] with { Through = 1 }] },
            ack with { Streams = [ack.Streams[0] with { Deferral = Deferral.NoRoom }] },
            ack with { Streams = [ack.Streams[0] with { Exceptions = [new(1, 1, DeliveryStatus.NoTarget)] }] },
        ];
        Frame[] frames =
        [
            frame with { From = "b", Ack = null }, frame with { Nonce = 1 }, frame with { To = 1 },
            frame with { Target = "/user/x" }, frame with { Marker = 1 }, frame with { IsLast = true },
            frame with { IsBulk = true }, frame with { Payloads = [], Position = position with { Weight = 0 } },
            frame with { Position = position with { Weight = 9 } },
            frame with { Position = position with { Ack = default } },
            frame with { Position = position with { After = position.After - 1 } },
            frame with { Payloads = [first], Position = position with { Weight = 1, Chunk = new(1, 1, 99) } },
            frame with { Payloads = frame.Payloads.SetItem(0, first with { Manifest = new('ö', 128) }) },
            .. acks.Select(odd => frame with { Ack = new Acknowledged("a", odd) }),
        ];
        return frames[_random.Next(frames.Length)];
    }
}
