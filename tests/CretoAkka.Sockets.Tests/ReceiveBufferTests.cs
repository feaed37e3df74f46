using System.Buffers;

namespace CretoAkka.Sockets.Tests;

public sealed class ReceiveBufferTests
{
    private static readonly Framing Framing = new(MaxLength: 1 << 30, IsBigEndian: false);

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(5_000)]
    [InlineData(1 << 20)]
    public void Frames_of_all_sizes_come_out_whole_wherever_the_reads_end(int maxRead)
    {
        var random = new Random(maxRead);
        int[] sizes = [0, 1, 3, 16_379, 16_380, 16_381, 40, 16_384, 131_068, 131_069, 0, 600_000, 9, 70_000, 70_000];
        var sent = sizes.Select(size => random.GetItems<byte>([0, 1, 2, 255], size)).ToList();
        var wire = new MemoryStream([.. sent.SelectMany(bytes => BitConverter.GetBytes(bytes.Length).Concat(bytes))]);
        var (buffer, received) = (new ReceiveBuffer(Framing), new List<byte[]>());

        while (wire.Position < wire.Length)
        {
            var room = buffer.GetRoom().Span;
            Assert.False(room.IsEmpty);
            buffer.Advance(wire.Read(room[..Math.Min(room.Length, 1 + random.Next(maxRead))]));
            while (buffer.TryRead(out var payload, out var rented))
            {
                received.Add(payload.ToArray());
                Assert.Equal(payload.Length > 16_380, rented is not null);
                if (rented is not null)
                    ArrayPool<byte>.Shared.Return(rented, clearArray: true);
            }
        }

        Assert.Equal(sizes, received.Select(bytes => bytes.Length));
        Assert.True(sent.Zip(received).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second)));
    }

    [Fact]
    public void A_frame_that_is_only_announced_takes_little_memory()
    {
        var buffer = new ReceiveBuffer(Framing);
        BitConverter.TryWriteBytes(buffer.GetRoom().Span, 1 << 30);
        buffer.Advance(sizeof(int));

        Assert.False(buffer.TryRead(out _, out _));
        Assert.InRange(buffer.GetRoom().Length, 1, 128 * 1024);
    }
}
