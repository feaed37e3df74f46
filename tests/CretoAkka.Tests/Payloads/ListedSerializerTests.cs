using Akka.Actor;
using Akka.Remote.Serialization;
using Akka.Serialization;
using CretoAkka.Payloads;
using CretoAkka.Transports;
using CretoAkka.Wire;

namespace CretoAkka.Tests.Payloads;

/// <summary>Serializers that a node lists in <c>akka.actor.serializers</c>, and has bound to no type.</summary>
[Trait("Rule", "failure-detection")]
public sealed class ListedSerializerTests() : CodecTest($$"""
    akka.actor.serializers {
      compact = "{{typeof(Compact).AssemblyQualifiedName}}"
      hyperion = "{{typeof(HyperionSerializer).AssemblyQualifiedName}}"
      misc = "{{typeof(MiscMessageSerializer).AssemblyQualifiedName}}"
      creto = "{{typeof(CretoSerializer).AssemblyQualifiedName}}"
    }
    akka.actor.serialization-identifiers { "Akka.Remote.Serialization.MiscMessageSerializer, Akka.Remote" = 16 }
    """)
{
    private const int Number = 9001;

    [Fact]
    public void A_listed_serializer_of_the_application_with_string_manifests_reads_messages() =>
        Assert.Equal(new Vote(7), Codec.Read(new(1, Number, "v", new byte[] { 7 })));

    [Fact]
    public void A_listed_serializer_cannot_deliver_a_control_message() =>
        Assert.Null(Codec.Read(new(1, Number, "kill", default)));

    [Fact]
    public void A_listed_serializer_is_refused_as_soon_as_it_is_bound_to_object()
    {
        Assert.NotNull(Codec.Read(new(1, Number, "v", new byte[] { 7 })));

        Node.Serialization.AddSerializationMap(typeof(object), new Compact(Node));

        Assert.Null(Codec.Read(new(1, Number, "v", new byte[] { 7 })));
    }

    [Fact]
    public void An_unbound_hyperion_is_refused()
    {
        var hyperion = new HyperionSerializer(Node);
        var bytes = hyperion.ToBinary(new Vote(7));

        Assert.Equal(new Vote(7), Node.Serialization.Deserialize(bytes, hyperion.Identifier, ""));
        Assert.Null(Codec.Read(new(1, hyperion.Identifier, "", bytes)));
    }

    [Theory]
    [InlineData(Number, true)]
    [InlineData(-5, false)]
    [InlineData(1, false)]
    [InlineData(16, false)]
    [InlineData(CretoSerializer.Number, false)]
    public void Listing_admits_no_serializer_of_akka_or_of_this_library(int number, bool isAdmitted)
    {
        Assert.NotNull(CretoAkka.AkkaInternals.SerializerTables.ReaderOf(Node.Serialization, number));
        Assert.Equal(isAdmitted, new AdmittedSerializers(Node).TryAdmit(number, "", out _, out _));
    }

    [Theory]
    [InlineData(Number, true)]
    [InlineData(-5, false)]
    [InlineData(16, false)]
    public void The_filter_admits_the_same_listed_serializers(int number, bool isAdmitted)
    {
        var payload = new byte[FieldWriter.SizeOf(number, static (ref writer, in value) => writer.Number(2, value))];
        new FieldWriter(payload).Number(2, number);
        byte[] envelope = [.. Field(1, Field(1, "akka.tcp://a@127.0.0.1:1/temp/a"u8)), .. Field(2, payload)];

        Assert.Equal(isAdmitted, new InboundRules(Node).WhyRefused(Field(1, Field(2, envelope))) is null);
    }

    private static byte[] Field(int number, ReadOnlySpan<byte> content) =>
        [(byte)((number << 3) | 2), (byte)content.Length, .. content];

    private sealed record Vote(byte View);

    private sealed class Compact(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => Number;

        public override string Manifest(object o) => "v";

        public override byte[] ToBinary(object obj) => [((Vote)obj).View];

        public override object FromBinary(byte[] bytes, string manifest) =>
            manifest == "v" ? new Vote(bytes[0]) : Kill.Instance;
    }
}
