using CretoAkka.Pbft.Messages;
using CsCheck;

namespace CretoAkka.Pbft.Tests.Messages;

/// <summary>Every message fits into one frame.</summary>
[Trait("Category", "CpuBound")]
public class MessageSizeTests
{
    public static TheoryData<MessageKind> Kinds => [.. Enum.GetValues<MessageKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_largest_message_of_a_kind_fits_a_frame(MessageKind kind)
    {
        Assert.All(LargestMessages.Of(kind), largest =>
        {
            Assert.Equal(kind, largest.Message.Kind);
            Assert.InRange(largest.Encoded.Length, 1, MessageLimits.Frame);
            Assert.True(SignedMessage.TryDecode(largest.Encoded.Span, out _, out var error), $"{error}");
        });
    }

    [Fact]
    public void No_message_is_larger_than_the_largest_of_its_kind()
    {
        var largest = Enum.GetValues<MessageKind>().ToDictionary(
            kind => kind, kind => LargestMessages.Of(kind).Max(message => message.Encoded.Length));
        MessageGen.Signed.Seeded().Sample(message => message.Encoded.Length <= largest[message.Message.Kind]);
    }
}
