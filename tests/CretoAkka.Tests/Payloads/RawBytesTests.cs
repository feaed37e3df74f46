using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using CretoAkka.Payloads;
using CsCheck;

namespace CretoAkka.Tests.Payloads;

public sealed class RawBytesTests : CodecTest
{
    private static readonly Gen<byte[]> AnyBytes =
        Gen.Select(Gen.OneOf(Gen.Int[0, 70], Gen.Int[16_000, 17_000]), Gen.Int[0, 3], Bytes);

    private static readonly Gen<Batch> AnyBatch = Gen.Select(
        AnyBytes, AnyBytes, AnyBytes, AnyBytes.List[0, 2], Gen.Int[0, 600],
        (first, second, third, more, note) => new Batch(first, second, third, more, new('n', note)));

    [Fact]
    public void Bytes_arrive_unchanged_as_blocks_and_as_Base64() =>
        AnyBatch.Seeded().Sample(
            batch =>
            {
                var (written, expected) = (Written(batch), JsonSerializer.Serialize(batch));
                var plain = written with { Data = Encoding.UTF8.GetBytes(expected) };

                Assert.All([written, plain], form => Assert.Equal(expected, JsonSerializer.Serialize(Read(form))));
            },
            iter: RandomRuns.Of(3000));

    [Theory]
    [InlineData(31, 55, false)]
    [InlineData(32, 46, true)]
    [InlineData(60_000, 60_014, true)]
    public void An_array_of_32_bytes_or_more_takes_only_its_own_size(int length, int size, bool isRaw)
    {
        var written = Written(new Entry(Bytes(length)));

        Assert.Equal((size, isRaw), (written.Data.Length, written.Data.Span.Contains((byte)0)));
    }

    [Fact]
    public void A_large_array_is_allocated_once_on_each_node_and_shares_no_memory_with_the_original()
    {
        var entry = new Entry(Bytes(80_000));
        var written = Written(entry);
        Read(written);

        var before = GC.GetAllocatedBytesForCurrentThread();
        Read(Written(entry));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 160_000, 164_000);

        Array.Clear(entry.Data);
        Assert.Equal(Bytes(80_000), ((Entry)Read(written)).Data);
    }

    [Theory]
    [InlineData(100_000)]
    [InlineData(10_000_000)]
    public void The_limit_of_a_message_counts_its_bytes_and_a_larger_one_is_not_copied(int length)
    {
        Assert.Equal(99_000, Pass(new Entry(new byte[99_000])).Data.Length);
        var entry = new Entry(new byte[length]);

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Contains("is too large", Refusal(entry), StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void Bytes_arrive_from_a_lazy_sequence_that_reuses_its_buffer_and_inside_a_success()
    {
        var buffer = new byte[40];
        var lazy = new Lazily(Enumerable.Range(1, 3).Select(number =>
        {
            Array.Fill(buffer, (byte)number);
            return buffer;
        }));
        var success = new Status.Success(new Entry(Bytes(40)));

        Assert.Equal([1, 2, 3], Pass(lazy).Parts.Select(part => part[39]));
        Assert.Equal(Bytes(40), ((Entry)Pass(success).Status).Data);
        Assert.True(Written(success).Data.Span.EndsWith(Written(success.Status).Data.Span));
    }

    [Fact]
    public void A_message_that_writes_and_reads_another_one_meanwhile_keeps_its_own_bytes()
    {
        Sending.OnUse = () => Pass(new Entry(Bytes(50, seed: 2)));

        var copy = Pass(new Outer(new(Number: 1), Bytes(40)));

        Assert.Equal(Bytes(40), copy.Data);
    }

    [Theory]
    [InlineData("{\"Data\":8}", "could not be converted")]
    [InlineData("{\"Data\":\"\u00FF8\"}", "cut off")]
    [InlineData("{\"Data\":\"\u00FF-1\"}", "cut off")]
    [InlineData("{\"Data\":\"\u00FFx\"}", "cut off")]
    [InlineData("{\"Data\":\0", "cut off")]
    [InlineData("{\"Data\":\0\u0002\0\0\0}", "cut off")]
    [InlineData("{\"X\":\0\0\0\0\0,\"Data\":\"\u00FF4\"}", "cut off")]
    public void A_damaged_block_is_refused(string bytes, string reason) =>
        Assert.Contains(reason, Assert.IsType<string>(ReadLatin1<Entry>(bytes)), StringComparison.Ordinal);

    [Fact]
    public void A_peer_cannot_fill_many_fields_from_one_block()
    {
        var block = $"\0d\0\0\0{new string('x', 100)}";
        Assert.IsType<Lazily>(ReadLatin1<Lazily>($"{{\"Parts\":[{block}]}}"));

        var refusal = (string)ReadLatin1<Lazily>($"{{\"Parts\":[{block},\"\u00FF10\"]}}");
        Assert.Contains("the same bytes", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Half_of_a_surrogate_pair_is_still_refused_behind_a_block() => Assert.Contains(
        "surrogate", Refusal(new Batch(Bytes(40), default, default, [], "\uD800")), StringComparison.Ordinal);

    // The seed 0 gives zeros, which look like the start of a block.
    private static byte[] Bytes(int length, int seed = 1) =>
        [.. Enumerable.Range(0, length).Select(index => (byte)(index * seed % 3))];

    private object ReadLatin1<T>(string bytes) =>
        Read(new(PayloadCodec.JsonMessage, typeof(T).ToString(), System.Text.Encoding.Latin1.GetBytes(bytes), bytes));

    private Outgoing Written(object message)
    {
        Assert.True(Codec.TryWrite(message, isPlain: false, out var written, out var refusal), refusal);
        return written!;
    }

    private object Read(Outgoing written) =>
        Codec.Read(new(1, written.Serializer, written.Manifest, written.Data), out var refusal) ?? refusal!;

    private sealed record Entry(byte[] Data);

    private sealed record Batch(
        byte[] First, ReadOnlyMemory<byte> Second, Memory<byte> Third, List<byte[]> More, string Note);

    private sealed record Lazily(IEnumerable<byte[]> Parts);

    private sealed record Outer(Sending First, byte[] Data);

    private sealed record Sending(int Number) : IJsonOnSerialized, IJsonOnDeserialized
    {
        public static Action? OnUse { get; set; }

        public void OnSerialized() => OnUse!();

        public void OnDeserialized() => OnUse!();
    }
}
