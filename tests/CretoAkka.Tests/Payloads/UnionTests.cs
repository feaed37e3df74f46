using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization;
using Akka;
using Akka.Actor;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

public sealed class UnionTests : CodecTest
{
    private static readonly Put Written = new("k", 1);
    private static readonly Delete Deleted = new("k", 1);

    private interface IRequest;

    protected override IEnumerable<Type> Known => base.Known.Except([typeof(Tick)]);

    private PayloadCodec Trusting => field ??= new(Node, 100_000, Table, trustsPeers: true);

    [Fact]
    public void Two_cases_with_the_same_fields_stay_apart()
    {
        Assert.Equal(Written, Pass<Command>(Written).Value);
        Assert.Equal(Deleted, Pass<Command>(Deleted).Value);
    }

    [Fact]
    public void A_union_arrives_as_a_field_an_element_and_the_content_of_a_success()
    {
        Command[] commands = [Written, Deleted];

        Assert.Equal(new Entry(Deleted, Written), Pass(new Entry(Deleted, Written)));
        Assert.Equal(new Entry(Deleted, null), Pass(new Entry(Deleted, null)));
        Assert.Equal(commands, Pass(commands));
        Assert.Equal(commands, Pass(commands.ToImmutableList()));
        Assert.Equal(commands[1], Pass(new Status.Success(commands[1])).Status);
        Assert.Equal(new Held(commands[1]), Pass(new Held(commands[1])));
        var batch = Pass(new Batch(commands.Select(one => one), new() { ["a"] = Deleted }));
        Assert.Equal([.. commands, Deleted], batch.Lazy.Append(batch.Named["a"]));
    }

    [Fact]
    public void A_case_may_be_a_simple_value_a_list_an_abstract_type_or_another_union() => Assert.All(
        (Mixed[])
        [
            (int?)5, 5L, "5", (byte[])[5], Done.Instance, (Command)Deleted, new Circle(2),
            (IReadOnlyList<Put>)[Written], new Mixed((int?)null),
        ],
        sent => Assert.True(StateComparer.AreEqual(sent, Pass(sent), out _)));

