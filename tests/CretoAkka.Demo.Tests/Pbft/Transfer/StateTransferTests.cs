using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Tests.Transfer;

/// <summary>Which peers replica 3 of four asks for the parts of a state, and which replies it keeps.</summary>
public class StateTransferTests
{
    private const int Self = 3;

    private readonly StateTree _tree = StateTree.Of(Bytes.Of(Random(2_000_000)));
    private readonly StateTransfer _transfer = new(4, Self);

    public StateTransferTests() => _transfer.Begin(new(64, _tree.Root, []), default);

    [Fact]
    public void The_root_is_fetched_from_one_source_and_the_other_parts_from_all_sources()
    {
        var (source, parts) = Assert.Single(_transfer.Next());
        Assert.Equal([_tree.Root], parts);
        Assert.Empty(_transfer.Next());

        var asked = new Dictionary<int, int>();
        var outstanding = Bring(source, parts);
        while (_transfer.Result is null)
        {
            var next = outstanding[0];
            outstanding.RemoveAt(0);
            Assert.InRange(next.Parts.Count, 1, StateTransfer.MostAsked);
            asked[next.Source] = asked.GetValueOrDefault(next.Source) + next.Parts.Count;
            outstanding.AddRange(Bring(next.Source, next.Parts));
        }

        Assert.Equal(_tree.Content, _transfer.Result);
        Assert.Equal([0, 1, 2], asked.Keys.Order());
        Assert.All(asked.Values, parts => Assert.InRange(parts, 20, 60));
        Assert.Equal(123, asked.Values.Sum());
    }

    [Fact]
    public void A_state_transfer_completes_although_one_source_stays_silent()
    {
        var (first, root) = Assert.Single(_transfer.Next());
        var asked = Bring(first, root);
        for (var interval = 0; interval < 3; interval++)
        {
            for (var i = 0; i < asked.Count; i++)
                if (asked[i].Source != 0)
                    asked.AddRange(Bring(asked[i].Source, asked[i].Parts));
            _transfer.Tick();
            asked = [.. _transfer.Next()];
        }

        Assert.NotNull(_transfer.Result);
    }

    private List<(int Source, ValueList<Digest> Parts)> Bring(int source, IEnumerable<Digest> parts)
    {
        var next = new List<(int Source, ValueList<Digest> Parts)>();
        foreach (var part in parts)
        {
            Assert.True(_transfer.TryAdd(_tree.Find(part)!.Value, source));
            next.AddRange(_transfer.Next());
        }

        return next;
    }

    private static byte[] Random(int size)
    {
        var content = new byte[size];
        new Random(size).NextBytes(content);
        return content;
    }
}
