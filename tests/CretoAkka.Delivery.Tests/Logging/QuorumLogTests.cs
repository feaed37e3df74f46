using System.Globalization;
using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

/// <summary>The warnings of member a, in a group of four that needs three.</summary>
[Trait("Rule", "isolation-budget")]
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
            Hang("b", seconds: 10);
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
            Hang($"{member}", seconds: 10);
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

        Assert.Equal(1, Count("This node has no quorum yet: it reaches 2 of 4 members"));
        Join("d");
        Pass(30);
        Assert.Equal((0, 0, 1), (Count(Lost), Count(Back), Count("This node reaches a quorum")));
    }

    [Fact]
    public void Each_of_three_outages_is_logged_with_its_own_length()
    {
        Start(Members, nodes: "abcd");
        Network.Nodes["d"].Kill();

        foreach (var pause in (int[])[10, 600, 40])
        {
            Pass(pause);
            Hang("b", seconds: 10);
        }
        Pass(40);

        Assert.Equal(3, Count(Lost));
        Assert.Equal(3, Lengths().Count(seconds => seconds is > 5 and < 15));
    }

    [Fact]
    public void An_outage_that_follows_quick_flaps_is_logged_while_it_lasts()
    {
        Start(Members, nodes: "abcd");
        Network.Nodes["d"].Kill();
        for (var flap = 0; flap < 4; flap++)
        {
            Pass(10);
            Hang("b", seconds: 10);
        }
        Pass(10);
        Assert.Equal(2, Count(Lost));

        Hang("b", seconds: 60);

        Assert.Equal(3, Count(Lost));
        Pass(40);
        Assert.InRange(Lengths().Last(), 55, 65);
    }

    [Fact]
    public void A_node_that_was_removed_is_not_said_to_have_lost_a_quorum_or_its_network()
    {
        Start(Members, nodes: "abcd");

        A.Circuits.SetMembership(1, ["b", "c", "d"]);
        Network.Freeze("a");
        Pass(30);

        Assert.Equal((0, 0, 1), (Count(Lost), Count(Alone), Count("This node is not a member, and reaches 0 of 3")));
    }

    [Fact]
    public void Members_that_fail_one_after_the_other_are_no_reason_to_check_the_network()
    {
        Start(Members, nodes: "abcd");

        foreach (var member in "bcd")
        {
            Network.Freeze($"{member}");
            Pass(20);
        }

        Assert.Equal((2, 0), (Count(Lost), Count(Alone)));
    }

    [Fact]
    public void Members_whose_connections_end_together_are_no_reason_to_check_the_network()
    {
        Start(Members, nodes: "abcd");

        foreach (var member in "bcd")
            Network.Nodes[$"{member}"].Kill();
        Pass(30);

        Assert.Equal((1, 0), (Count(Lost), Count(Alone)));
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

    private void Hang(string member, double seconds)
    {
        Network.Freeze(member);
        Pass(seconds);
        Network.Freeze(member, false);
    }

    private IEnumerable<double> Lengths() => A.Warnings.Where(line => line.StartsWith(Back, StringComparison.Ordinal))
        .Select(line => double.Parse(line.Split(' ')[^2], CultureInfo.InvariantCulture));

    private int Count(string beginning) =>
        A.Warnings.Count(line => line.StartsWith(beginning, StringComparison.Ordinal));
}