    [Fact]
    public void A_value_that_fits_two_cases_takes_the_one_that_carries_it_whole()
    {
        Assert.Equal(new Special(1, 2), Pass<Overlap>(new Special(1, 2)).Value);
        Assert.Equal(new Flagged(1, true), Pass(new Overlap((IRequest)new Flagged(1, true))).Value);
        Assert.Contains("where the type declares a", Refusal((Overlap)new Other(1, 2)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_union_needs_a_nullable_case()
    {
        Assert.Matches(@"it has an empty \S*Command. To send it, give", Refusal(default(Command)));
        Assert.Null(Read<Command>("{}", out _));
        Assert.Null(Pass(new Maybe(default(Mixed))).Content!.Value.Value);
        Assert.Null(Pass(new Maybe(null)).Content);
    }

    [Fact]
    public void A_value_type_allows_an_empty_union_only_with_a_question_mark()
    {
        Assert.Null(Pass(default(Reading)).Value);
        Assert.Equal(7, Pass<Reading>(7).Value);
        Assert.Contains("it has an empty", Refusal(default(Tree)), StringComparison.Ordinal);
    }

    // Such members make the compiler leave the annotation off the cases, and put it on the type.
    [Fact]
    public void A_union_with_members_of_its_own_may_not_be_empty_either() =>
        Assert.Contains("it has an empty", Refusal(default(Described)), StringComparison.Ordinal);

    [Fact]
    public void A_union_of_plain_records_is_not_read_back() =>
        Assert.False(new MessageJson(Table).Inspect(typeof(Entry)).NeedsReadBack);

    [Fact]
    public void A_value_is_not_put_into_a_union_that_contains_only_itself_and_other_types() =>
        Assert.Null(Unions.Convert("text", typeof(Loop)));

    [Fact]
    public void A_type_parameter_makes_a_union_nullable_only_with_a_question_mark()
    {
        Assert.Contains("it has an empty", Refusal(new Generics(default, default)), StringComparison.Ordinal);
        Assert.Null(Pass(new Generics(Written, default)).Optional.Value);
    }

    [Fact]
    public void A_collection_stays_in_the_most_derived_case_that_it_fits()
    {
        Assert.IsAssignableFrom<ISet<int>>(Pass(new Numbers((ISet<int>)new HashSet<int> { 1 })).Value);
        Assert.IsType<int[]>(Pass(new Numbers((int[])[1])).Value);
    }

    [Fact]
    public void A_union_whose_cases_grow_without_end_arrives()
    {
        var codec = new PayloadCodec(Node, 1000, MessageTable.Empty.With(typeof(Nest<int>)));

        Assert.Equal(new Nest<int>(1), codec.Read(Write(codec, new Nest<int>(1))));
    }

    [Fact]
    public void A_trusting_node_still_gives_the_advice_that_works()
    {
        Assert.False(Trusting.TryWrite(new Result<int>(1), isPlain: false, out _, out var refusal));
        Assert.Matches(@"call RegisterMessage<\S*Result<int>>.*trusted-peers does not help", refusal);
    }

    [Theory]
    [InlineData("""{"$Entry":{"First":{"$Put":{"Key":"k","Version":1}}}}""")]
    [InlineData("""{"System.String":"text"}""")]
    [InlineData("""{"$Put":null}""")]
    [InlineData("""{"$Put":{"Key":"k"}}""")]
    [InlineData("""{"$Put":{"Key":"k","Version":1},"$Delete":{"Key":"k","Version":1}}""")]
    [InlineData("""{"Key":"k","Version":1}""")]
    [InlineData("[]")]
    [InlineData("null")]
    public void A_peer_must_name_exactly_one_declared_case(string json)
    {
        Assert.NotNull(Read<Command>(Named("""{"$Put":{"Key":"k","Version":1}}"""), out _));

        Assert.Null(Read<Command>(Named(json), out var refusal));
        Assert.NotNull(refusal);
        Assert.Null(Read<Entry>($$"""{"First":{{Named(json)}}}""", out _));
    }

    [Fact]
    public void A_value_without_the_name_of_its_case_is_refused_with_that_reason()
    {
        Assert.Null(Read<Command>("[1]", out var refusal));
        Assert.Contains("does not say which case", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_case_that_a_newer_node_has_added_is_named_in_the_refusal()
    {
        Assert.Null(Read<Command>("""{"Store.Append":{}}""", out var refusal));
        Assert.Matches(@"Store.Append, which is not a case of \S*Command", refusal);
    }

    [Fact]
    public void A_case_that_cannot_be_sent_affects_only_its_own_values()
    {
        Assert.Equal(Written, Pass<Inbox>(Written).Value);

        Assert.Contains("stays on its node", Refusal((Inbox)new Tick()), StringComparison.Ordinal);
        Assert.Contains("'ReplyTo'", Refusal((Inbox)new Subscribe(Node.DeadLetters)), StringComparison.Ordinal);
        Assert.Null(Read<Inbox>(Named("""{"$Tick":{}}"""), out _));
        Assert.Null(Read<Inbox>("""{"Akka.Actor.PoisonPill":{}}""", out _));
    }

    [Fact]
    public void A_case_that_would_arrive_changed_is_refused_at_any_depth()
    {
        Inbox changing = new Counter(1);

        Assert.Contains("would arrive changed", Refusal(changing), StringComparison.Ordinal);
        Assert.Contains("would arrive changed", Refusal(new List<Inbox> { changing }), StringComparison.Ordinal);
        Assert.Contains("would arrive changed", Refusal(new Held(changing)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_in_a_case_holds_null_only_if_its_declaration_allows_that()
    {
        Assert.Contains("is null", Refusal(new Mixed((IReadOnlyList<Put>)[null!])), StringComparison.Ordinal);
        Assert.Null(Read<Mixed>($$"""{"{{typeof(IReadOnlyList<Put>)}}":[null]}""", out _));
    }

    [Fact]
    public void An_assembly_brings_its_unions_but_not_their_other_cases()
    {
        var codec = new PayloadCodec(Node, 1000, MessageTable.Empty.With(typeof(Command).Assembly));
        Wrapper wrapper = new Generic<int>(1);

        Assert.Equal((Command)Written, codec.Read(Write(codec, (Command)Written)));
        Assert.Equal(new Outcome(7), codec.Read(Write(codec, new Outcome(7))));
        Assert.Null(codec.Read(Write(Codec, wrapper)));
        Assert.False(codec.TryWrite(wrapper, isPlain: false, out _, out var refusal));
        Assert.Matches(@"RegisterMessage<\S*Generic<int>>", refusal);
    }

    [Fact]
    public void Registering_a_union_registers_its_cases()
    {
        var codec = new PayloadCodec(Node, 1000, MessageTable.Empty.With(typeof(Result<Command>)));

        Assert.All(
            (object[])[new Result<Command>((Command)Deleted), new Result<Command>(new Error("full")), Written],
            message => Assert.Equal(message, codec.Read(Write(codec, message))));
    }

    [Fact]
    public void A_union_may_contain_itself()
    {
        var deep = Enumerable.Range(0, 100).Aggregate((Tree)1, (inner, _) => new Tree([inner]));

        Assert.Equal(2, ((Tree[])Pass(new Tree([1, 2])).Value!)[1].Value);
        Assert.Contains("cannot be sent", Refusal(deep), StringComparison.Ordinal);
        var nested = string.Concat(Enumerable.Repeat($$"""{"{{typeof(Tree[])}}":[""", 1000));
        Assert.Null(Read<Tree>(nested, out _));
    }

    [Fact]
    public void A_trusting_receiver_reads_a_union_that_only_the_sender_has_registered() => Assert.All(
        (object[])[(Command)Deleted, new Entry(Deleted, null), new Outcome(new Error("full"))],
        message => Assert.Equal(
            message, new PayloadCodec(Node, 1000, trustsPeers: true).Read(Write(Trusting, message))));

    [Fact]
    public void A_union_is_never_left_to_akkas_serializer_which_would_empty_it()
    {
        Inbox subscribe = new Subscribe(Node.DeadLetters);
        var akka = Node.Serialization.FindSerializerFor(subscribe);
        Assert.Null(akka.FromBinary<Inbox>(akka.ToBinary(subscribe)).Value);

        Assert.All((object[])[subscribe, new Anything(subscribe), new Anything((Command)Written)], message =>
        {
            Assert.False(Trusting.TryWrite(message, isPlain: false, out _, out var refusal));
            Assert.Matches(@"would lose its \S*(Inbox|Command)\.", refusal);
        });
        Assert.DoesNotContain("trusted-peers", Refusal(subscribe), StringComparison.Ordinal);
        Assert.Equal(akka.ToBinary(subscribe.Value!), Write(Trusting, subscribe.Value!).Data.ToArray());
    }

    [Fact]
    public void A_union_that_is_written_by_hand_is_refused_with_advice() =>
        Assert.Contains("with the keyword union", Refusal(new ByHand(Written)), StringComparison.Ordinal);

    [Fact]
    public void The_wire_names_the_case() => Assert.Equal(
        Named("""{"$Put":{"Key":"k","Version":1}}"""),
        Encoding.UTF8.GetString(Write(Codec, (Command)Written).Data.Span));

    [Fact]
    public void A_closed_hierarchy_arrives_with_its_subtype()
    {
        Assert.Equal(new Drawing(new Square(2)), Pass(new Drawing(new Square(2))));
        Assert.Equal([new Circle(2), new Square(2)], Pass<Shape[]>([new Circle(2), new Square(2)]));
    }

    private static string Named(string json) => json.Replace("$", $"{typeof(UnionTests)}+", StringComparison.Ordinal);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    private union Command(Put, Delete) : IRequest;

    private union Mixed(int?, long, string, byte[], Done, Command, Shape, IReadOnlyList<Put>);

    private union Overlap(Plain, IRequest, Special);

    private union Inbox(Put, Tick, Subscribe, Counter, PoisonPill) : IRequest;

    private union Wrapper(Put, Generic<int>);

    private union Result<T>(T, Error);

    private union Optional<T>(T?, Error);

    private union Nest<T>(T, Nest<T[]>, Nest<List<T>>);

    private union Numbers(IEnumerable<int>, ISet<int>, int[]);

    private union Reading(int?, Error);

    private union Loop(int, Loop);

    private union Described(Put, Delete)
    {
        public static string Kind => "write";

        public static string Join(string one, string other) => one + other;

        public static string Quote(string text) => $"'{text}'";
    }

    private union Tree(int, Tree[]);

    private sealed record Put(string Key, int Version);

    private sealed record Delete(string Key, int Version);

    private sealed record Error(string Reason);

    private sealed record Generic<T>(T Value);

    private sealed record Entry(Command First, Command? Second);

    private sealed record Batch(IEnumerable<Command> Lazy, Dictionary<string, Command> Named);

    private sealed record Held(IRequest Request);

    private sealed record Maybe(Mixed? Content);

    private sealed record Outcome(Result<int> Result);

    private sealed record Generics(Result<Put> Required, Optional<Put> Optional);

    private sealed record Anything(object Content);

    private sealed record Tick : INoSerializationVerificationNeeded;

    private sealed record Subscribe(IActorRef ReplyTo);

    private sealed record Counter(int Count)
    {
        public int Count { get; } = Count + 1;
    }

    private record Plain(int A);

    private sealed record Special(int A, int B) : Plain(A);

    private sealed record Other(int A, int B) : Plain(A);

    private sealed record Flagged(int A, bool Flag) : Plain(A), IRequest;

    private closed record Shape;

    private sealed record Circle(int Size) : Shape;

    private sealed record Square(int Size) : Shape;

    private sealed record Drawing(Shape Shape);

    [Union]
    private sealed class ByHand(Put value) : IUnion
    {
        public object? Value => value;
    }
}
