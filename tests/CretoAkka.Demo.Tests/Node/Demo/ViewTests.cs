using System.Collections.Immutable;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Quorums;
using CretoAkka.Node.Demo;
using CretoAkka.Quorums;
using Spectre.Console.Testing;

namespace CretoAkka.Node.Tests.Demo;

public sealed class ViewTests
{
    private static readonly CircuitProtocol.IEvent Opened = new CircuitProtocol.CircuitOpened(
        "node-4", TransitionCause.ConsecutiveFailures, FailureCause.Timeout, new CircuitStats());

    private static readonly QuorumStats Quorum = new(null, 1, 1, [], [], [], false, 0, 0);

    private static readonly PeerSnapshot Reading = new(
        "node-4",
        new CircuitStats { State = CircuitState.Open },
        TimeSpan.FromMilliseconds(2.5),
        TimeSpan.FromMilliseconds(9),
        TimeSpan.FromSeconds(1.5),
        new MessageStats(7, 700, 0, true, 0, default)
        {
            Critical = new ClassStats(1, 100, 0, false, default),
            Normal = new ClassStats(4, 400, 0, false, default),
            Bulk = new ClassStats(2, 200, 0, false, default),
        });

    [Fact]
    public void The_table_shows_each_observer_with_its_circuits()
    {
        var console = new TestConsole().Width(200);
        var view = new LiveView(console, () => TimeSpan.FromSeconds(3), page: "");
        view.Step("node-4 hangs");
        view.Changed("node-1", Opened);

        console.Write(view.Render(Run()));

        var text = console.Output;
        Assert.Contains("12 s  100 writes committed (median 15 ms), 20 reads", text, StringComparison.Ordinal);
        Assert.Contains("node-4 hangs", text, StringComparison.Ordinal);
        Assert.Contains("Open 2.5 ms", text, StringComparison.Ordinal);
        Assert.Contains("T 1.5 s  q 1/4/2", text, StringComparison.Ordinal);
        Assert.Contains("1 of 1", text, StringComparison.Ordinal);
        Assert.Contains("down", text, StringComparison.Ordinal);
        Assert.Contains(
            "3.0s  node-1: circuit to node-4 opened because of ConsecutiveFailures", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_frame_fits_80_by_24_with_the_address_of_the_page_and_whole_words()
    {
        var console = new TestConsole().Width(80).Height(24);
        var view = new LiveView(console, () => TimeSpan.Zero, Banner.Page(5080, token: null));
        for (var n = 0; n < 20; n++)
            view.Step($"step-{n}: {new string('x', 100)}");
        PeerSnapshot Towards(string peer) => Reading with
        {
            Peer = peer,
            Stats = new CircuitStats
            {
                State = CircuitState.HalfOpen,
                Mode = peer == "node-4" ? CircuitMode.Quarantined : default
            },
        };
        var nodes = Cluster.Names.Select(name => new NodeSnapshot(
            name, 12_345, [.. Cluster.Names.Remove(name).Select(Towards)], Quorum with { Charged = ["node-4"] }));

        console.Write(view.Render(Run() with { Nodes = [.. nodes] }));

        Assert.InRange(console.Lines.Count, 1, 23);
        Assert.Contains("page:     http://127.0.0.1:5080/circuits", console.Output, StringComparison.Ordinal);
        Assert.Equal(3, console.Lines.Count(line => line.Contains("Quarantined", StringComparison.Ordinal)));
        Assert.Contains("step-19:", console.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_says_what_is_cut_off_of_what_may_be_and_how_many_messages_wait() => Assert.EndsWith(
        "executed 120-120; cut off 1/1; undelivered 7", PlainView.Summary(Run()), StringComparison.Ordinal);

    [Fact]
    public void A_status_line_fits_into_120_columns_even_after_a_day()
    {
        var nodes =
            Cluster.Names.Select(name => new NodeSnapshot(name, 5_184_000, [Reading, Reading, Reading], Quorum));
        var run =
            new RunSnapshot(TimeSpan.FromDays(1), 3_888_000, 1_296_000, TimeSpan.FromMilliseconds(150), [.. nodes]);
        var output = new StringWriter { NewLine = "" };

        new PlainView(output, () => run.Elapsed).Step(PlainView.Summary(run));

        Assert.InRange(output.ToString().Length, 1, 120);
    }

    [Theory]
    [InlineData(CircuitMode.Automatic, false, "Open")]
    [InlineData(CircuitMode.Quarantined, false, "Quarantined")]
    [InlineData(CircuitMode.ForcedOpen, false, "ForcedOpen")]
    [InlineData(CircuitMode.Automatic, true, "Suspected")]
    public void A_cell_shows_the_suspicion_or_the_mode_of_its_circuit(CircuitMode mode, bool suspected, string shown)
    {
        var state = suspected ? CircuitState.Closed : CircuitState.Open;
        var stats = new CircuitStats { State = state, Mode = mode, IsSuspected = suspected };
        Assert.Contains($"]{shown}[/]", Cells.Circuit(Reading with { Stats = stats }), StringComparison.Ordinal);
    }

    [Fact]
    public void The_table_names_who_is_proven_faulty_and_escapes_the_name()
    {
        var text = Cells.CutOff(Quorum with { Charged = ["[red]node-4"] });
        Assert.Equal("1 of 1\n[red]faulty: [[red]]node-4[/]", text);
        Assert.Equal("no limit", Cells.CutOff(Quorum with { Limit = null }));
    }

    [Fact]
    public void The_table_remembers_only_what_happened_last()
    {
        var console = new TestConsole().Width(200);
        var view = new LiveView(console, () => TimeSpan.Zero, page: "");
        for (var n = 0; n < 20; n++)
            view.Step($"step-{n}.");

        console.Write(view.Render(Run()));

        Assert.DoesNotContain("step-11.", console.Output, StringComparison.Ordinal);
        Assert.Contains("step-12.", console.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Plain_lines_carry_their_time()
    {
        var output = new StringWriter { NewLine = "\n" };
        var view = new PlainView(output, () => TimeSpan.FromSeconds(12.34));
        view.Step("node-4 hangs");
        view.Changed("node-1", Opened);

        Assert.Equal(
            "  12.3s  node-4 hangs\n  12.3s  node-1: circuit to node-4 opened because of ConsecutiveFailures\n",
            output.ToString());
    }

    [Fact]
    public void Each_observer_says_once_in_each_outage_that_a_peer_is_suspected()
    {
        var output = new StringWriter();
        var view = new PlainView(output, () => TimeSpan.Zero);
        var refused = new CircuitProtocol.IsolationRefused("node-4", default, IsolationRefusal.BudgetSpent, default);

        view.Changed("node-1", refused);
        view.Changed("node-1", refused);
        view.Changed("node-2", refused);
        view.Changed("node-1", new CircuitProtocol.PeerRecovered("node-4"));
        view.Changed("node-1", refused);
        view.Changed("node-2", refused);

        Assert.Equal(
            ["node-1:", "node-2:", "node-1:"],
            output.ToString().Split(' ').Where(word => word.EndsWith(':', StringComparison.Ordinal)));
    }

    [Fact]
    public void The_advice_to_replace_a_primary_is_shown() => Assert.Equal(
        "node-2: the circuits advise replacing the primary node-1",
        EventText.Of("node-2", new QuorumProtocol.PrimarySuspected("node-1", View: 0)));

    [Fact]
    public void A_view_prints_nothing_after_it_has_ended()
    {
        var output = new StringWriter();
        var view = new PlainView(output, () => TimeSpan.Zero);
        view.End();
        view.Step("late");

        Assert.Empty(output.ToString());
    }

    [Theory]
    [InlineData(0.4, "0.4 ms")]
    [InlineData(25, "25 ms")]
    [InlineData(1500, "1.5 s")]
    public void Times_have_the_unit_that_suits_them(double milliseconds, string expected) =>
        Assert.Equal(expected, Cells.Time(TimeSpan.FromMilliseconds(milliseconds)));

    private static RunSnapshot Run()
    {
        ImmutableArray<NodeSnapshot> nodes = [new("node-1", 120, [Reading], Quorum), new("node-4", null, [], null)];
        return new RunSnapshot(TimeSpan.FromSeconds(12), 100, 20, TimeSpan.FromMilliseconds(15), nodes);
    }
}
