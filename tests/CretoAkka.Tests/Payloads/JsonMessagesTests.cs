using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Payloads;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Payloads;

/// <summary>Messages that have no serializer of their own, written by one node and read by another.</summary>
[Trait("Rule", "failure-detection")]
public sealed class JsonMessagesTests : IDisposable
{
    private const string Here = "CretoAkka.Tests.Payloads.JsonMessagesTests.";

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)ActorSystem.Create(
        "json",
        ConfigurationFactory.ParseString("akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n" + PlainSerializer.Hocon));

    public void Dispose() => _system.Dispose();

    public static TheoryData<object> Messages =>
    [
        new Vote(1, 2),
        new SealedVote(3),
        new StructVote(4, "b"),
        new Ballot("node-2", new Vote(1, 2)),
        new Numbers(1, -2, 3, -4, 5, -6, 7, -8, Int128.MinValue, UInt128.MaxValue, (Half)1.5, 0.1f, double.NaN, 1.10m),
        new Times(
            new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc),
            new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)),
            new DateOnly(2026, 1, 2),
            TimeOnly.MaxValue,
            TimeSpan.FromTicks(-1),
            new Guid(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11])),
        new Others(true, 'x', "ä\"<>\n🚀", DayOfWeek.Friday, (DayOfWeek)99, null, 7, "peer"),
        new Tree(new Tree(null, 1), 2),
    ];

    [Theory]
    [MemberData(nameof(Messages))]
    public void A_record_arrives_as_it_was_sent(object message) => Assert.Equal(message, Pass(Codec(), message));

    [Fact]
    public void Collections_arrive_with_all_that_is_in_them()
    {
        var sent = new Collections(
            [1, 2], [new(3, 4)], ["a"], [5], new() { ["b"] = [6] }, new Dictionary<int, string> { [7] = "c" },
            ["d"], new byte[] { 8, 9 }, [10]);

        var read = Assert.IsType<Collections>(Pass(Codec(), sent));

        Assert.Equal(sent.Array, read.Array);
        Assert.Equal(sent.Records, read.Records);
        Assert.Equal(sent.Texts, read.Texts);
        Assert.Equal(sent.Immutable.AsEnumerable(), read.Immutable);
        Assert.Equal(sent.ByText["b"], read.ByText["b"]);
        Assert.Equal(sent.ByNumber, read.ByNumber);
        Assert.Equal(sent.Set, read.Set);
        Assert.Equal(sent.Memory.ToArray(), read.Memory.ToArray());
        Assert.Equal(sent.Bytes, read.Bytes);
    }

    [Fact]
    public void On_the_wire_there_is_the_types_name_without_its_assembly_and_the_members()
    {
        Assert.True(Codec().TryWrite(new Vote(1, 2), isPlain: false, out var written, out _));

        Assert.Equal("CretoAkka.Tests.Payloads.JsonMessagesTests+Vote", written!.Manifest);
        Assert.Equal(
            (38_272, """{"View":1,"Number":2}"""), (written.Serializer, Encoding.UTF8.GetString(written.Data.Span)));
    }

    [Fact]
    public void A_type_with_a_serializer_of_its_own_is_written_by_that_and_never_read_as_json()
    {
        var codec = Codec();
        Assert.True(codec.TryWrite(new Bound(1), isPlain: false, out var written, out _));

        Assert.Equal(4711, written!.Serializer);
        Assert.Null(Read(codec, typeof(Bound), """{"Value":1}""", out var refusal));
        Assert.Equal("only this node has a serializer for this type. Bind it on the sender too", refusal);
    }

    [Fact]
    public void A_record_is_sent_even_if_akka_forbids_unregistered_types()
    {
        using var strict = ActorSystem.Create("strict", ConfigurationFactory.ParseString(
            "akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n"
            + "akka.actor.serialization-settings.allow-unregistered-types = off"));
        var codec = new PayloadCodec((ExtendedActorSystem)strict, 100_000, MessageTable.Empty.With(typeof(Vote)));

        Assert.Equal(new Vote(1, 2), Pass(codec, new Vote(1, 2)));
    }

    // Checks the claim of docs/network.md about messages that bypass sessions.
    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public void Akkas_default_serializer_makes_what_the_bytes_name_whether_or_not_it_writes_such_types(string writes)
    {
        using var system = ActorSystem.Create("open", ConfigurationFactory.ParseString(
            "akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n"
            + $"akka.actor.serialization-settings.allow-unregistered-types = {writes}"));
        var bytes =
            Encoding.UTF8.GetBytes($$"""{"$type":"{{typeof(UriBuilder).AssemblyQualifiedName}}","Host":"made"}""");

        Assert.Equal("made", Assert.IsType<UriBuilder>(system.Serialization.Deserialize(bytes, 1, "")).Host);
        Assert.Null(new PayloadCodec((ExtendedActorSystem)system, 100_000).Read(new(1, 1, "", bytes)));
    }

    [Fact]
    public void A_member_with_a_default_may_be_missing_and_one_that_is_not_known_is_passed_over()
    {
        var codec = Codec();

        Assert.Equal(new Grown(1), Read(codec, typeof(Grown), """{"View":1}""", out _));
        Assert.Equal(new GrownStruct(1), Read(codec, typeof(GrownStruct), """{"View":1}""", out _));
        Assert.Equal(new Grown(1, 2), Read(codec, typeof(Grown), """{"View":1,"Weight":2,"Later":{"A":[1]}}""", out _));
    }

    [Theory]
    [InlineData(typeof(Vote), """{"View":1}""")]
    [InlineData(typeof(StructVote), """{"Number":1}""")]
    [InlineData(typeof(GrownStruct), """{"Weight":1}""")]
    [InlineData(typeof(StructVote), """{"Number":1,"Text":null}""")]
    [InlineData(typeof(Texts), """{"All":["a",null]}""")]
    [InlineData(typeof(Texts), """{"All":null}""")]
    [InlineData(typeof(Vote), """{"View":1,"Number":2,"View":3}""")]
    [InlineData(typeof(Vote), """{"view":1,"number":2}""")]
    [InlineData(typeof(Vote), """{"View":"1","Number":2}""")]
    [InlineData(typeof(Vote), """{"View":1,"Number":2}}""")]
    [InlineData(typeof(Vote), "null")]
    [InlineData(typeof(Vote), "")]
    public void Json_that_is_not_a_message_of_the_type_is_not_read(Type type, string json)
    {
        Assert.Null(Read(Codec(), type, json, out var refusal));
        Assert.NotEmpty(refusal!);
    }

    [Fact]
    public void A_type_name_from_a_peer_does_not_select_a_type()
    {
        var codec = Codec();
        foreach (var name in (string[])["$type", "$id", "$ref", "kind"])
        {
            var read = Read(codec, typeof(Vote), $$"""{"{{name}}":"System.Uri, System","View":1,"Number":2}""", out _);
            Assert.Equal(new Vote(1, 2), read);
        }
        foreach (var type in
            (string[])["System.Uri", "System.Uri, System", typeof(Unregistered).AssemblyQualifiedName!, ""])
        {
            Assert.Null(codec.Read(new(1, PayloadCodec.JsonMessage, type, "{}"u8.ToArray()), out var refusal));
            Assert.StartsWith("this node does not know the type", refusal, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_member_of_a_derived_type_is_refused_because_a_part_of_it_would_be_lost()
    {
        var codec = Codec();
        Assert.StartsWith(
            $"{Here}Ballot cannot be sent, because it has a {Here}DerivedVote where the type declares a {Here}Vote.",
            Refusal(codec, new Ballot("a", new DerivedVote(1, 2, 3))),
            StringComparison.Ordinal);
        Assert.Equal(new DerivedVote(1, 2, 3), Pass(codec, new DerivedVote(1, 2, 3)));
    }

    public static TheoryData<object, string> Flawed => new()
    {
        { new Anything(1), $"the field 'Body' of {Here}Anything is of type object, which allows anything" },
        {
            new Addressed(ActorRefs.Nobody),
            $"the field 'From' of {Here}Addressed is of type Akka.Actor.IActorRef, of which no subtype is a known message"
        },
        { new Holder(new Unregistered(1)), "a registration is missing" },
        { new Outer(new Anything(1)), $"the field 'Body' of {Here}Anything is of type object, which allows anything" },
        {
            new Numbered([[1]]),
            $"the field 'All' of {Here}Numbered is a set of byte[], whose hash codes a peer can make collide"
        },
        { new Twofold(1), $"{Here}Twofold does not have exactly one public constructor" },
        { new Converted(1), $"{Here}Converted is a collection, or has a JSON converter of its own" },
    };

    [Theory]
    [MemberData(nameof(Flawed))]
    public void A_type_that_does_not_qualify_is_refused_with_the_reason(object message, string reason) =>
        Assert.StartsWith(
            $"{Here}{message.GetType().Name} cannot be sent, because {reason}. To send it,",
            Refusal(Codec(), message),
            StringComparison.Ordinal);

    [Fact]
    public void A_type_that_is_not_in_the_table_is_refused_until_it_is_registered()
    {
        var codec = new PayloadCodec(_system, 100_000);
        Assert.Equal(
            $"{Here}Unregistered cannot be sent, because a registration is missing. To send it, add \"CretoAkka.Tests\" to the list"
            + $" creto.session.messages, or call RegisterMessage<{Here}Unregistered>()"
            + " on all nodes. Or, if plain Akka.Remote carries it and no peer lies, set creto.session.trusted-peers = on, on all nodes.",
            Refusal(codec, new Unregistered(1)));

        codec.Register(messages => messages.With(typeof(Unregistered)));

        Assert.Equal(new Unregistered(1), Pass(codec, new Unregistered(1)));
    }

    [Fact]
    public void The_depth_is_bounded_on_both_sides()
    {
        var codec = Codec();
        var deep = Enumerable.Range(0, MessageJson.MaxDepth)
            .Aggregate(new Tree(null, 0), (below, i) => new Tree(below, i));
        Assert.Contains("larger than the maximum allowed depth", Refusal(codec, deep), StringComparison.Ordinal);
        Assert.Null(Read(codec, typeof(Tree), string.Concat(Enumerable.Repeat("""{"Number":1,"Below":""", 70)), out _));
    }

    [Fact]
    public void The_table_holds_the_records_of_an_assembly_but_for_those_that_stay_within_a_node()
    {
        var table = MessageTable.Empty.With(typeof(JsonMessagesTests).Assembly);

        Assert.All(
            (Type[])[typeof(Vote), typeof(StructVote), typeof(Anything)],
            type => Assert.True(table.Contains(type), type.Name));
        Assert.All(
            (Type[])[typeof(Local), typeof(Harmful), typeof(Open), typeof(Generic<>), typeof(JsonMessagesTests)],
            type => Assert.False(table.Contains(type), type.Name));
        Assert.True(table.With(typeof(Generic<int>)).Contains(typeof(Generic<int>)));
    }

    [Fact]
    public void A_message_is_written_without_more_memory_than_it_takes()
    {
        var (codec, vote) = (Codec(), new Vote(1, 2));
        for (var i = 0; i < 100; i++)
            codec.TryWrite(vote, isPlain: false, out _, out _);

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 1_000; i++)
            codec.TryWrite(vote, isPlain: false, out _, out _);

        // Allows for the serialized bytes and the object that holds them until they are acknowledged.
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / 1_000, 0, 150);
    }

    private PayloadCodec Codec() =>
        new(_system, 100_000, MessageTable.Empty.With(Known));

    private static readonly Type[] Known =
    [
        typeof(Vote), typeof(DerivedVote), typeof(SealedVote), typeof(StructVote), typeof(Ballot), typeof(Numbers),
        typeof(Times), typeof(Others), typeof(Tree), typeof(Collections), typeof(Bound), typeof(Grown),
        typeof(GrownStruct), typeof(Texts), typeof(Anything), typeof(Addressed), typeof(Holder), typeof(Outer),
        typeof(Numbered), typeof(Twofold), typeof(Converted),
    ];

    private static object? Pass(PayloadCodec codec, object message)
    {
        Assert.True(codec.TryWrite(message, isPlain: false, out var written, out var refusal), refusal);
        return codec.Read(new(1, written!.Serializer, written.Manifest, written.Data), out refusal) ?? refusal;
    }

    private static string? Refusal(PayloadCodec codec, object message)
    {
        Assert.False(codec.TryWrite(message, isPlain: false, out _, out var refusal));
        return refusal;
    }

    private static object? Read(PayloadCodec codec, Type type, string json, out string? refusal) =>
        codec.Read(
            new Payload(1, PayloadCodec.JsonMessage, type.ToString(), Encoding.UTF8.GetBytes(json)), out refusal);

    private record Vote(int View, int Number);

    private sealed record DerivedVote(int View, int Number, int More) : Vote(View, Number);

    private sealed record SealedVote(int View);

    private readonly record struct StructVote(int Number, string Text);

    private sealed record Ballot(PeerId From, Vote Vote);

    private sealed record Numbers(
        byte A, sbyte B, ushort C, short D, uint E, int F, ulong G, long H, Int128 J, UInt128 K, Half L, float M,
        double N, decimal O);

    private sealed record Times(DateTime A, DateTimeOffset B, DateOnly C, TimeOnly D, TimeSpan E, Guid F);

    private sealed record Others(
        bool A, char B, string C, DayOfWeek D, DayOfWeek E, int? F, int? G, PeerId H);

    private sealed record Tree(Tree? Below, int Number);

    private sealed record Collections(
        int[] Array, IReadOnlyList<Vote> Records, List<string> Texts, ImmutableArray<int> Immutable,
        Dictionary<string, int[]> ByText, IReadOnlyDictionary<int, string> ByNumber, HashSet<string> Set,
        ReadOnlyMemory<byte> Memory, byte[] Bytes);

    private sealed record Bound(int Value) : IWritten;

    private sealed record Grown(int View, int Weight = 7);

    private readonly record struct GrownStruct(int View, int Weight = 7);

    private sealed record Texts(IReadOnlyList<string> All);

    private sealed record Unregistered(int Value);

    private sealed record Anything(object Body);

    private sealed record Addressed(IActorRef From);

    private sealed record Holder(Unregistered One);

    private sealed record Outer(Anything Inner);

    private sealed record Numbered(HashSet<byte[]> All);

    private sealed record Twofold(int A, int B)
    {
        public Twofold(int a) : this(a, 0)
        {
        }
    }

    [JsonConverter(typeof(Converter))]
    private sealed record Converted(int View);

    private sealed class Converter : JsonConverter<Converted>
    {
        public override Converted Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, Converted value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }

    private sealed record Local(int View) : INoSerializationVerificationNeeded;

    private sealed record Harmful(int View) : IPossiblyHarmful;

    private abstract record Open(int View);

    private sealed record Generic<T>(T Value);
}
