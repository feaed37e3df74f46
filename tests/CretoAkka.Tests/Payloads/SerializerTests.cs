using Akka.Actor;
using Akka.Serialization;
using Akka.Util;
using CretoAkka.Circuits;
using CretoAkka.Payloads;
using Google.Protobuf.WellKnownTypes;
using Type = System.Type;

namespace CretoAkka.Tests.Payloads;

/// <summary>The serializers that read the bytes of peers, in an actor system without Akka.Remote.</summary>
[Trait("Rule", "failure-detection")]
public sealed class SerializerTests : CodecTest
{
    private static int _constructed;

    public static TheoryData<object> BuiltIn =>
        ["text", 7, 7L, new byte[] { 1 }, new FieldMask { Paths = { "x", "y" } }];

    private PayloadCodec Trusting => field ??= new(Node, 100_000, MessageTable.Empty.With(Known), trustsPeers: true);

    protected override IEnumerable<Type> Known => [typeof(Vote), typeof(Subscribe)];

    [Theory]
    [MemberData(nameof(BuiltIn))]
    public void Text_numbers_bytes_and_protobuf_need_no_serializer(object message) =>
        Assert.Equal(message, Pass(message));

    [Fact]
    public void Starting_the_circuits_keeps_the_serializers_that_were_added_in_code()
    {
        var mine = Bind(typeof(Order), 4711);
        var text = Node.Serialization.FindSerializerForType(typeof(string));

        PeerCircuits.Get(Node);

        Assert.Same(mine, Node.Serialization.FindSerializerForType(typeof(Order)));
        Assert.Same(text, Node.Serialization.FindSerializerForType(typeof(string)));
        Assert.IsType<Order>(Node.Serialization.Deserialize([], 4711, typeof(Order)));
    }

    [Theory]
    [InlineData(30)]
    [InlineData(4711)]
    [InlineData(-7)]
    public void A_serializer_that_the_application_binds_later_is_admitted_whatever_its_number(int number)
    {
        Assert.Null(Codec.Read(Named(number, typeof(Order))));

        Bind(typeof(IOrder), number);

        Assert.IsType<Order>(Pass(new Order()));
        Assert.IsType<Order<int>>(Pass(new Order<int>()));
    }

    [Fact]
    public void A_serializer_that_is_bound_to_no_type_or_to_all_is_not_admitted()
    {
        Node.Serialization.AddSerializer("unbound", new Constructing(Node, 4711));
        Bind(typeof(object), 4712);

        Assert.Null(Codec.Read(Named(4711, typeof(Order)), out var refusal));
        Assert.Equal(
            "serializer 4711 is not bound to a type of this application, and creto.session.trusted-peers is off",
            refusal);
        Assert.Null(Codec.Read(Named(4712, typeof(Order))));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(4711)]
    public void A_peer_cannot_make_a_serializer_construct_a_type_that_it_is_not_bound_to(int number)
    {
        Bind(typeof(IOrder), 4711);

        Assert.Null(Codec.Read(Named(number, typeof(NoMessage)), out var refusal));
        Assert.Null(Codec.Read(Named(number, typeof(List<NoMessage>))));
        Assert.Null(Codec.Read(new(1, number, "No.Such, ../assembly", default)));

        Assert.StartsWith("it names a type that is not bound", refusal, StringComparison.Ordinal);
        Assert.Equal(0, _constructed);
    }

    [Fact]
    public void A_failure_travels_as_text()
    {
        var read = Pass(new Status.Failure(new InvalidOperationException("No leader.")));

        Assert.Equal("InvalidOperationException: No leader.", Assert.IsType<PeerFailureException>(read.Cause).Message);
    }

    [Fact]
    public void Between_trusted_peers_any_message_travels_with_its_actor_references()
    {
        var subscribe = new Subscribe(Node.ActorOf(Props.Empty));

        Assert.Equal(subscribe, Trusting.Read(Write(Trusting, subscribe)));
        Assert.IsType<Order>(Trusting.Read(Write(Trusting, new Order())));
        Assert.Contains("creto.session.trusted-peers = on", Refusal(subscribe), StringComparison.Ordinal);
    }

    [Fact]
    public void The_key_of_the_receiver_decides_and_known_records_reach_a_receiver_without_it()
    {
        Assert.Null(Codec.Read(Write(Trusting, new Order()), out var refusal));
        Assert.Contains("creto.session.trusted-peers is off", refusal, StringComparison.Ordinal);
        Assert.Equal(new Vote(1), Codec.Read(Write(Trusting, new Vote(1))));
    }

    public static TheoryData<object> Local =>
    [
        PoisonPill.Instance, new Identify(1), new CircuitProtocol.Reset("a"), new CircuitProtocol.PeerRecovered("a"),
        new CircuitProtocol.Sent("a"), new Tick()
    ];

    [Theory]
    [MemberData(nameof(Local))]
    public void Control_messages_and_our_commands_stay_refused_between_trusted_peers(object message)
    {
        Assert.False(Trusting.TryWrite(message, isPlain: false, out _, out _));
        Assert.Null(Trusting.Read(new(1, 1, "", Node.Serialization.Serialize(message))));
    }

    private static Payload Named(int number, Type type) => new(1, number, type.TypeQualifiedName(), default);

    private Constructing Bind(Type type, int number)
    {
        var serializer = new Constructing(Node, number);
        Node.Serialization.AddSerializer("mine", serializer);
        Node.Serialization.AddSerializationMap(type, serializer);
        return serializer;
    }

    private interface IOrder;

    private sealed class Order : IOrder;

    private sealed class Order<T> : IOrder;

    private sealed class Tick : INoSerializationVerificationNeeded;

    private sealed record Vote(int View);

    private sealed record Subscribe(IActorRef Subscriber);

    private sealed class NoMessage
    {
        public NoMessage() => Interlocked.Increment(ref _constructed);
    }

    private sealed class Constructing(ExtendedActorSystem system, int number) : Serializer(system)
    {
        public override int Identifier => number;

        public override bool IncludeManifest => true;

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, Type type) => Activator.CreateInstance(type)!;
    }
}
