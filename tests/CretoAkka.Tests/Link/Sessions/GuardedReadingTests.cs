using System.Text;
using CretoAkka.Payloads;
using CretoAkka.Sessions.Inbound;
using CretoAkka.Tests.Payloads;

namespace CretoAkka.Tests.Sessions;

/// <summary>Large messages, read beside a heap of 16 MB that keeps all that this thread allocates meanwhile.</summary>
[Trait("Rule", "mailboxes")]
public sealed class GuardedReadingTests : CodecTest
{
    private const int Size = 16_000_000;

    private readonly Heap _heap = new();

    [Theory]
    [InlineData("""{"Lists":[#]}""", 0, true)]
    [InlineData("""{"Lists":[],"Inner":{"$":{"Lists":[#]}}}""", 0, true)]
    [InlineData("""{"Lists":[#]}""", Size / 2, false)]
    public void A_message_of_many_small_objects_is_stopped_before_the_heap_is_full(
        string json, int usedBefore, bool isHopeless)
    {
        json = json.Replace("$", typeof(Many).ToString(), StringComparison.Ordinal)
            .Replace("#", string.Join(',', Enumerable.Repeat("[]", 1_000_000)), StringComparison.Ordinal);
        Pass(new Many([[]], new Many([])));
        var guard = new HeapGuard(Size, _heap);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            _heap.Others = usedBefore;
            Assert.Throws<InsufficientMemoryException>(() => Read(guard, Encoding.UTF8.GetBytes(json)));
            Assert.InRange(_heap.Peak, Size / 2, 1.1 * Size);
            Assert.Equal(isHopeless, _heap.WasHopeless);
        }
    }

    [Fact]
    public void A_message_that_fits_reads_the_same_in_parts()
    {
        var blocks = Enumerable.Range(0, 5000).Select(number => Enumerable.Repeat((byte)number, 25 + (number % 20)));
        var sent = new Many([]) { Blocks = [.. blocks.Select(block => block.ToArray())] };
        var written = Write(new(Node, 1_000_000, Table), sent).Data;

        Assert.Equal(sent.Blocks, Assert.IsType<Many>(Read(new(Size, _heap), written)).Blocks);
        Assert.Null(Read(new(Size, _heap), """{"Lists":[]} 1"""u8.ToArray()));
    }

    private object? Read(HeapGuard guard, ReadOnlyMemory<byte> json)
    {
        _heap.Start = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(guard.TryEnter(TimeSpan.Zero));
        RawBytes.Splitter = guard.Guard;
        try
        {
            return Codec.Read(new(1, PayloadCodec.JsonMessage, typeof(Many).ToString(), json));
        }
        finally
        {
            (RawBytes.Splitter, _heap.Peak, _heap.Start) = (null, _heap.UsedBytes, null);
            _heap.WasHopeless = guard.IsHopeless();
            guard.Exit();
        }
    }

    private abstract record Part;

    private sealed record Many(List<List<int>> Lists, Part? Inner = null) : Part
    {
        public byte[][] Blocks { get; init; } = [];
    }

    private sealed class Heap : IHeap
    {
        public long? Start { get; set; }

        public long Others { get; set; }

        public long Peak { get; set; }

        public bool WasHopeless { get; set; }

        public long UsedBytes => Others + (GC.GetAllocatedBytesForCurrentThread() - Start ?? 0);

        public long MeasureLiveBytes() => UsedBytes;

        public void StartCollection() => throw new NotSupportedException();
    }
}
