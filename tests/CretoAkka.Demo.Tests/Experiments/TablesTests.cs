using CretoAkka.Experiments.Reports;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Tables;

namespace CretoAkka.Experiments.Tests;

public sealed class TablesTests
{
    private static readonly TimeSpan P99 = Measured.Creto.Usual.P99;

    public static TheoryData<string, object> Faults => new()
    {
        { "heap", Measured.Good with { Creto = Measured.Creto with { HeapGrowth = 2_000_001 } } },
        { "Stale", Measured.Good with { Creto = Measured.Creto with { Stale = 321 } } },
        { "Stale", Measured.Good with { Bare = Measured.Good.Bare with { Stale = 1_499 } } },
        { "knows", Measured.Good with { Creto = Measured.Creto with { KnownAfter = TimeSpan.FromSeconds(1.001) } } },
        { "knows", Measured.Good with { Creto = Measured.Creto with { KnownAfter = null } } },
        { "refused", Measured.Good with { Creto = Measured.Creto with { Refused = 1 } } },
        { "refused", Measured.Good with { Naive = Measured.Good.Naive with { Refused = 0 } } },
        { "never delivered", Measured.Good with { Creto = Measured.Creto with { Missing = 1 } } },
        { "goodput", Measured.Good with { Creto = Measured.Creto with { Faulty = new(788, P99) } } },
        { "p99", Measured.Good with { Creto = Measured.Creto with { P99Multiples = [1.0, 2.01, 2.02] } } },
    };

    [Fact]
    public void Good_measurements_of_a_hung_peer_pass()
    {
        var table = HungPeerTable.Of(FaultPlan.Quick, Measured.Good);

        Assert.Empty(table.Faults());
        Assert.Contains("10 s", table.Title, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void Each_measurement_outside_its_bound_is_reported(string measure, object ways)
    {
        var table = HungPeerTable.Of(FaultPlan.Quick, (ThreeWays)ways);

        Assert.Contains(measure, Assert.Single(table.Faults()), StringComparison.Ordinal);
        Assert.Equal("NO", Assert.Single(table.Rows, row => row.Reached == "NO").Reached);
    }

    [Fact]
    public void Measurements_exactly_at_their_bounds_pass() => Assert.Empty(HungPeerTable.Of(
        FaultPlan.Quick,
        Measured.Good with
        {
            Bare = Measured.Good.Bare with { Stale = 3_200 },
            Creto = Measured.Creto with
            {
                HeapGrowth = 2_000_000,
                Stale = 320,
                KnownAfter = TimeSpan.FromSeconds(1),
                Faulty = new(788.5, P99),
                P99Multiples = [1.0, 2, 2.2],
            },
        }).Faults());

    [Fact]
    public void The_restart_experiment_requires_a_catch_up_with_circuits_and_loss_without_them()
    {
        Assert.Empty(DeadPeerTables.Restarted(FaultPlan.Quick, Measured.Good).Faults());
        Assert.Single(DeadPeerTables.Restarted(
            FaultPlan.Quick, Measured.Good with { Creto = Measured.Creto with { MissingSoon = 1 } }).Faults());
        Assert.Single(DeadPeerTables.Restarted(
            FaultPlan.Quick, Measured.Good with { Bare = Measured.Good.Bare with { Delivered = 1 } }).Faults());
    }

    [Fact]
    public void The_kill_experiment_fails_if_the_dead_peer_is_never_detected() => Assert.Single(DeadPeerTables.Killed(
        FaultPlan.Quick, Measured.Good with { Creto = Measured.Creto with { KnownAfter = null } }).Faults());

    [Fact]
    public void Columns_are_aligned_and_notes_follow()
    {
        var table = new ResultTable(
            "A title.",
            ["A note."],
            [new ResultRow("Short", ResultCell.Count(12_345), ResultCell.Never, ResultCell.Megabytes(1_500_000))]);

        Assert.Equal(
            """
            A title.

            Measure  Bare Akka.Remote  Refusing circuit  CretoAkka  To reach  Reached
            Short    12,345            never             1.50 MB

            A note.

            """.ReplaceLineEndings("\n"),
            TableText.Of(table));
    }

    [Fact]
    public void Csv_has_numbers_and_quotes_what_needs_it()
    {
        var row = new ResultRow("a, \"b\"", ResultCell.Count(12_345), ResultCell.Never, ResultCell.Share(0.5, "415/s"))
        {
            Bound = ">= 95%",
            Checks = [new ResultCheck(false, "no.")],
        };

        Assert.Equal(
            "measure,bare,naive,creto,bound,reached\n\"a, \"\"b\"\"\",12345,,0.5,>= 95%,NO\n",
            TableCsv.Of(new ResultTable("", [], [row])));
    }
}
