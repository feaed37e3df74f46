using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using System.Text.Json.Serialization;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>A message arrives with all its state, or its sender refuses it.</summary>
[Trait("Rule", "failure-detection")]
public sealed class UnchangedMessageTests : CodecTest
{
    public static TheoryData<object, string, string> Changed => new()
    {
        { new Certificate(7) { Signers = { "a" } }, "Signers", "Certificate" },
        { new Request("put"), "Id", "Request" },
        { new Prepare(new Digest(7)), "_bits", "Digest" },
        { new Batch([new Digest(0), new Digest(7)]), "_bits", "Digest" },
        { new Report { View = 9 }, "View", "Report" },
        { new Counter().Increment(), "Count", "Counter" },
        { new Shifted(1), "Number", "Shifted" },
        { new Swapped(1, 2), "First", "Pair" },
        { new Sparse(0), "Weight", "Sparse" },
        { new Note().Append("x"), "_text", "Note" },
        { new Log([new Stamped()]), "Id", "Stamped" },
    };

    [Theory]
    [MemberData(nameof(Changed))]
    public void A_message_that_would_arrive_changed_is_refused_with_the_member_and_the_fix(
        object message, string member, string type) =>
        Assert.Contains(
            $"the field '{member}' of {GetType()}.{type} would arrive changed. To send it, make that field a constructor parameter"
            + " that is stored unchanged, or mark it with [JsonInclude] (with [JsonIgnore], if it is a cache).",
            Refusal(message),
            StringComparison.Ordinal);

    [Fact]
    public void Half_of_a_surrogate_pair_is_refused_and_the_replacement_character_arrives()
    {
        Assert.Contains(
            "Hashed would arrive changed. To send it, use bytes",
            Refusal(new Hashed("\ud800")),
            StringComparison.Ordinal);
        Assert.Equal(new Put("\ufffd"), Pass(new Put("\ufffd")));
    }

    [Fact]
    public void State_that_the_receiver_computes_equally_arrives()
    {
        Assert.Empty(Pass(new Certificate(7)).Signers);
        Assert.Equal(new Hashed("put"), Pass(new Hashed("put")));
        Assert.Equal(new HashedStruct("put") { Extra = 2 }, Pass(new HashedStruct("put") { Extra = 2 }));
        Assert.Equal(0, Pass(new Counter()).Count);
    }

    [Fact]
    public void A_liar_cannot_set_a_member_that_the_message_computes()
    {
        const string Lie = """{"Operation":"put","Digest":666}""";

        Assert.Equal(3, Assert.IsType<Hashed>(Read<Hashed>(Lie, out _)).Digest);
        Assert.Equal(3, Assert.IsType<HashedStruct>(Read<HashedStruct>(Lie, out _)).Digest);
    }

    [Fact]
    public void A_member_without_a_setter_arrives_if_it_is_a_constructor_parameter_or_included()
    {
        var included = new Included(7) { Signers = { "a" } };
        var read = Pass(included);

        Assert.Equal((included.Id, 7), (read.Id, read.Secret()));
        Assert.Equal(["a"], read.Signers);
        Assert.Equal(new Height(42), Pass(new Height(42)));
        Assert.Equal(new Wrapped(5), Pass(new Wrapped(5)));
    }

    [Fact]
    public void The_constructor_of_a_struct_checks_what_a_peer_sends()
    {
        Assert.Null(Read<Height>("""{"Value":-1}""", out _));
        Assert.Null(Read<Height>("{}", out _));
    }

    [Fact]
    public void Caches_may_differ()
    {
        var cached = new Cached("put");
        Assert.Equal(12, cached.Use());

        Assert.Equal(12, Pass(cached).Use());
    }

