using System.Collections.Immutable;
using System.Collections.ObjectModel;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>Sets of records, and the lists that are no <see cref="List{T}"/>.</summary>
[Trait("Rule", "failure-detection")]
public sealed class CollectionKindsTests : CodecTest
{
    [Fact]
    public void Queues_stacks_and_other_lists_keep_their_order()
    {
        var sent = new Lists(new([1, 2, 3]), new([1, 2, 3]), new([1, 2, 3]), new([new NodeId("b"), new NodeId("a")]));

        var read = Pass(sent);

        Assert.Equal((1, 3, 3), (read.Queue.Peek(), read.Stack.Peek(), read.Linked.Last!.Value));
        Assert.Equal(sent.Fixed, read.Fixed);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(CollectionConverters.MaxSmallCount + 1)]
    public void A_set_of_records_or_tuples_arrives_and_finds_its_elements(int count)
    {
        var numbers = Enumerable.Range(0, count).ToList();
        var sent = new Sets(
            [.. numbers.Select(i => new Server(new($"node-{i}"), i % 2 == 0 ? null : i))],
            [.. numbers.Select(i => (i, "a"))]);

        var read = Pass(sent);

        Assert.Equal((count, count), (read.Servers.Count, read.Pairs.Count));
        Assert.All(sent.Servers, server => Assert.Contains(server, read.Servers));
        Assert.All(sent.Pairs, pair => Assert.Contains(pair, read.Pairs));
    }

    [Fact]
    public void Records_whose_hash_codes_collide_are_spread_in_a_large_set()
    {
        var slots = Enumerable.Range(0, 2000).Select(i => new Slot(((long)i << 32) | (uint)i)).ToList();

        var comparer = Pass(new Slots([.. slots])).All.Comparer;

        Assert.Single(slots.Select(slot => slot.GetHashCode()).Distinct());
        Assert.InRange(slots.Select(comparer.GetHashCode).Distinct().Count(), 1990, 2000);
    }

    [Fact]
    public void A_set_of_records_that_compare_in_another_way_is_refused() => Assert.Matches(
        "set of .*Caseless.*set of .*Batch.*set of .*Chain.*use an array", Refusal(new OddSets([], [], [])));

    [Fact]
    public void A_set_whose_records_would_be_equal_at_the_receiver_is_refused_by_the_sender() => Assert.Contains(
        "two keys that are equal",
        Refusal(new Slots(new([new(1), new(1)], ReferenceEqualityComparer.Instance))),
        StringComparison.Ordinal);

    internal readonly record struct NodeId(string Name);

    internal sealed record Server(NodeId Id, int? Port);

    internal sealed record Slot(long Number);

    internal sealed record Slots(HashSet<Slot> All);

    internal sealed record Lists(
        Queue<int> Queue, Stack<int> Stack, LinkedList<int> Linked, ReadOnlyCollection<NodeId> Fixed);

    internal sealed record Sets(ImmutableHashSet<Server> Servers, HashSet<(int, string)> Pairs);

    internal sealed record Caseless(string Name)
    {
        public bool Equals(Caseless? other) => string.Equals(Name, other?.Name, StringComparison.OrdinalIgnoreCase);

        public override int GetHashCode() => StringComparer.OrdinalIgnoreCase.GetHashCode(Name);
    }

    internal sealed record Batch(int[] Items);

    internal sealed record Chain(int Number, Chain? Next);

    internal sealed record OddSets(HashSet<Caseless> Names, HashSet<Batch> Batches, HashSet<Chain> Chains);
}
