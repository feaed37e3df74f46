using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>The message that tells an Ask why its reply was refused.</summary>
[Trait("Rule", "replies")]
public sealed class RefusedReplyTests : CodecTest
{
    [Fact]
    public void A_refused_reply_travels_without_registration() =>
        Assert.Equal(new RefusedReply("List<\"ä\"> is unknown."), Pass(new RefusedReply("List<\"ä\"> is unknown.")));

    [Theory]
    [InlineData(100)]
    [InlineData(100_000)]
    public void A_long_reason_is_shortened_until_it_fits(int maxBytes)
    {
        var codec = new PayloadCodec(Node, maxBytes);
        var reason = new string('<', 200_000);

        var read = Assert.IsType<RefusedReply>(codec.Read(Write(codec, new RefusedReply(reason))));

        Assert.InRange(read.Reason.Length, 1, RefusedReply.MaxLength);
    }

    [Fact]
    public void A_refused_reply_is_no_known_message_even_if_the_library_is_registered() =>
        Assert.False(MessageTable.Empty.With(typeof(RefusedReply).Assembly).Contains(typeof(RefusedReply)));
}
