using Akka.Actor;
using Akka.Serialization;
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

    [Fact]
    public void A_value_that_akkas_default_serializer_cannot_write_is_sent_as_JSON()
    {
        var trusting = TrustingWithGuidsOnly();

        var written = Write(trusting, 1.5m);

        Assert.Equal(PayloadCodec.JsonMessage, written.Serializer);
        Assert.Equal(1.5m, trusting.Read(written));
    }

    [Fact]
    public void Nothing_is_appended_to_the_bytes_of_a_serializer_that_replaces_akkas_default()
    {
        var trusting = TrustingWithGuidsOnly();

        var written = Write(trusting, Guid.AllBitsSet);

        Assert.Equal(Guid.AllBitsSet.ToByteArray(), written.Data.ToArray());
        Assert.Equal(Guid.AllBitsSet, trusting.Read(written));
    }

    private PayloadCodec TrustingWithGuidsOnly()
    {
        var serializer = new GuidsOnly(Node);
        Node.Serialization.AddSerializer("mine", serializer);
        Node.Serialization.AddSerializationMap(typeof(object), serializer);
        return new(Node, 1000, trustsPeers: true);
    }

    private sealed class GuidsOnly(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 4711;

        public override string Manifest(object o) => "guid";

        public override byte[] ToBinary(object obj) => ((Guid)obj).ToByteArray();

        public override object FromBinary(byte[] bytes, string manifest) => new Guid(bytes);
    }
}
