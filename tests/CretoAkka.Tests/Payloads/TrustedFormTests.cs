using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>A node that trusts its peers prefers Akka's format, but does not depend on it.</summary>
[Trait("Decision", "D18")]
public sealed class TrustedFormTests : CodecTest
{
    [Fact]
    public void A_value_that_is_too_large_in_akkas_format_is_sent_as_JSON()
    {
        var numbers = Enumerable.Repeat(1, 300).ToList();
        var trusting = new PayloadCodec(Node, 1000, Table, trustsPeers: true);

        var written = Write(trusting, numbers);

        Assert.True(KeepsAkkasForm(numbers));
        Assert.Equal(PayloadCodec.JsonMessage, written.Serializer);
        Assert.Equal(numbers, Assert.IsType<List<int>>(trusting.Read(written)));
    }
}
