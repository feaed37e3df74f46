using CretoAkka.Node.Operators;

namespace CretoAkka.Node.Tests.Operators;

public sealed class PeerListingTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 4, 30, 0, TimeSpan.Zero);

    private static readonly NodeReading Node = new()
    {
        Node = "node-1",
        Time = Now,
        Circuits =
        [
            new()
            {
                Peer = "node-2", State = "Closed", Mode = "Automatic",
                Lately = new() { SuccessRateSinceOutage = 0.9999, MessagesPerSecond = 12 },
            },
            new() { Peer = "node-10", State = "Closed", Mode = "Automatic" },
            new()
            {
                Peer = "node-4",
                State = "HalfOpen",
                Mode = "Automatic",
                Address = "akka.tcp://node-4@127.0.0.1:4054/user/replica",
                Trouble = new()
                {
                    Since = Now.AddMinutes(-27), Cause = "ConsecutiveFailures", Failure = "Timeout", FailedProbes = 9,
                    Alert = "CircuitOpen", Why = "its calls timed out",
                },
                Lately = new() { SuccessRateSinceOutage = 0 },
            },
            new()
            {
                Peer = "node-3", State = "Open", Mode = "Automatic",
                Trouble = new() { Since = Now.AddHours(-9), Alert = "CircuitOpen" },
            },
        ],
    };

    [Fact]
    public void A_peer_on_a_detour_is_shown_with_its_carrier()
    {
        var node = NodeReading.TryParse("""
            {"node":"node-1","running":true,"circuits":[{"peer":"node-3","state":"Closed","mode":"Automatic","via":"node-2"}]}
            """)!;

        Assert.StartsWith(
            "node-3  Detour via node-2",
            PeerListing.Of(PeerView.Of([node]), 1, 80).Line(1),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_worst_peer_is_first_and_of_equally_bad_ones_that_which_failed_first() => Assert.Equal(
        ["node-3", "node-4", "node-2", "node-10"], PeerView.Of([Node]).Select(view => view.Circuit.Peer));

    [Fact]
    public void A_node_that_reaches_nobody_does_not_make_all_others_look_open()
    {
        var hung = new NodeReading
        {
            Node = "node-4",
            Circuits = [Open("node-1"), Open("node-2"), Open("node-3")],
        };
        var well = new NodeReading { Node = "node-1", Circuits = [Closed("node-2"), Closed("node-3"), Open("node-4")] };

        Assert.Equal(
            ["node-1 Open", "node-4 Open", "node-2 Closed", "node-3 Closed"],
            PeerView.Of([hung, well]).Select(view => $"{view.Circuit.Peer} {view.Circuit.State}"));
    }

    [Theory]
    [InlineData(40)]
    [InlineData(80)]
    [InlineData(120)]
    public void No_line_is_wider_than_the_terminal_and_no_heading_is_cut(int width)
    {
        var table = PeerListing.Of(PeerView.Of([Node]), nodes: 1, width);

        Assert.All(Enumerable.Range(0, 5), row => Assert.InRange(table.Line(row).Length, 1, width));
        Assert.Equal("peer     state      cause", table.Line(0)[..25]);
        Assert.Equal("node-4   Half-open  its calls timed out", table.Line(2)[..39]);
        Assert.Equal(width > 40, table.Line(1).Contains("1 Jan 19:30", StringComparison.Ordinal));
    }

    [Fact]
    public void A_row_of_80_columns_shows_the_time_the_undelivered_and_lost_messages_and_the_cause() => Assert.Equal(
        "node-4   Half-open  its calls timed out  04:03        0            0     0 %",
        PeerListing.Of(PeerView.Of([Node]), nodes: 1, width: 80).Line(2));

    [Fact]
    public void A_silent_peer_says_for_how_long()
    {
        var node = Node with { Circuits = [Open("node-4") with { SilentFor = 27 }, Closed("node-2")] };

        var table = PeerListing.Of(PeerView.Of([node]), nodes: 1, width: 80);

        Assert.StartsWith("27", table.Rows[1][table.Rows[0].IndexOf("silent for")], StringComparison.Ordinal);
    }

    [Fact]
    public void A_success_rate_just_below_100_percent_is_not_rounded_up() =>
        Assert.Contains("99.9", PeerListing.Of(PeerView.Of([Node]), 1, 120).Line(3), StringComparison.Ordinal);

    [Fact]
    public void Each_cause_has_its_link_once() => Assert.Equal(
        ["what to do: https://example.org/runbook#quorumatrisk", "what to do: https://example.org/runbook#circuitopen"],
        CircuitText.Help(
            [Node with { Runbook = "https://example.org/runbook", Quorum = new() { Alert = "QuorumAtRisk" } }],
            PeerView.Of([Node])));

    private static CircuitReport Open(string peer) => new() { Peer = peer, State = "Open", Mode = "Automatic" };

    private static CircuitReport Closed(string peer) => new() { Peer = peer, State = "Closed", Mode = "Automatic" };
}
