using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Emit;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Payloads;
using Google.Protobuf.WellKnownTypes;
using Type = System.Type;

namespace CretoAkka.Tests.Payloads;

/// <summary>Follows each piece of advice in a refusal, and sends the message again.</summary>
[Trait("Rule", "failure-detection")]
public sealed class AdviceTests() : CodecTest("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    private const string TrustAdvice = "set creto.session.trusted-peers = on";
    private const string SerializerAdvice = "name a serializer for it in akka.actor.serialization-bindings";
    private const string OneByOneAdvice = "send its elements one by one, or inside a message that has a serializer.";

    private static readonly Dictionary<string, Case> Cases = new(StringComparer.Ordinal)
    {
        ["a class"] = new(_ => new Entry(1), [typeof(Entry)], Trust: true),
        ["members of members"] =
            new(_ => new Append(new([new(1)])), [typeof(Append), typeof(Batch), typeof(Entry)], Trust: true),
        ["a known record with an unknown member"] = new(_ => new KnownHolder(new(1)), [typeof(Entry)], Trust: true),
        ["a generic record"] = new(_ => new Box<Entry>(new(1)), [typeof(Box<Entry>), typeof(Entry)], Trust: true),
        ["an abstract member"] =
            new(_ => new Log([]), [typeof(Log), typeof(Put), typeof(Entry), typeof(Delete)], Trust: true),
        ["unknown subtypes"] =
            new(_ => new IVote[] { new No(), new Maybe() }, [typeof(No), typeof(Maybe)], Trust: true),
        ["a list"] = new(_ => ImmutableArray.Create(new Entry(1)), [typeof(Entry)], Trust: true),
        ["a deep list"] = new(_ => Array.Empty<int[][][][]>(), [typeof(int[][][][][])], Trust: true),
        ["a dictionary"] =
            new(_ => new Dictionary<int, Entry>(), [typeof(Entry), typeof(Dictionary<int, Entry>)], Trust: true),
        ["a tuple"] = new(_ => (1, "a"), [typeof((int, string))], Trust: true),
        ["an enum of .NET"] = new(_ => DayOfWeek.Monday, [typeof(DayOfWeek)]),
        ["a success"] = new(_ => new Status.Success(new Entry(1)), [typeof(Entry)], Trust: true),
        ["an actor reference"] = new(actor => new Subscribe(actor), [], Trust: true, Serializer: true),
        ["an actor reference in a member"] =
            new(actor => new Box<Subscribe>(new(actor)), [], Trust: true, Serializer: true),
        ["a list of actor references"] = new(actor => new List<IActorRef> { actor }, [], Trust: true, Serializer: true),
        ["an object member"] = new(_ => new Box<object>("a"), [], Trust: true, Serializer: true),
        ["a subtype with an object member"] = new(_ => new IVote[] { new Loose(1) }, [], Trust: true, Serializer: true),
        ["a member of .NET"] = new(_ => new Box<Version>(new(1, 2)), [], Trust: true, Serializer: true),
        ["a large dictionary"] =
            new(_ => Enumerable.Range(0, 2000).ToDictionary(i => i), [typeof(Dictionary<int, int>)], Trust: true),
        ["a type of .NET"] = new(_ => new Uri("urn:a"), [], Serializer: true),
        ["a delegate"] = new(_ => new Box<Action>(() => { }), [], Serializer: true),
        ["a task"] = new(_ => new Box<Task<int>>(new TaskCompletionSource<int>().Task), [], Serializer: true),
        ["keys that are objects"] = new(_ => new Dictionary<Yes, int> { [new()] = 1 }, [], Serializer: true),
        ["a hidden parameter"] = new(_ => new Hidden(1), [], Serializer: true),
        ["an endless generic type"] = new(_ => new Growing<int>(), [], Serializer: true),
        ["a query"] = new(_ => Enumerable.Range(0, 2).Select(i => new Entry(i)), [typeof(Entry)])
        {
            Fix = ("use an array", new Entry[] { new(0) })
        },
        ["a set"] = new(_ => new HashSet<Entry>(), [typeof(Entry)], Trust: true)
        {
            Fix = ("use an array", Array.Empty<Entry>())
        },
        ["two constructors"] = new(_ => new Twofold(1), [typeof(Twofold)])
        {
            Fix = ("[JsonConstructor]", new Marked(1))
        },
        ["a singleton"] = new(_ => Tick.Instance, [typeof(Tick)], Trust: true),
        ["lost state"] = new(_ => new Stamped(), []) { Fix = ("[JsonInclude]", new Included()) },
        ["a broken text"] = new(_ => new List<string> { "\ud800" }, [])
        {
            Fix = ("use bytes", new List<byte[]> { new byte[2] })
        },
        ["a set of numbers"] = new(_ => new HashSet<int>(), [typeof(HashSet<int>)], Trust: true),
        ["a queue"] = new(_ => new ConcurrentQueue<int>(), [], Trust: true) { Fix = ("use an array", new List<int>()) },
        ["a segment"] = new(_ => new ArraySegment<byte>([1]), []) { Fix = ("use an array", new byte[1]) },
        ["a query of numbers"] = new(_ => Enumerable.Range(0, 2), []) { Fix = ("use an array", new int[1]) },
        ["a list of queues"] = new(_ => new List<ConcurrentQueue<int>>(), [], Trust: true)
        {
            Fix = ("use an array", new List<int[]>()),
        },
        ["a concurrent dictionary"] = new(
            _ => new ConcurrentDictionary<int, int>(), [typeof(KeyValuePair<int, int>)], Trust: true)
        {
            Fix = ("use an array", new KeyValuePair<int, int>[1]),
        },
        ["a queue as a type argument"] = new(
            _ => new Box<ConcurrentQueue<int>>(new()), [typeof(Box<int[]>)], Trust: true)
        {
            Fix = ("use an array", new Box<int[]>([])),
        },
        ["a collection of itself"] = new(_ => new Tree(), [], Trust: true) { Fix = ("use an array", new int[1]) },
        ["a tuple with a flawed item"] = new(_ => (1, new Twofold(1)), [typeof(Twofold), typeof((int, Twofold))])
        {
            Fix = ("[JsonConstructor]", new Marked(1)),
        },
        ["an anonymous type"] = new(_ => new { A = new Entry(1) }, [typeof(Entry)], Trust: true)
        {
            Fix = ("use a record", new KnownHolder(new(1))),
        },
        ["a list of an anonymous type"] = new(_ => new[] { new { A = 1 } }, [], Trust: true)
        {
            Fix = ("use a record", new Yes[] { new() }),
        },
        ["an anonymous type argument"] = new(_ => (1, new { A = 1 }), [], Trust: true)
        {
            Fix = ("use a record", new Yes()),
        },
        ["a type of one file"] = new(_ => new OfThisFile(), [], Trust: true) { Fix = ("use a record", new Yes()) },
        ["a pair"] = new(_ => KeyValuePair.Create("a", 1), [typeof(KeyValuePair<string, int>)]),
        ["a list of pairs"] = new(_ => new KeyValuePair<int, int>[1], [typeof(KeyValuePair<int, int>)]),
        ["a converter for Akka's JSON"] = new(_ => new Converted(), [typeof(Converted)]),
        ["a Protobuf member"] = new(_ => new Box<Value>(Value.ForBool(true)), [], Serializer: true),
        ["a flat Protobuf member"] = new(_ => new Box<Timestamp>(new()), [], Serializer: true),
        ["a local message"] = new(_ => new Local(), []),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    // The last two stand for types that the user has changed as advised.
    protected override IEnumerable<Type> Known =>
        [typeof(KnownHolder), typeof(Yes), typeof(Stamped), typeof(Marked), typeof(Included)];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Category", "Long")]
    public void Following_the_advice_of_each_refusal_lets_a_message_arrive(string name)
    {
        var expected = Cases[name];
        var message = expected.Make(Node.ActorOf(Props.Empty));

        var refusal = Refusal(message);

        Assert.StartsWith(
            TypeNames.Of(NestedMessage.ContentOf(message)!.GetType()) + " ", refusal, StringComparison.Ordinal);
        Assert.Equal(expected.Serializer, Has(refusal, SerializerAdvice));
        Assert.True(Has(refusal, expected.Fix?.Advice ?? ""), refusal);
        if (expected.Register.Length > 0 || expected.Fix is not null)
            AssertArrivesOnceRegistered(expected.Fix?.Message ?? message, expected.Register);
        if (Has(refusal, "add \"CretoAkka.Tests\" to the list creto.session.messages"))
            AssertArrives(new(Node, 100_000, MessageTable.Empty.With(GetType().Assembly)), message);
        if (expected.Trust)
        {
            Assert.Contains(TrustAdvice, refusal, StringComparison.Ordinal);
            AssertArrives(new(Node, 100_000, MessageTable.Empty.With(Known), trustsPeers: true), message);
        }
        if (expected.Serializer)
            AssertArrivesWithSerializer(message);
    }

    [Fact]
    public void One_refusal_names_all_the_declared_types_that_are_missing() => Assert.Equal(
        new[] { typeof(Append), typeof(Batch), typeof(Entry) }.Select(TypeNames.Of),
        RegistrationsIn(Refusal(new Append(new([])))));

    [Fact]
    public void A_flaw_is_named_before_any_registration() =>
        Assert.Empty(RegistrationsIn(Refusal(new Box<ConcurrentQueue<Entry>>(new()))));

    [Fact]
    public void Trust_is_not_advised_if_akka_would_change_the_message_too() =>
        Assert.DoesNotContain(TrustAdvice, Refusal(new List<string> { "\ud800" }), StringComparison.Ordinal);

    [Fact]
    public void Trust_is_advised_for_a_type_that_only_a_replacement_of_akkas_default_serializer_carries()
    {
        var message = new Hidden(1);
        var serializer = new Constant(Node, message);
        Node.Serialization.AddSerializer("mine", serializer);
        Node.Serialization.AddSerializationMap(typeof(object), serializer);

        Assert.Contains(TrustAdvice, Refusal(message), StringComparison.Ordinal);
        AssertArrives(new(Node, 1000, trustsPeers: true), message);
    }

    [Fact]
    public void A_serializer_is_advised_if_a_known_type_of_another_assembly_has_the_same_name()
    {
        var (known, sent) = (VoteOf("First"), VoteOf("Second"));
        var codec = new PayloadCodec(Node, 1000, MessageTable.Empty.With(known));

        Assert.False(codec.TryWrite(Activator.CreateInstance(sent)!, isPlain: false, out _, out var refusal));

        Assert.True(Has(refusal!, SerializerAdvice), refusal);
        AssertArrives(codec, Activator.CreateInstance(known)!);

        static Type VoteOf(string assembly) => AssemblyBuilder
            .DefineDynamicAssembly(new(assembly), AssemblyBuilderAccess.Run).DefineDynamicModule(assembly)
            .DefineType("Vote", TypeAttributes.Public | TypeAttributes.Sealed).CreateType();
    }

    [Fact]
    public void Trust_carries_a_collection_expression_for_which_it_is_advised()
    {
        IReadOnlyList<IActorRef> actors = [Node.ActorOf(Props.Empty), Node.ActorOf(Props.Empty)];
        var trusting = new PayloadCodec(Node, 10_000, trustsPeers: true);

        Assert.Contains(TrustAdvice, Refusal(actors), StringComparison.Ordinal);
        Assert.Equal(actors, trusting.Read(Write(trusting, actors)));
        Assert.Equal(actors, NestedMessage.ContentOf(trusting.Read(Write(trusting, new Status.Success(actors)))));
    }

    [Fact]
    public void A_serializer_is_not_advised_for_a_type_that_cannot_be_named()
    {
        object[] messages = [new { A = new object() }, Enumerable.Repeat(new object(), 2), typeof(int)];

        Assert.All(messages, message => Assert.Contains(
            "use a type of your own instead, and name a serializer", Refusal(message), StringComparison.Ordinal));
    }

    [Fact]
    public void A_list_of_protobuf_messages_is_advised_to_travel_one_by_one_or_inside_a_message()
    {
        var value = Value.ForString("a");
        IEnumerable[] lists =
        [
            new[] { value }, new List<Timestamp> { new() }, ImmutableArray.Create(new FieldMask { Paths = { "a" } }),
            Value.ForList(value).ListValue.Values,
        ];

        Assert.All(lists, list => Assert.Contains(OneByOneAdvice, Refusal(list), StringComparison.Ordinal));
        Assert.All(lists.SelectMany(list => list.Cast<object>()), element => Assert.Equal(element, Pass(element)));
        Assert.Equal(Value.ForList(value), Pass(Value.ForList(value)));
    }

    [Fact]
    public void A_list_of_bound_messages_is_advised_to_be_registered_only_if_json_carries_them()
    {
        AssertArrivesWithSerializer(new Hidden(1));
        AssertArrivesWithSerializer(new Entry(1));

        Assert.Contains(OneByOneAdvice, Refusal(new List<Hidden>()), StringComparison.Ordinal);
        Assert.True(Has(Refusal(new List<Entry>()), $"RegisterMessage<{TypeNames.Of(typeof(Entry))}>()"));
        AssertArrives(new(Node, 1000, MessageTable.Empty.With(typeof(Entry))), new List<Entry> { new(1) });
    }

    [Fact]
    public void Advice_registers_nothing_by_itself()
    {
        Assert.Equal(Refusal(new Entry(1)), Refusal(new Entry(1)));
        Assert.Null(Read<Entry>("""{"Term":1}""", out _));
    }

    [Fact]
    public void A_receiver_names_all_the_member_types_that_it_lacks()
    {
        var written = Write(
            new(Node, 1000, MessageTable.Empty.With(typeof(Append), typeof(Batch), typeof(Entry))),
            new Append(new([])));
        var receiver = new PayloadCodec(Node, 1000, MessageTable.Empty.With(typeof(Append)));

        Assert.Null(receiver.Read(written, out var refusal));
        Assert.Equal(
            $"this node must call RegisterMessage<{TypeNames.Of(typeof(Batch))}>() and RegisterMessage<{TypeNames.Of(typeof(Entry))}>()",
            refusal);
        receiver.Register(table => table.With(typeof(Batch), typeof(Entry)));
        Assert.IsType<Append>(receiver.Read(written));
    }

    [Fact]
    public void A_receiver_without_the_serializer_does_not_blame_the_lack_of_trust()
    {
        Assert.Null(Codec.Read(new(1, 4711, "", default), out var refusal));
        Assert.Equal("this node has no serializer 4711. List and bind it as the sender does", refusal);
    }

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);

    private static IEnumerable<string> RegistrationsIn(string refusal) =>
        refusal.Split("RegisterMessage<").Skip(1).Select(call => call.Split(">()")[0]);

    private void AssertArrivesOnceRegistered(object message, Type[] candidates)
    {
        var codec = new PayloadCodec(Node, 100_000, MessageTable.Empty.With(Known));
        while (!codec.TryWrite(message, isPlain: false, out _, out var refusal))
        {
            Assert.NotNull(refusal);
            var named = Array.FindAll(candidates, type => RegistrationsIn(refusal).Contains(TypeNames.Of(type)));
            Assert.True(named.Length > 0, refusal);
            candidates = [.. candidates.Except(named)];
            codec.Register(table => table.With(named));
        }
        AssertArrives(codec, message);
    }

    private static void AssertArrives(PayloadCodec codec, object message) =>
        Assert.IsType(
            message.GetType(),
            codec.Read(Write(codec, message), out var refusal) ?? throw new InvalidOperationException(refusal));

    private void AssertArrivesWithSerializer(object message)
    {
        var serializer = new Constant(Node, message);
        Node.Serialization.AddSerializer("mine", serializer);
        Node.Serialization.AddSerializationMap(message.GetType(), serializer);
        AssertArrives(new(Node, 1000), message);
    }

    private sealed record Case(
        Func<IActorRef, object> Make, Type[] Register, bool Trust = false, bool Serializer = false)
    {
        public (string Advice, object Message)? Fix { get; init; }
    }

    private sealed class Constant(ExtendedActorSystem system, object message) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 4711;

        public override string Manifest(object o) => "m";

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, string manifest) => message;
    }

    private sealed class Entry(int term)
    {
        public int Term { get; } = term;
    }

    private sealed record Batch(List<Entry> Entries);

    private sealed record Append(Batch Batch);

    private sealed record KnownHolder(Entry Entry);

    private sealed record Box<T>(T Value);

    private sealed record Log(Command[] Commands);

    private abstract record Command;

    private sealed record Put(Entry Entry) : Command;

    private sealed record Delete : Command;

    private sealed record Run(object Anything) : Command;

    private interface IVote;

    private sealed record Yes : IVote;

    private sealed record No : IVote;

    private sealed record Maybe : IVote;

    private sealed record Loose(object Anything) : IVote;

    private sealed class Subscribe(IActorRef subscriber)
    {
        public IActorRef Subscriber { get; } = subscriber;
    }

    private sealed class Hidden(int secret)
    {
        public int Reveal() => secret;
    }

    private sealed class Growing<T>
    {
        public Growing<List<T>>? Next { get; set; }
    }

    private sealed record Twofold(int A, int B)
    {
        public Twofold(int a) : this(a, 0)
        {
        }
    }

    [method: JsonConstructor]
    private sealed record Marked(int A, int B)
    {
        public Marked(int a) : this(a, 0)
        {
        }
    }

    private sealed class Tick
    {
        public static readonly Tick Instance = new();

        private Tick()
        {
        }
    }

    private sealed record Stamped
    {
        public Guid Id { get; } = Guid.NewGuid();
    }

    private sealed record Included
    {
        [JsonInclude]
        public Guid Id { get; } = Guid.NewGuid();
    }

    private sealed class Tree : List<Tree>;

    [Newtonsoft.Json.JsonConverter(typeof(Newtonsoft.Json.Converters.VersionConverter))]
    private sealed record Converted;

    private sealed record Local : INoSerializationVerificationNeeded;
}

file sealed record OfThisFile;
