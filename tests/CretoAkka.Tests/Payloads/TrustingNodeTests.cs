using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Payloads;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Payloads;

/// <summary>Values that nodes exchange with <c>trusted-peers = on</c>.</summary>
[Trait("Rule", "failure-detection")]
public sealed class TrustingNodeTests() : CodecTest("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    public static TheoryData<object> Values =>
    [
        true, 1.5, 1.5f, 1.10m, 7UL, 'x', Guid.Empty, TimeSpan.FromHours(1), DateTime.UnixEpoch, Role.Leader,
        Done.Instance, (string[])["a", "\n//creto:AAAA"], new List<Vote> { new(1) }, ImmutableList.Create(1),
        new Status.Success(null), new Status.Success("ok"), new Status.Success(Role.Leader),
        new Status.Success(new Vote(1)),
    ];

    private PayloadCodec Trusting => field ??= new(Node, 100_000, MessageTable.Empty.With(Known), trustsPeers: true);

    [Theory]
    [MemberData(nameof(Values))]
    [Trait("Category", "Long")]
    public void A_value_in_akkas_form_is_read_as_akka_reads_it(object value) =>
        AssertSame(ReadByAkka(WriteByAkka(value)), Trusting.Read(WriteByAkka(value)));

    [Theory]
    [MemberData(nameof(Values))]
    [Trait("Category", "Long")]
    public void A_value_of_a_trusting_node_keeps_its_type_whether_or_not_the_receiver_trusts(object value)
    {
        AssertSame(value, Trusting.Read(Write(Trusting, value)));
        AssertSame(value, Codec.Read(Write(Trusting, value)));
    }

    [Fact]
    public void A_trusting_receiver_reads_types_that_only_the_sender_has_registered() => Assert.All(
        (object[])[new Vote(1), new List<Vote> { new(1) }, new Ballot(Role.Leader, new(2)), Role.Leader,
            new Status.Success(new Vote(3))],
        message =>
        {
            var written = Write(Trusting, message);

            AssertSame(message, new PayloadCodec(Node, 1000, trustsPeers: true).Read(written));
            Assert.Null(new PayloadCodec(Node, 1000).Read(written));
        });

    [Theory]
    [InlineData("Unknown.Type")]
    [InlineData("[[")]
    [InlineData("Akka.Actor.PoisonPill")]
    [InlineData("CretoAkka.Tests.Payloads.TrustingNodeTests+Local")]
    public void A_trusting_receiver_refuses_a_name_that_is_no_message(string name) => Assert.Null(
        new PayloadCodec(Node, 1000, trustsPeers: true).Read(new(1, PayloadCodec.JsonMessage, name, "{}"u8.ToArray())));

    [Fact]
    public void A_value_is_sent_as_JSON_even_if_the_application_has_replaced_akkas_default_serializer()
    {
        var plain = new PlainSerializer(Node);
        Node.Serialization.AddSerializer("plain", plain);
        Node.Serialization.AddSerializationMap(typeof(object), plain);

        Assert.All((object[])[1.5m, Guid.AllBitsSet], AssertTrustChangesNothing);
    }

    [Fact]
    public void A_success_with_an_actor_reference_still_travels_between_trusting_nodes()
    {
        var success = new Status.Success(Node.ActorOf(Props.Empty));

        AssertSame(success, Trusting.Read(Write(Trusting, success)));
        Assert.Null(Trusting.Read(WriteByAkka(new Status.Success(PoisonPill.Instance))));
        Assert.Null(Trusting.Read(WriteByAkka(new Status.Success(new RefusedReply("no")))));
    }

    [Fact]
    public void A_text_in_a_success_cannot_imitate_the_checked_form()
    {
        var forged = Convert.ToBase64String(
            NestedMessage.Write(new(PayloadCodec.JsonMessage, "System.Boolean", "true"u8.ToArray(), "")));
        var success = new Status.Success("\n//creto:" + forged);

        AssertSame(success, Trusting.Read(WriteByAkka(success)));
    }

    [Fact]
    public void A_serializer_that_the_application_has_bound_to_a_value_is_still_used()
    {
        var plain = new PlainSerializer(Node);
        Node.Serialization.AddSerializer("plain", plain);
        Node.Serialization.AddSerializationMap(typeof(Guid), plain);
        Node.Serialization.AddSerializationMap(typeof(int[]), plain);

        Assert.All((object[])[Guid.Empty, (int[])[1]], value =>
        {
            Assert.Equal(value, ReadByAkka(Write(Codec, value)));
            Assert.Equal(value, Codec.Read(WriteByAkka(value)));
        });
    }

    private static void AssertSame(object? expected, object? read)
    {
        Assert.Equal(expected?.GetType(), read?.GetType());
        if (expected is Status.Success success)
            AssertSame(success.Status, ((Status.Success)read!).Status);
        else if (expected is not Done)
            Assert.Equal(expected, read);
    }

    private Payload WriteByAkka(object value)
    {
        var serializer = Node.Serialization.FindSerializerFor(value);
        return new(
            1,
            serializer.Identifier,
            Serialization.ManifestFor(serializer, value),
            Node.Serialization.Serialize(value));
    }

    private object ReadByAkka(Payload payload) =>
        Node.Serialization.Deserialize(payload.Data.ToArray(), payload.Serializer, payload.Manifest);

    private enum Role
    {
        Follower,
        Leader,
    }

    private sealed record Vote(int View);

    private sealed record Ballot(Role By, Vote Vote);

    private sealed record Local : INoSerializationVerificationNeeded;
}
