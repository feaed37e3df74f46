using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Sending;
using CsCheck;

namespace CretoAkka.Pbft.Tests.Messages;

/// <summary>
/// Every message fits the link's size limit for its class. A larger message would never reach the peer.
/// </summary>
[Trait("Category", "CpuBound")]
public class MessageSizeTests
{
    // The first release's size limit for bulk messages, minus the session overhead.
    private const int Bulk = (16 * 1024) - 256;

    public static TheoryData<MessageKind> Kinds => [.. Enum.GetValues<MessageKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_largest_message_of_a_kind_fits_the_limit_of_its_class(MessageKind kind)
    {
        var labels = new SendingLabels();
        Assert.All(LargestMessages.Of(kind), largest =>
        {
            var limit = labels.Of(largest.Message).Urgency == Urgency.Bulk ? Bulk : MessageLimits.Frame;
            Assert.Equal(kind, largest.Message.Kind);
            Assert.InRange(largest.Encoded.Length, 1, limit);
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
