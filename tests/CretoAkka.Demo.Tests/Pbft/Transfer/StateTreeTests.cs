using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Tests.Transfer;

/// <summary>Splits a state into parts and reassembles it, with or without an earlier state to reuse.</summary>
[Trait("Category", "CpuBound")]
public class StateTreeTests
{
    // These digests must not change: they are signed in checkpoints and stored on disk.
    [Theory]
    [InlineData(0, "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d")]
    [InlineData(16_383, "1b3d15d5f4d88c445487e787b86482ce1b34a85e3b0e88c5085820e67b7107d9")]
    [InlineData(16_384, "f045cfb3f3833faab9dd6660c4edc7a39b731d34bef73ad40b40d56228c82e17")]
    [InlineData(40_000, "8331563e49511eef5a4db5e2b5f9fe4c73aa503538789891dc5a990d56e9741b")]
    [InlineData(9_000_000, "90ed6f3db62fcf7940a70e00e18bb2fa1d1a1b381852df9a68a0a547582fabc1")]
    public void The_digest_of_a_state_is_that_of_the_first_release(int size, string digest)
    {
        var content = new byte[size];
        for (var i = 0; i < size; i++)
            content[i] = unchecked((byte)((i * 31) + (i / 251)));
        Assert.Equal(digest, $"{StateTree.Of(Bytes.Of(content)).Root}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void An_earlier_state_changes_nothing_in_the_digest_or_the_parts()
    {
        var random = new Random(1);
        var earlier = StateTree.Of(default);
        for (var change = 0; change < 200; change++)
        {
            var content = earlier.Content.Span.ToArray();
            var at = random.Next(content.Length + 1);
            content = (change % 4) switch
            {
                0 => [.. content[..at], .. Random(random.Next(60_000)), .. content[at..]],
                1 => content[..^(content.Length / 10)],
                2 => [.. content[..at], .. Random(Math.Min(5, content.Length - at)), .. content[at..].Skip(5)],
                _ => content,
            };
            var (with, without) = (StateTree.Of(Bytes.Of(content), earlier), StateTree.Of(Bytes.Of(content)));

            Assert.Equal(without.Root, with.Root);
            AssertCompletes(new StateAssembly(without.Root, default), with);
            earlier = with;
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(16_383)]
    [InlineData(16_384)]
    [InlineData(9_000_000)]
    [Trait("Category", "Long")]
    public void A_state_is_put_together_from_parts_that_prove_themselves(int size)
    {
        var tree = StateTree.Of(Bytes.Of(Random(size)));
        var assembly = new StateAssembly(tree.Root, default);
        Assert.False(assembly.Misses(Digest.Of([0, 1, 2])));

        AssertCompletes(assembly, tree);
        Assert.Equal(0, assembly.Found);
    }

    [Fact]
    public void A_state_that_repeats_itself_is_put_together_from_the_parts_that_differ()
    {
        var tree = StateTree.Of(Bytes.Of(new byte[600 * StateTree.PieceBytes]));
        var assembly = new StateAssembly(tree.Root, default);
        Assert.InRange(AssertCompletes(assembly, tree), 2, 5);
    }

    // Typical changes to a store: a client's last result grows, a value is added, another is replaced.
    [Fact]
    public void Only_changed_parts_of_a_later_state_are_fetched_and_shifted_parts_are_reused()
    {
        var earlier = Random(4_000_000);
        byte[] later =
        [
            .. earlier[..100], 1, 2, 3, .. earlier[100..1_000_000], .. Random(8_000), .. earlier[1_000_000..2_500_000],
            .. Random(500), .. earlier[2_500_500..],
        ];
        var tree = StateTree.Of(Bytes.Of(later));
        var assembly = new StateAssembly(tree.Root, Bytes.Of(earlier));

        Assert.InRange(AssertCompletes(assembly, tree), 1, 8);
        Assert.InRange(assembly.Found, 235, 245);
    }

    [Fact]
    public void Parts_of_an_abandoned_transfer_are_reused_for_the_next_state()
    {
        var first = Random(2_000_000);
        var (tree, later) = (StateTree.Of(Bytes.Of(first)), StateTree.Of(Bytes.Of([7, .. first])));
        var begun = new StateAssembly(tree.Root, default);
        for (var i = 0; i < 61; i++)
            AddNext(begun, tree);

        var assembly = new StateAssembly(later.Root, begun.Content);
        Assert.InRange(AssertCompletes(assembly, later), 62, 66);
    }

    private static int AssertCompletes(StateAssembly assembly, StateTree tree)
    {
        var parts = 0;
        for (; !assembly.IsComplete; parts++)
            AddNext(assembly, tree);
        Assert.Equal(tree.Content, assembly.Content);
        return parts;
    }

    private static void AddNext(StateAssembly assembly, StateTree tree)
    {
        var digest = assembly.Missing.First();
        var part = tree.Find(digest)!.Value;
        Assert.InRange(part.Length, 1, MessageLimits.Chunk);
        Assert.Equal(digest, Digest.Of(part.Span));
        assembly.Add(digest, part);
        Assert.False(assembly.Misses(digest));
    }

    private static byte[] Random(int size)
    {
        var content = new byte[size];
        new Random(size).NextBytes(content);
        return content;
    }
}
