using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>Every field must read back equal once the copy's getters have run, unless it is marked or a lock.</summary>
[Trait("Rule", "failure-detection")]
public sealed class FieldRuleTests : CodecTest
{
    protected override IEnumerable<Type> Known =>
        [.. base.Known, typeof(State<int>), typeof(State<bool>), typeof(State<string>), typeof(State<byte[]>)];

    [Fact]
    public void Private_state_is_refused_with_its_name_and_both_marks() => Assert.All(
        (object[])[
            new State<int>().Set(1), new State<bool>().Set(true), new State<string>().Set("a"),
            new State<byte[]>().Set([1]), new Owner(new State<int>().Set(1))],
        message => Assert.Matches(@"the field '_value' of .*\[JsonInclude\].*\[JsonIgnore\]", Refusal(message)));

    [Fact]
    public void A_cached_hash_code_and_an_event_with_a_listener_are_refused()
    {
        var (hashed, observed) = (new Hashed(1), new Observed(1));
        Pass(hashed);
        Pass(observed);

        _ = hashed.GetHashCode();
        observed.Changed += (_, _) => { };

        Assert.Contains("the field '_hash' of", Refusal(hashed), StringComparison.Ordinal);
        Assert.Matches(@"'Changed' .* \[field: JsonIgnore\]", Refusal(observed));
    }

    [Fact]
    public void Caches_that_getters_fill_arrive_in_every_state()
    {
        var cached = new Cached([new("a"), new("b")]);
        Pass(cached);
        _ = cached.ByText;
        Pass(cached);
        _ = cached.Items[0].Upper;
        Pass(cached);
        _ = cached.Bytes.Length;

        Assert.Equal("AB"u8, Pass(cached).Bytes);
    }

    [Fact]
    public void A_cached_object_arrives_although_another_getter_fills_its_own_cache()
    {
        var block = new Block("a");
        _ = block.Header;

        Assert.Equal("A", Pass(block).Id);
    }

    [Fact]
    public void Under_trust_a_message_is_refused_if_akkas_serializer_would_change_it_too()
    {
        var trusting = new PayloadCodec(Node, 1000, Table, trustsPeers: true);

        Assert.All(
            (object[])[
                new Owner(new State<int>().Set(1)), new Akka.Actor.Status.Success(new State<int>().Set(1)),
                new Headers(new(StringComparer.OrdinalIgnoreCase))],
            message => Assert.False(trusting.TryWrite(message, isPlain: false, out _, out _)));
    }

    [Fact]
    public void Marked_fields_and_locks_stop_no_message() => Assert.Equal(7, Pass(new Marked().Use()).Sum);

    [Theory]
    [InlineData(typeof(State<int>), "_value")]
    [InlineData(typeof(Owner), "_value")]
    [InlineData(typeof(Hashed), "_hash")]
    [InlineData(typeof(Observed), "Changed")]
    [InlineData(typeof(Signed), "_signature Count")]
    [InlineData(typeof(Local), "_note")]
    [InlineData(typeof(Cached), "")]
    [InlineData(typeof(Marked), "")]
    [InlineData(typeof(Restored), "")]
    public void A_look_at_a_type_finds_the_fields_that_only_a_method_sets(Type type, string fields) =>
        Assert.Equal(fields, string.Join(' ', new MessageJson(Table).Inspect(type).Hidden.Select(one => one.Name)));

    [Theory]
    [InlineData(typeof(Plain), false)]
    [InlineData(typeof(Item), true)]
    public void Only_a_type_with_such_fields_is_read_back(Type type, bool isReadBack) =>
        Assert.Equal(isReadBack, new MessageJson(Table).Inspect(type).NeedsReadBack);

    private sealed record Plain(int Number)
    {
        public int Twice => 2 * Number;

        [JsonIgnore]
        public string? Note { get => field?.Trim(); init; }
    }

    private sealed record Headers(Dictionary<string, int> Values);

    private sealed record Block(string Text)
    {
        public Item Header => field ??= new(Text);

        public string Id => Header.Upper;
    }

    private sealed record Local
    {
        private string? _note;

        [JsonIgnore]
        public string? Note { get => _note; set => _note = value; }
    }

    private sealed record Owner(State<int> State);

    private sealed record State<T>
    {
        private T? _value;

        public T? Value => _value;

        public State<T> Set(T value)
        {
            _value = value;
            return this;
        }
    }

    private sealed record Hashed(int Number)
    {
        private int _hash;

        public bool Equals(Hashed? other) => Number == other?.Number;

        public override int GetHashCode() => _hash == 0 ? _hash = Number + 1 : _hash;
    }

    private sealed record Observed(int Number)
    {
        public event EventHandler? Changed;

        public void Raise() => Changed?.Invoke(this, EventArgs.Empty);
    }

    private sealed class Signed
    {
        private byte[] _signature = [];

        public int Count { get; private set; }

        public int Length => _signature.Length;

        public void Sign() => Store([1]);

        private void Store(byte[] signature) => (_signature, Count) = (signature, 1);
    }

    private sealed record Item(string Text)
    {
        public string Upper => field ??= Text.ToUpperInvariant();
    }

    private sealed record Cached(Item[] Items)
    {
        private byte[]? _bytes;

        public Dictionary<string, Item> ByText => field ??= Items.ToDictionary(one => one.Text, StringComparer.Ordinal);

        [JsonIgnore]
        public ReadOnlySpan<byte> Bytes => GetBytes();

        public byte[] GetBytes() => _bytes ??= [.. Items.Select(one => (byte)one.Upper[0])];
    }

    private sealed class Marked
    {
        private object? _gate;

        [JsonIgnore]
        private int _cache;

        [JsonInclude]
        private int _state;

        public int Sum => _cache + _state;

        public Marked Use()
        {
            lock (LazyInitializer.EnsureInitialized(ref _gate, () => new()))
                (_cache, _state) = (100, 7);
            return this;
        }
    }

    private sealed class Restored
    {
        private int _term;
        private int _view;
        private int _index;

        public Restored(int term) => _term = term;

        public int Term => _term;

        public int View { get => _view; set => _view = value; }

        public int Index => _index;

        public void Next() => (_term, _view, _index) = (_term + 1, _view + 1, _term + 1);

        [OnDeserialized]
        internal void Rebuild(StreamingContext context) => _index = _term;
    }
}
