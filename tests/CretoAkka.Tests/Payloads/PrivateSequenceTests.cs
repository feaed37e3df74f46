using System.Text.Json.Serialization;

namespace CretoAkka.Tests.Payloads;

/// <summary>A sequence behind a private field or setter is state, unless the receiver computes it again.</summary>
public sealed class PrivateSequenceTests : CodecTest
{
    protected override IEnumerable<Type> Known => [.. base.Known, typeof(OnDemand<int>), typeof(Iterated<int>)];

    private static IEnumerable<int> Lazy => Enumerable.Range(1, 3).Where(one => one > 0);

    public static TheoryData<object> Refused =>
    [
        new Loaded(Lazy.ToList()).Load([1]),
        new Loaded(Lazy).Load(Lazy),
        new Listed().Add(1),
        new OnDemand<int> { Items = { 1 } },
        new Iterated<int>().Add(1),
        new Filtered([1, 2]).Add(1),
        new Derived().Add(1),
        new Selection(Lazy).Choose(2),
        new Selection(Lazy).Mark(2),
    ];

    [Theory]
    [MemberData(nameof(Refused))]
    public void A_sequence_that_would_stay_behind_is_refused(object message) =>
        Assert.Contains("or mark it with [JsonInclude]", Refusal(message), StringComparison.Ordinal);

    [Fact]
    public void With_the_advice_the_sequences_arrive()
    {
        var copy = Pass(new Included().Load(Lazy));

        Assert.Equal([1, 2, 3], copy.Items);
        Assert.Equal([1, 2, 3], copy.Chosen);
    }

    [Fact]
    public void A_cached_sequence_and_a_computed_query_arrive()
    {
        var cached = new Cached([2, 1]);
        Assert.Equal([1, 2], cached.Sorted);

        Assert.Equal([1, 2], Pass(cached).Sorted);
        Assert.Equal([2], Pass(new Queried(Lazy)).Even);
        Assert.Empty(Pass(new Listed()).Items);
    }

    [Fact]
    public void An_empty_cache_beside_an_endless_getter_arrives()
    {
        var indexed = new Indexed(Lazy);

        Assert.True(Pass(indexed).Contains(3));
    }

    private sealed record Indexed(IEnumerable<int> Items)
    {
        private HashSet<int>? _index;

        public IEnumerable<int> Odd => Items.Where(one => one % 2 == 1);

        public IEnumerable<int> Endless => Enumerable.InfiniteSequence(0, 1);

        public bool Contains(int one) => (_index ??= [.. Items]).Contains(one);
    }

    private sealed record OnDemand<T>
    {
        private List<T>? _items;

        public List<T> Items => _items ??= [];
    }

    private abstract record Hiding<T>
    {
        private List<T> _items = [];

        protected IEnumerable<T> Inner => _items;

        public Hiding<T> Add(T item) => this with { _items = [item] };
    }

    private sealed record Iterated<T> : Hiding<T>
    {
        public IEnumerable<T> Items
        {
            get
            {
                foreach (var item in Inner)
                    yield return item;
            }
        }
    }

    private sealed record Filtered(int[] All) : Hiding<int>
    {
        public int[] Items => [.. All.Where(one => Inner.Contains(one))];
    }

    private sealed record Derived : Hiding<int>
    {
        public List<int> Items => Copy(times: 2);

        private List<int> Copy(int times) => times == 0 ? [] : [.. Inner, .. Copy(times - 1)];
    }

    private sealed record Loaded(IEnumerable<int> Other)
    {
        private IEnumerable<int> _items = Other.Where(_ => false);

        public IEnumerable<int> Items => _items;

        public Loaded Load(IEnumerable<int> items)
        {
            _items = items;
            return this;
        }
    }

    private sealed record Listed
    {
        private List<int> _items = [];

        public IReadOnlyList<int> Items => _items.AsReadOnly();

        public Listed Add(int item)
        {
            _items = [.. _items, item];
            return this;
        }
    }

    private sealed record Selection(IEnumerable<int> All)
    {
        public IEnumerable<int> Chosen { get; private set; } = All.Where(_ => false);

        public Selection Choose(int least) => this with { Chosen = All.Where(one => one >= least) };

        public Selection Mark(int one) => this with { Chosen = [one] };
    }

    private sealed record Included
    {
        [JsonInclude]
        private IEnumerable<int> _items = [];

        public IEnumerable<int> Items => _items;

        [JsonInclude]
        public IEnumerable<int> Chosen { get; private set; } = [];

        public Included Load(IEnumerable<int> items) => this with { _items = items, Chosen = items };
    }

    private sealed record Cached(int[] Numbers)
    {
        public IReadOnlyList<int> Sorted => field ??= [.. Numbers.Order()];
    }

    private sealed record Queried(IEnumerable<int> All)
    {
        public IEnumerable<int> Even { get; } = All.Where(one => one % 2 == 0);
    }
}
