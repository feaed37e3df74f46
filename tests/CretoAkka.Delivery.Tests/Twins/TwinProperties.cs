using CretoAkka.Delivery.Tests.RandomFaults;
using Xunit.Abstractions;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>
/// Runs generated actor programs twice on real Akka.Remote, over remote references and over
/// <see cref="PeerCircuits.GetActor(PeerId)"/>, and compares the runs. A seed decides the program, but not how the
/// actors' threads interleave.
/// </summary>
public sealed class TwinProperties(ITestOutputHelper output)
{
    private const string Heading = "## Differences from Akka.Remote";

    // A seed that hangs takes minutes to fail.
    private const int MaxFailures = 3;

    // Chosen for what their programs contain. A change to the generator needs a new choice.
    private static readonly long[] Seeds =
    [
        10, // A Tell and then a reply from one handler, and a heartbeat among streaming replies.
        12, // A handler awaits a reply while its mailbox fills.
        45, // Tail-chopping with a dead routee.
        107, // All group routers, Stash, and a dead node.
        213, // Scatter-gather with a dead routee.
        340, // Asks that are forwarded to a peer and answered locally.
    ];

    [Fact]
    [Trait("Category", "Long")]
    public Task A_program_does_the_same_over_circuits_as_over_remote_references() => CheckAsync(Seeds[..1]);

    [Fact]
    [Trait("Category", "Long")]
    public Task Circuits_match_remote_references_with_routers_full_mailboxes_and_dead_nodes() => CheckAsync(Seeds[1..]);

    [Fact]
    [Trait("Category", "Long")]
    public Task Circuits_match_remote_references_for_many_other_seeds() =>
        CheckAsync(Enumerable.Range(0, LongSeeds.Count(100)).Select(i => LongSeeds.First + i));

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(Layout.ByPath)]
    [InlineData(Layout.AsPeers)]
    public Task Circuits_match_remote_references_to_several_actors_of_each_node(Layout layout) =>
        CheckAsync([.. Enumerable.Range(1, LongSeeds.Count(15))], $"{layout}");

    [Fact]
    public void The_manual_lists_exactly_the_differences_that_the_test_allows()
    {
        var rows = File.ReadLines(WorkingCopy.PathOf("docs/messages.md"))
            .SkipWhile(line => line != Heading)
            .SkipWhile(line => !line.StartsWith('|', StringComparison.Ordinal))
            .TakeWhile(line => line.StartsWith('|', StringComparison.Ordinal));

        Assert.Equal(Difference.All, rows.Skip(2).Select(row => row.Split('|')[1].Trim()));
    }

    private async Task CheckAsync(IEnumerable<long> seeds, params string[] options)
    {
        var failures = new List<Verdict>();
        await foreach (var verdict in TwinProcess.RunAsync(seeds, options))
        {
            output.WriteLine(verdict.Summary ?? $"Seed {verdict.Seed} ended the process");
            if (verdict.Problems.Count > 0)
                failures.Add(verdict);
            if (failures.Count == MaxFailures)
                break;
        }
        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }
}
