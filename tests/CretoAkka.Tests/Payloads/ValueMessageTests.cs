using System.Collections;
using System.Collections.Immutable;
using System.Numerics;
using Akka;
using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;
using Google.Protobuf.WellKnownTypes;
using Type = System.Type;

namespace CretoAkka.Tests.Payloads;

/// <summary>Values, lists and <see cref="Status.Success"/> as messages.</summary>
[Trait("Rule", "failure-detection")]
public sealed class ValueMessageTests() : CodecTest(PlainSerializer.Hocon + """

    akka.actor.serializers.creto = "CretoAkka.Wire.CretoSerializer, CretoAkka"
    akka.actor.serialization-bindings { "CretoAkka.Sessions.RelayedMessage, CretoAkka" = creto }
    """)
{
    private static readonly DateTime Noon = new(2026, 1, 2, 12, 0, 0, 1, 2);

    public static TheoryData<object> Values =>
    [
        true, 'ä', (byte)255, (sbyte)-1, (short)-2, (ushort)2, 3u, ulong.MaxValue, nint.MinValue, nuint.MaxValue,
        Int128.MinValue, UInt128.MaxValue, BigInteger.Pow(7, 50), 1.10m, (Half)1.5, 0.1f, 0.1,
        new Guid(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11]), DateOnly.MaxValue, TimeOnly.MaxValue, TimeSpan.MinValue,
        new PeerId("a"), Role.Leader, (Role)99, Done.Instance, NotUsed.Instance,
    ];

    public static TheoryData<IEnumerable> Lists =>
    [
        Array.Empty<int>(), (string?[])["a", null], (int?[])[1, null], new List<Role> { Role.Leader },
        ImmutableArray.Create(1.5), ImmutableList.Create(new Put("k")), (Command?[])[new Put("k"), new Delete(1), null],
        new List<IEntry> { new Delete(1) }, (int[]?[])[[1], [], null], (byte[][])[[1]],
        new List<List<Put[]>> { new() { new[] { new Put("k") } } }, (IReadOnlyList<int>[])[[1, 2]],
        (Done[])[Done.Instance],
    ];

    public static TheoryData<object?> Contents =>
    [
        null!, "text", 7L, true, Role.Leader, Done.Instance, new Put("k"), new Bound(1),
        new FieldMask { Paths = { "x" } }, new byte[] { 1 }, (int[])[1]
    ];

    protected override IEnumerable<Type> Known => base.Known.Append(typeof(Dictionary<string, int>));

    [Theory]
    [MemberData(nameof(Values))]
    public void A_simple_value_arrives_unchanged_and_with_its_type(object value)
    {
        Assert.IsType(value.GetType(), Pass(value));
        Assert.Equal(value, Pass(value));
        Assert.Equal($"{value}", $"{Pass(value)}");
    }

    [Theory]
    [InlineData(double.NaN)]
    [InlineData(double.PositiveInfinity)]
    [InlineData(double.NegativeInfinity)]
    [InlineData(-0.0)]
    [InlineData(double.Epsilon)]
    public void Special_floating_point_numbers_arrive_unchanged(double value)
    {
        Assert.Equal(
            $"{value} {(float)value} {(Half)value}", $"{Pass(value)} {Pass((float)value)} {Pass((Half)value)}");
        Assert.Equal($"{value}", $"{Pass<double[]>([value])[0]}");
    }

    [Theory]
    [InlineData(DateTimeKind.Utc)]
    [InlineData(DateTimeKind.Local)]
    [InlineData(DateTimeKind.Unspecified)]
    public void A_time_keeps_its_kind_or_its_offset(DateTimeKind kind)
    {
        var read = Pass(DateTime.SpecifyKind(Noon, kind));
        var offset = new DateTimeOffset(Noon, TimeSpan.FromMinutes(330));

        Assert.Equal((Noon.Ticks, kind), (read.Ticks, read.Kind));
        Assert.True(offset.EqualsExact(Pass(offset)));
    }

    [Fact]
    public void An_enum_is_known_with_its_assembly_or_when_it_is_registered()
    {
        var codec = new PayloadCodec(Node, 1000, MessageTable.Empty.With(typeof(Role).Assembly));
        Assert.Equal(Role.Leader, codec.Read(Write(codec, Role.Leader)));
        Assert.Null(codec.Read(new(1, PayloadCodec.JsonMessage, "System.DayOfWeek", "1"u8.ToArray())));

        codec.Register(table => table.With(typeof(DayOfWeek)));

        Assert.Equal(DayOfWeek.Monday, codec.Read(Write(codec, DayOfWeek.Monday)));
    }

    [Theory]
    [MemberData(nameof(Lists))]
    public void A_list_arrives_with_its_type_and_its_elements(IEnumerable list)
    {
        Assert.IsType(list.GetType(), Pass(list));
        Assert.Equal(list, Pass(list));
    }

    [Fact]
    public void A_collection_expression_of_an_interface_type_arrives_as_an_array()
    {
        List<Command> more = [new Delete(1)];
        IReadOnlyList<Command>[] lists =
            [[], [new Put("k")], [new Put("k"), new Delete(1)], [.. more.Where(_ => true)]];

        Assert.All(lists, list => Assert.Equal(list, Assert.IsType<Command[]>(Pass(list))));
    }

    [Fact]
    public void A_dictionary_arrives_if_its_type_is_registered()
    {
        Assert.Equal(7, Pass(new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 7 })["a"]);
        Assert.NotEmpty(Refusal(new Dictionary<int, int>()));
    }

    public static TheoryData<object> Changing =>
    [
        '\ud800', (string[])["\ud800"], (Vote[])[new SignedVote(1, 2)], new List<Stamped> { new() }, (object[])[1],
        new int[1, 1]
    ];

    [Theory]
    [MemberData(nameof(Changing), DisableDiscoveryEnumeration = true)]
    public void A_value_that_would_arrive_changed_is_refused(object value) => Assert.NotEmpty(Refusal(value));

    [Fact]
    public void A_default_immutable_array_is_refused() => Assert.NotEmpty(Refusal(default(ImmutableArray<int>)));

    [Theory]
    [MemberData(nameof(Contents))]
    public void A_success_arrives_with_any_sendable_value(object? content)
    {
        var read = Pass(new Status.Success(content)).Status;

        Assert.Equal(content?.GetType(), read?.GetType());
        Assert.Equal(content, read);
    }

    public static TheoryData<object> Forbidden =>
    [
        PoisonPill.Instance, new RefusedReply("no"), new RelayedMessage("a", 1, "b", new(0, 4, "", default)),
        Nest(1, 100)
    ];

    [Theory]
    [MemberData(nameof(Forbidden), DisableDiscoveryEnumeration = true)]
    public void No_success_is_sent_with_a_control_message_or_a_message_of_the_library(object content)
    {
        Assert.NotEmpty(Refusal(new Status.Success(content)));
        Assert.False(new PayloadCodec(Node, 1000, trustsPeers: true)
            .TryWrite(new Status.Success(content), isPlain: false, out _, out _));
    }

    [Fact]
    public void A_peer_cannot_nest_a_control_message_or_a_message_of_the_library()
    {
        var order = new Payload(1, 4711, typeof(Order).AssemblyQualifiedName!, "{}"u8.ToArray());
        var relayed = Write(Codec, new RelayedMessage("a", 1, "b", new(0, 4, "", default)));

        Assert.NotNull(Codec.Read(InSuccess(Write(Codec, true))));
        Assert.Null(Codec.Read(InSuccess(order)));
        Assert.Null(Codec.Read(InSuccess(relayed)));
        Assert.Null(Codec.Read(InSuccess(Write(Codec, new RefusedReply("no")))));
        Assert.Null(Codec.Read(InSuccess(new(1, 1, "", Node.Serialization.Serialize(new Put("k"))))));
    }

    [Fact]
    public void Successes_nest_to_the_same_depth_on_both_sides()
    {
        var deepest = Write(Codec, Nest(true, NestedMessage.MaxDepth));

        Assert.Equal(true, NestedMessage.ContentOf(Codec.Read(deepest)));
        Assert.NotEmpty(Refusal(Nest(true, NestedMessage.MaxDepth + 1)));
        Assert.Null(Codec.Read(InSuccess(deepest)));
        Assert.Null(Codec.Read(Enumerable.Range(0, 2000).Aggregate(deepest, (inner, _) => InSuccess(inner))));
    }

    private static object Nest(object content, int depth) =>
        Enumerable.Range(0, depth).Aggregate(content, (inner, _) => new Status.Success(inner));

    private static Payload InSuccess(Payload inner) => new(
        1,
        PayloadCodec.JsonMessage,
        PayloadCodec.SuccessName,
        NestedMessage.Write(new(inner.Serializer, inner.Manifest, inner.Data, "")));

    private enum Role
    {
        Follower,
        Leader,
    }

    private interface IEntry;

    private abstract record Command;

    private sealed record Put(string Key) : Command;

    private sealed record Delete(int Key) : Command, IEntry;

    private record Vote(int View);

    private sealed record SignedVote(int View, int Signature) : Vote(View);

    private sealed record Bound(int Value) : IWritten;

    private sealed record Order : IWritten, IPossiblyHarmful;

    private sealed record Stamped
    {
        public Guid Id { get; } = Guid.NewGuid();
    }
}
