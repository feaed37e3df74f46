using Akka.Actor;

namespace CretoAkka.Tests.Payloads;

/// <summary>The codec allows 100,000 bytes.</summary>
public sealed class OversizedMessageTests : CodecTest
{
    [Theory]
    [InlineData("bytes")]
    [InlineData("bytes in a record")]
    [InlineData("text in a record")]
    [InlineData("list in a record")]
    [InlineData("reply")]
    public void Writing_stops_at_the_limit(string kind)
    {
        Pass(new Snapshot([1], "warm", [1]));
        object message = kind switch
        {
            "bytes" => new byte[20_000_000],
            "bytes in a record" => new Snapshot(new byte[20_000_000], "", []),
            "text in a record" => new Snapshot([], new('x', 10_000_000), []),
            "list in a record" => new Snapshot([], "", new int[5_000_000]),
            _ => new Status.Success(new Snapshot(new byte[20_000_000], "", [])),
        };
        var before = GC.GetAllocatedBytesForCurrentThread();

        var refusal = Refusal(message);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4_000_000);
        Assert.Contains("is too large: a message has at most 100000.", refusal, StringComparison.Ordinal);
        Assert.Equal("next", Pass(new Snapshot([], "next", [])).Text);
    }

    [Theory]
    [InlineData('x', 99_800)]
    [InlineData('€', 33_200)]
    [InlineData('\u0001', 16_600)]
    public void A_text_just_below_the_limit_arrives(char character, int count) =>
        Assert.Equal(count, Pass(new Snapshot([], new(character, count), [])).Text.Length);

    [Fact]
    public void Bytes_just_below_the_limit_arrive() =>
        Assert.Equal(74_800, Pass(new Snapshot(new byte[74_800], "", [])).Bytes.Length);

    [Fact]
    public void A_getter_may_write_another_message()
    {
        Sending.OnGet.Value = () => Pass(new Snapshot([], "inner", []));

        Assert.Equal("outer", Pass(new Sending("outer")).Text);
    }

    private sealed record Sending(string Text)
    {
        public static readonly AsyncLocal<Action?> OnGet = new();

        public string Text
        {
            get
            {
                OnGet.Value?.Invoke();
                return field;
            }
        } = Text;
    }

    private sealed record Snapshot(byte[] Bytes, string Text, int[] Numbers);
}
