using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>A set or a dictionary behaves the same at the receiver, or its message is refused.</summary>
[Trait("Rule", "failure-detection")]
public sealed class ComparerTests : CodecTest
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    protected override IEnumerable<Type> Known => [.. base.Known, typeof(Dictionary<string, int>)];

    [Fact]
    public void A_comparer_that_would_be_lost_is_refused_wherever_it_is() => Assert.All(
        (object[])[
            new Dictionary<string, int>(AnyCase),
            new Map(new Dictionary<string, int>(AnyCase)),
            new Map(new Dictionary<string, int>(AnyCase).AsReadOnly()),
            new Map(new ConcurrentDictionary<string, int>(AnyCase)),
            new Map(new SortedDictionary<string, int>(AnyCase)),
            new Map(ImmutableDictionary.Create<string, int>(AnyCase)),
            new Names(new HashSet<string>(AnyCase)),
            new Texts(new HashSet<string>(AnyCase), []),
            new Texts([], new HashSet<string>(AnyCase)),
            new Names(new ReadOnlySet<string>(new HashSet<string>(AnyCase))),
            new Names(ImmutableHashSet.Create<string>(AnyCase)),
            new Numbers([new(EqualityComparer<int>.Create((a, b) => a % 2 == b % 2, number => number % 2))]),
            new Numbers(Enumerable.Range(0, 2).Select(_ => new HashSet<int>(new Parity()))),
        ],
        message => Assert.Matches("comparer would be lost. To send it, use the default comparer", Refusal(message)));

    [Fact]
    public void A_comparer_that_the_constructor_restores_arrives()
    {
        var copy = Pass(new Restored(new(StringComparer.Ordinal) { ["alice"] = 1 }, [2]));

        Assert.Equal((true, true), (copy.Values.ContainsKey("ALICE"), copy.Numbers.Contains(4)));
    }

    [Fact]
    public void Comparers_that_act_like_the_default_one_pass() => Assert.All(
        (object[])[
            new Map(new Dictionary<string, int>(StringComparer.Ordinal)),
            new Map(new SortedDictionary<string, int>(StringComparer.Ordinal)),
            new Names(new HashSet<string>(StringComparer.Ordinal)),
            Pass(new Numbers([[.. Enumerable.Range(0, 2 * CollectionConverters.MaxSmallCount)]])),
        ],
        message => Assert.NotNull(Pass(message)));

    private sealed record Map(IReadOnlyDictionary<string, int> Values);

    private sealed record Names(IReadOnlySet<string> Values);

    private sealed record Texts(ICollection<string> First, IEnumerable<string> Second);

    private sealed record Numbers(IEnumerable<HashSet<int>> Values);

    private sealed record Restored(Dictionary<string, int> Values, HashSet<int> Numbers)
    {
        public Dictionary<string, int> Values { get; } = new(Values, AnyCase);

        public HashSet<int> Numbers { get; } = new(Numbers, new Parity());
    }

    private sealed class Parity : IEqualityComparer<int>
    {
        public bool Equals(int x, int y) => x % 2 == y % 2;

        public int GetHashCode(int obj) => obj % 2;
    }
}
