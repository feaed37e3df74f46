using CretoAkka.Core.Sessions;
using CsCheck;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>Reassembly of messages from their parts, with honest and hostile senders.</summary>
[Trait("Decision", "D15")]
public sealed class PartJoinerTests
{
    private const int Most = 100;
    private static readonly MessagePart First = new(7, 0, 3);

    private static readonly Gen<int> WildIndex =
        Gen.Frequency((9, Gen.Int[-1, 4]), (1, Gen.OneOf(Gen.Const(int.MinValue), Gen.Const(int.MaxValue))));

    private readonly PartJoiner _joiner = new(Most);

    [Fact]
    public void Parts_in_order_are_reassembled_into_the_message() =>
        Gen.Select(Gen.Byte.Array[0, Most], Gen.Int[2, 20]).Seeded().Sample((message, count) =>
        {
            var joiner = new PartJoiner(Most);
            byte[]? joined = null;
            for (var part = new MessagePart(7, 0, count); joined is null; part = part.Next())
            {
                var data = part.Of(message);
                Assert.Equal(part.SizeIn(message.Length), data.Length);
                Assert.True(joiner.TryAdd(7 + part.Index, part, data.Span, out joined));
                Assert.Equal(part.IsLast, joined is not null);
            }
            Assert.Equal(message, joined);
            Assert.Equal(0, joiner.Bytes);
        });

    public static TheoryData<string, MessagePart, int> Breaks() => new()
    {
        { "one is left out", First with { Index = 2 }, 1 },
        { "one comes twice", First, 1 },
        { "the number of parts changes", First with { Index = 1, Count = 4 }, 1 },
        { "it grows too large", First with { Index = 1 }, Most },
        { "it belongs to a message that never began", new(8, 1, 3), 1 },
    };

    [Theory]
    [MemberData(nameof(Breaks))]
    public void An_unexpected_part_discards_the_incomplete_message(string why, MessagePart part, int bytes)
    {
        Assert.True(Add(7, First), why);
        Assert.False(Add(8, part, bytes), why);
        Assert.Equal(0, _joiner.Bytes);
        Assert.False(Add(9, First with { Index = 1 }), why);
        Assert.True(Add(10, First with { First = 10 }), "the next message begins");
    }

    [Fact]
    public void A_late_part_of_an_older_message_does_not_affect_the_current_message()
    {
        Add(7, First);
        _joiner.Abandon(7);
        Assert.Equal(0, _joiner.Bytes);
        Add(9, First with { First = 9 });
        Assert.False(Add(8, First with { Index = 1 }));
        _joiner.Abandon(7);
        Assert.True(Add(10, new(9, 1, 3)));
    }

    [Fact]
    public void An_abandoned_message_cannot_begin_again()
    {
        var joiner = new PartJoiner(100);
        joiner.Abandon(5);

        Assert.False(joiner.TryAdd(5, new(5, 0, 2), [1], out _));
    }

    [Fact]
    public void For_any_input_memory_stays_within_the_message_limit_and_only_whole_messages_come_out() =>
        Gen.Select(Gen.Long[1, 4], WildIndex, WildIndex, Gen.Int[0, 60], Gen.Int[0, 9]).Array[200]
            .Seeded().Sample(parts =>
            {
                var joiner = new PartJoiner(Most);
                var taken = new List<(MessagePart Part, byte[] Data)>();
                var number = 0L;
                foreach (var (first, index, count, bytes, kind) in parts)
                {
                    number++;
                    var honest = taken is [.., var last] && !last.Part.IsLast
                        ? last.Part.Next()
                        : new(number, 0, 2 + index % 2);
                    var part = kind < 6 ? honest : new MessagePart(number - first + 1, index, count);
                    if (kind == 9)
                        joiner.Abandon(number - first);
                    var data = Enumerable.Repeat((byte)number, bytes).ToArray();
                    if (!joiner.TryAdd(number, part, data, out var message))
                        continue;
                    taken.Add((part, data));
                    Assert.InRange(joiner.Bytes, 0, Most);
                    if (message is null)
                        continue;
                    var whole = taken.TakeLast(part.Count).ToList();
                    Assert.Equal(Enumerable.Range(0, part.Count), whole.Select(p => p.Part.Index));
                    Assert.Single(whole.Select(p => p.Part.First).Distinct());
                    Assert.Equal(whole.SelectMany(p => p.Data), message);
                }
            });

    private bool Add(long number, MessagePart part, int bytes = 1) =>
        _joiner.TryAdd(number, part, new byte[bytes], out _);
}