    [Theory]
    [InlineData(typeof(Put), false)]
    [InlineData(typeof(Pair), false)]
    [InlineData(typeof(Derived), false)]
    [InlineData(typeof(Classic), false)]
    [InlineData(typeof(Named), false)]
    [InlineData(typeof(Witnessed), false)]
    [InlineData(typeof(Hashed), true)]
    [InlineData(typeof(Log), true)]
    public void Only_a_type_whose_fields_may_not_arrive_is_read_back(Type type, bool isReadBack) =>
        Assert.Equal(isReadBack, new MessageJson(MessageTable.Empty.With(Known)).ShapeOf(type)!.NeedsReadBack);

    [Fact]
    public void Members_of_abstract_types_arrive_as_their_subtypes()
    {
        var log = new Log([new Put("k"), new Nested(new Put("n"))]) { Signature = new Signature(3) };
        var read = Pass(log);

        Assert.Equal(log.Entries, read.Entries);
        Assert.Equal(log.Signature, read.Signature);
    }

    [Fact]
    public void A_subtype_that_cannot_travel_stops_only_the_messages_that_contain_it()
    {
        Assert.Contains(
            $"RegisterMessage<{GetType()}.Foreign>()", Refusal(new Log([new Foreign()])), StringComparison.Ordinal);
        Assert.Contains(
            $"'Body' of {GetType()}.Loose is of type object",
            Refusal(new Log([new Loose(1)])),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"System.UriBuilder":{}}""")]
    [InlineData("""{"@Foreign":{}}""")]
    [InlineData("""{"@Signature":{"By":1}}""")]
    [InlineData("""{"@Command":{}}""")]
    [InlineData("""{"@Loose":{"Body":1}}""")]
    [InlineData("""{"@Put":null}""")]
    [InlineData("""{"@Put":{"Key":"a"},"@Stamped":{}}""")]
    [InlineData("""{"Key":"a"}""")]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("[]")]
    public void A_peer_can_name_only_a_known_subtype_of_the_member(string entry)
    {
        Assert.NotNull(ReadLog("""{"@Put":{"Key":"a"}}"""));
        Assert.Null(ReadLog(entry));
    }

    [Fact]
    public void Subtypes_nest_no_deeper_than_other_members()
    {
        var deep = Enumerable.Range(0, 1000).Aggregate<int, Command>(new Put("k"), (inner, _) => new Nested(inner));
        var json = string.Concat(Enumerable.Repeat("""{"@Nested":{"Inner":""", 100))
            + """{"@Put":{"Key":"a"}}"""
            + new string('}', 200);

        Assert.Contains("depth", Refusal(new Log([deep])), StringComparison.Ordinal);
        Assert.Null(ReadLog(json));
    }

    [Fact]
    public void Tuples_and_big_integers_arrive()
    {
        var tuples = new Tuples((1, "a"), Tuple.Create(2, new Put("b")), new("c", 3), (1, 2, 3, 4, 5, 6, 7, 8));
        var stake = new Stake(-BigInteger.Pow(10, 30), new() { [BigInteger.Pow(7, 40)] = 1 });

        Assert.Equal(tuples, Pass(tuples));
        Assert.Equal(stake.Amount, Pass(stake).Amount);
        Assert.Equal(stake.Shares, Pass(stake).Shares);
    }

    [Fact]
    public void A_peer_cannot_put_null_into_a_tuple_that_forbids_it()
    {
        Assert.NotNull(Read<Named>("""{"Pair":{"Item1":"a","Item2":null}}""", out _));
        Assert.Null(Read<Named>("""{"Pair":{"Item1":null,"Item2":"b"}}""", out _));
    }

    [Fact]
    public void An_added_immutable_array_may_be_missing_and_is_sent_on_as_it_is()
    {
        var old = Assert.IsType<Witnessed>(Read<Witnessed>("""{"View":7}""", out _));

        Assert.True(Pass(old).Witnesses.IsDefault);
        Assert.True(Pass(new WitnessedStruct(7)).Witnesses.IsDefault);
        Assert.Equal(["a"], Pass(new Witnessed(7, ["a"])).Witnesses.AsEnumerable());
    }

    protected override IEnumerable<Type> Known => base.Known.Where(type => type != typeof(Foreign));

    private object? ReadLog(string entry) =>
        Read<Log>($$"""{"Entries":[{{entry.Replace("@", $"{GetType()}+", StringComparison.Ordinal)}}]}""", out _);

    private interface ISigned;

    private sealed record Certificate(long View)
    {
        public List<string> Signers { get; } = [];
    }

    private sealed record Request(string Operation)
    {
        public Guid Id { get; } = Guid.NewGuid();
    }

    private readonly record struct Digest
    {
        private readonly ulong _bits;

        public Digest(ulong bits) => _bits = bits;
    }

    private readonly record struct Wrapped
    {
        private readonly ulong _bits;

        public Wrapped(ulong bits) => _bits = bits;

        public ulong Bits => _bits;
    }

    private readonly record struct Height
    {
        public readonly long Value;

        public Height(long value) => Value = value >= 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    private sealed record Prepare(Digest Digest);

    private sealed record Batch(Digest[] Digests);

    private sealed record Report
    {
        internal long View { get; init; }
    }

    private sealed class Counter
    {
        public int Count { get; private set; }

        public Counter Increment()
        {
            Count++;
            return this;
        }
    }

    private sealed class Note
    {
        private readonly StringBuilder _text = new();

        public Note Append(string text)
        {
            _text.Append(text);
            return this;
        }
    }

    private sealed record Shifted(int Number)
    {
        public int Number { get; init; } = Number + 1;
    }

    private record Pair(int First, int Second);

    private sealed record Swapped(int First, int Second) : Pair(Second, First);

    private sealed record Derived(int First, int Second, int Third, string Fourth) : Pair(First, Second);

    private sealed class Classic(int term)
    {
        public int Term { get; } = term;
    }

    private sealed record Sparse(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Weight = 7);

    private sealed record Hashed(string Operation)
    {
        public int Digest { get; } = Operation.Length;
    }

    private readonly record struct HashedStruct(string Operation)
    {
        public int Digest { get; } = Operation.Length;

        public int Extra { get; init; }
    }

    private sealed class Included
    {
        [JsonInclude]
        private readonly int _secret;

        public Included()
        {
        }

        internal Included(int secret) => _secret = secret;

        [JsonInclude]
        public Guid Id { get; } = Guid.NewGuid();

        [JsonInclude]
        public List<string> Signers { get; } = [];

        public int Secret() => _secret;
    }

    private sealed class Cached(string text)
    {
        private readonly Lazy<int> _lazy = new(() => text.Length);

        [JsonIgnore]
        private int _length;

        public string Text { get; } = text;

        public string Upper => field ??= Text.ToUpperInvariant();

        [JsonIgnore]
        public int Seen { get; set; }

        public int Use() => (_length = Text.Length) + _lazy.Value + Upper.Length + (Seen = _length);
    }

    private abstract record Command;

    private sealed record Put(string Key) : Command;

    private sealed record Nested(Command Inner) : Command;

    private sealed record Foreign : Command;

    private sealed record Loose(object Body) : Command;

    private sealed record Stamped : Command
    {
        public Guid Id { get; } = Guid.NewGuid();
    }

    private readonly record struct Signature(int By) : ISigned;

    private sealed record Log(IReadOnlyList<Command> Entries)
    {
        public ISigned? Signature { get; init; }
    }

    private sealed record Tuples(
        (int Term, string Node) Value,
        Tuple<int, Put> Reference,
        KeyValuePair<string, int> Entry,
        (int, int, int, int, int, int, int, int) Long);

    private sealed record Named((string Must, string? May) Pair);

    private sealed record Stake(BigInteger Amount, Dictionary<BigInteger, int> Shares);

    private sealed record Witnessed(long View, ImmutableArray<string> Witnesses = default);

    private readonly record struct WitnessedStruct(long View, ImmutableArray<string> Witnesses = default);
}
