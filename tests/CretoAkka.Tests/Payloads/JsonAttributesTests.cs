using System.Text.Json.Serialization;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

public sealed class JsonAttributesTests : CodecTest
{
    private enum Plain
    {
        One,
    }

    [Future]
    private enum Marked
    {
        One,
    }

    [Future]
    private interface IMarked;

    [Fact]
    public void A_message_that_the_attribute_of_its_type_would_change_is_refused_with_advice()
    {
        Assert.All(
            (object[])[new Vote { Term = 7 }, new Retry { Times = 0 }],
            message => Assert.Matches(
                @"would arrive changed. To send it, remove JsonIgnoreAttribute from \S+\.(Vote|Retry)\.",
                Refusal(message)));
        Assert.Contains("'Term'", Refusal(new Outer([new() { Term = 7 }])), StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_that_the_attribute_leaves_whole_arrives() =>
        Assert.Equal(new Retry { Times = 5 }, Pass(new Retry { Times = 5 }));

    [Theory]
    [InlineData(typeof(OnType), true)]
    [InlineData(typeof(OnBase), true)]
    [InlineData(typeof(OnInterface), true)]
    [InlineData(typeof(OnProperty), true)]
    [InlineData(typeof(OnEnum), true)]
    [InlineData(typeof(OnlyKnown), false)]
    public void Only_an_unknown_attribute_makes_the_sender_check_each_message(Type type, bool isChecked) =>
        Assert.Equal(isChecked, new MessageJson(Table).Inspect(type).NeedsReadBack);

    [AttributeUsage(AttributeTargets.All)]
    private sealed class FutureAttribute : JsonAttribute;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    private sealed record Vote
    {
        public int Term { get; init; }
    }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private sealed record Retry
    {
        public int Times { get; init; } = 3;
    }

    private sealed record Outer(Vote[] Votes);

    [Future]
    private record OnType;

    private sealed record OnBase : OnType;

    private sealed record OnInterface : IMarked;

    private sealed record OnProperty([property: Future] int Term);

    private sealed record OnEnum(Marked Kind, Marked Other);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    private sealed record OnlyKnown([property: JsonPropertyName("k"), JsonPropertyOrder(1)] Plain Kind)
    {
        [Future]
        public sealed record Nested;
    }
}
