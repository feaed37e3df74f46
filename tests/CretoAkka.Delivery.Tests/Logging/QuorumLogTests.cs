using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

/// <summary>The warnings of member a, in a group of four that needs three.</summary>
[Trait("Decision", "D13")]
public sealed class QuorumLogTests : TwoNodes
{
    private const string Members = "creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }";
    private const string Lost = "This node has lost its quorum", Back = "This node has its quorum back";
    private const string Alone = "No other member answers this node";

    [Theory]
    [InlineData("byzantine")]
    [InlineData("crash")]
    public void A_double_fault_gives_one_warning_with_the_missing_members_and_one_at_its_end(string model)
    {
        Start($"{Members}\ncreto.quorum.fault-model = {model}", nodes: "abcd");
        Network.Nodes["d"].Kill();
        Pass(20);
        B.IsPaused = true;
        Pass(4);
        Assert.Equal(1, Count(Lost));

        Pass(41);
        B.IsPaused = false;
        Pass(70);

        Assert.Collection(
            A.Warnings,
            line => Assert.StartsWith("Circuit d Closed -> Open", line, StringComparison.Ordinal),
            line => Assert.Matches($"^{Lost}: it reaches 2 of 4 members, and needs 3. .*: b, d$", line),
            line => Assert.Matches($@"^{Back}, after (4\d|5\d)(\.\d)? s$", line));
    }

    [Fact]
    public void The_runbook_quotes_the_lines_of_a_node_that_is_cut_off()
    {
        Start(Members, nodes: "abcd");

        Network.Freeze("a");
        Pass(30);
        Network.Freeze("a", false);
        Pass(30);

        Assert.Equal((1, 1, 1), (Count(Lost), Count(Alone), Count(Back)));
        var runbook = WorkingCopy.Read("docs/runbook.md");
        Assert.All([Lost, Alone, Back], line => Assert.Contains(line, runbook, StringComparison.Ordinal));
    }

    [Fact]
    public void Members_that_answer_but_are_forced_open_are_no_reason_to_check_the_network()
    {
        Start(Members, nodes: "abcd");

        foreach (var member in "bcd")
            A.Circuits.ForceOpen($"{member}", overrideBudget: true);
        Pass(30);

        Assert.Equal((1, 0), (Count(Lost), Count(Alone)));
    }

    [Fact]
    public void A_needed_member_that_flaps_for_ten_minutes_gives_two_pairs_of_lines()
    {
        Start(Members, nodes: "abcd");
        Network.Nodes["d"].Kill();

        for (var flap = 0; flap < 20; flap++)
        {
            Pass(20);
            Network.Freeze("b");
            Pass(10);
            Network.Freeze("b", false);
        }
        Assert.Equal((2, 1), (Count(Lost), Count(Back)));
        Pass(90);

        Assert.Equal((2, 2), (Count(Lost), Count(Back)));
        Assert.InRange(A.Warnings.Count, 5, 6);
    }

    [Fact]
    public void A_member_that_fails_soon_after_another_has_flapped_is_named()
    {
        Start(Members, nodes: "abcd");
        Network.Nodes["d"].Kill();

        foreach (var member in "bbc")
        {
            Pass(20);
            Network.Freeze($"{member}");
            Pass(10);
            Network.Freeze($"{member}", false);
        }

        Assert.Single(A.Warnings, line => line.EndsWith(": c, d", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_warns_if_enough_members_have_answered_but_never_at_the_same_time()
    {
        Join("a");
        Join("b");
        Pass(10);
        B.Kill();
        Pass(5);

        Join("c");
        Pass(45);

        Assert.Equal(1, Count($"{Lost}: it reaches 2 of 4 members"));
    }

    [Fact]
    public void With_weights_the_warning_counts_votes()
    {
        Start("creto.quorum { fault-model = crash, members { a = 1, b = 3, c = 1 } }", nodes: "abc");

        B.Kill();
        Pass(5);

        Assert.Equal(1, Count($"{Lost}: it reaches 2 of 5 votes, and needs 3"));
    }

    [Fact]
    public void A_node_whose_shutdown_has_begun_does_not_warn_of_its_quorum()
    {
        Start(Members, nodes: "abcd");
        var (shutdown, mayEnd) = (CoordinatedShutdown.Get(A.System), new TaskCompletionSource<Akka.Done>());
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "test", () => mayEnd.Task);

        _ = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance);
        A.Circuits.RemovePeer("b");
        A.Circuits.RemovePeer("c");
        Pass(3);

        Assert.Equal(0, Count(Lost));
        mayEnd.SetResult(Akka.Done.Instance);
    }

    private void Join(string name)
    {
        var node = Network.Start(name, hocon: Members);
        foreach (var other in "abcd".Select(letter => $"{letter}").Except([name]))
            node.Circuits.AddPeer(other, VirtualNode.AddressOf(other));
    }

    private int Count(string beginning) =>
        A.Warnings.Count(line => line.StartsWith(beginning, StringComparison.Ordinal));
}
