using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Experiments.Tests.Proxies;

public sealed class AssociationOriginTests
{
    [Fact]
    public void A_handshake_names_the_system_that_sends_it()
    {
        var frame = Handshake.Of("node-4");

        Assert.Equal(frame.Length, AssociationOrigin.BytesNeeded(frame));
        Assert.Equal("node-4", AssociationOrigin.Find(frame, frame.Length));
    }

    [Fact]
    public void Bytes_after_the_handshake_are_ignored()
    {
        byte[] more = [.. Handshake.Of("node-4"), .. Handshake.Of("node-1")];

        Assert.Equal("node-4", AssociationOrigin.Find(more, more.Length));
    }

    [Fact]
    public void A_part_of_a_handshake_names_nobody_yet()
    {
        var frame = Handshake.Of("node-4");
        for (var count = 0; count < frame.Length; count++)
        {
            Assert.True(AssociationOrigin.BytesNeeded(frame.AsSpan(0, count)) > count);
            Assert.Null(AssociationOrigin.Find(frame, count));
        }
    }

    public static TheoryData<byte[]> NoHandshakes => new()
    {
        "GET / HTTP/1.1"u8.ToArray(),
        new byte[] { 0, 0, 0, 0, 1, 2 },
        Handshake.Frame([0xff, 0xff, 0xff, 0xff]),
        Handshake.Frame([0x12, 0x7f, 0x00]),
        Handshake.Frame([0x08, 0x01]),
        Handshake.Frame(Handshake.Block(2, Handshake.Block(1, "node-4"u8))),
    };

    [Theory]
    [MemberData(nameof(NoHandshakes))]
    public void Bytes_that_are_no_handshake_give_no_origin(byte[] bytes) =>
        Assert.Null(AssociationOrigin.Find(bytes, bytes.Length));
}
