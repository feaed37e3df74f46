using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.TestSupport.Pauses;

namespace CretoAkka.Delivery.Tests.Logging;

[Trait("Rule", "local-pauses")]
public sealed class PauseLogTests : TwoNodes
{
    public PauseLogTests() => Start();

    [Fact]
    public void A_node_that_was_frozen_says_once_for_how_long_and_its_peer_says_nothing_of_the_kind()
    {
        Pause(0.5);
        Pause(21);
        Pass(120);

        Assert.Equal(["21"], PausesOf(A));
        Assert.Empty(PausesOf(B));
        Assert.Contains(Beginning, WorkingCopy.Read("docs/runbook.md"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_keeps_pausing_names_the_longest_pause_once_a_minute()
    {
        foreach (var seconds in (double[])[2, 3, 9, 4, 2])
            Pause(seconds);
        Assert.Equal(["2"], PausesOf(A));

        Pass(120);

        Assert.Equal(["2", "9"], PausesOf(A));
    }

    [Fact]
    public void A_pause_of_several_minutes_is_not_said_to_lie_within_the_last_minute()
    {
        Pause(180);

        Assert.Single(A.Warnings, line => line.StartsWith($"{Beginning}180", StringComparison.Ordinal));
        Assert.DoesNotContain(A.Warnings, line => line.Contains("last minute", StringComparison.Ordinal));
    }

    private static IEnumerable<string> PausesOf(VirtualNode node) => node.Warnings
        .Where(line => line.StartsWith(Beginning, StringComparison.Ordinal))
        .Select(line => line[Beginning.Length..].Split(' ', '.')[0]);

    private void Pause(double seconds)
    {
        A.IsPaused = true;
        Pass(seconds);
        A.IsPaused = false;
        Pass(1);
    }
}
