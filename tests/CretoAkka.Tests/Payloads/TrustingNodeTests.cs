using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Payloads;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Payloads;

/// <summary>
/// Values exchanged with version 1.0.0, which writes and reads them with Akka's serializers if it trusts its peers.
/// </summary>
[Trait("Decision", "D18")]
public sealed class MixedGroupTests() : CodecTest("""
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
    public void A_trusting_older_node_reads_a_value_as_it_did_before(object value) =>
        AssertSame(ReadByAkka(WriteByAkka(value)), ReadByAkka(Write(Trusting, value)));

    [Theory]
    [MemberData(nameof(Values))]
    [Trait("Category", "Long")]
    public void A_value_of_a_trusting_older_node_is_read_as_before(object value) =>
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
    public void A_trusting_receiver_reads_a_list_whose_elements_only_the_sender_has_registered()
    {
        var written = Write(Trusting, new List<Vote> { new(1) });

        AssertSame(new List<Vote> { new(1) }, new PayloadCodec(Node, 1000, trustsPeers: true).Read(written));
        Assert.Null(new PayloadCodec(Node, 1000).Read(written));
    }

    [Fact]
    public void A_value_that_fits_only_in_one_form_is_sent_as_before()
    {
        string[] large = [new('x', 90_000)];

        Assert.Equal(large, ReadByAkka(Write(Trusting, large)));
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
}
