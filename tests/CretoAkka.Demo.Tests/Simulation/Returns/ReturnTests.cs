using CretoAkka.Simulation.Returns;

namespace CretoAkka.Simulation.Tests.Returns;

/// <summary>A member of the group becomes unreachable, and then returns.</summary>
[Trait("Rule", "advice")]
[Trait("Category", "CpuBound")]
public sealed class ReturnTests
{
    // The last member's turn to probe comes 1.5 s after the peer's first activity. The rest is time for the probes.
    private const double LongestReturn = 2;

    [Theory]
    [InlineData(4, false)]
    [InlineData(4, true)]
    [InlineData(16, false)]
    [InlineData(16, true)]
    [Trait("Category", "Long")]
    public void A_member_that_is_back_is_asked_less_in_its_first_second_and_all_take_it_back_within_two(
        int members, bool restarts) => AssertTurnsHelp(members, restarts);

    [Fact]
    [Trait("Category", "Release")]
    public void Turns_also_help_among_64_members()
    {
        AssertTurnsHelp(64, restarts: false);
        AssertTurnsHelp(64, restarts: true);
    }

    private static void AssertTurnsHelp(int members, bool restarts)
    {
        var before = ReturnTable.Average(members, restarts, areReportsUsed: false);
        var after = ReturnTable.Average(members, restarts, areReportsUsed: true);
        Assert.True(after.Probes < before.Probes, $"{before} -> {after}");
        Assert.True(after.Peak <= before.Peak * (members > 4 ? 0.7 : 1), $"{before} -> {after}");
        Assert.InRange(after.AllBack, 0, LongestReturn);
    }

    [Fact]
    public void The_same_number_decides_the_same_run() => Assert.Equal(
        new ReturnWorld(7, 3, areReportsUsed: true).Run(restarts: true),
        new ReturnWorld(7, 3, areReportsUsed: true).Run(restarts: true));

    [Fact]
    public void The_table_has_a_row_for_each_size_and_way_to_be_lost()
    {
        var output = new StringWriter { NewLine = "\n" };
        ReturnTable.Write(output, [4]);
        var rows = output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)[^2..];
        Assert.StartsWith("      4  network ", rows[0], StringComparison.Ordinal);
        Assert.StartsWith("      4  restart ", rows[1], StringComparison.Ordinal);
    }
}
