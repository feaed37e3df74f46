using System.Diagnostics;

namespace CretoAkka.Testing.Tests;

public sealed class HistoryTests
{
    [Fact]
    public void One_seed_gives_one_history()
    {
        var history = History.Of(7);

        Assert.All(
            ["got vote of e", "got answer of d: RanToCompletion", "CircuitOpened", "Nonce = "],
            part => Assert.Contains(part, history, StringComparison.Ordinal));
        Assert.Equal(history, History.Of(7));
    }

    [Fact]
    public void Another_seed_delivers_the_votes_in_another_order() => Assert.NotEqual(Votes(7), Votes(8));

    // Each process has its own hash codes for strings.
    [Fact]
    [Trait("Category", "Long")]
    public async Task One_seed_gives_the_same_history_in_another_process()
    {
        var start = new ProcessStartInfo("dotnet", [typeof(History).Assembly.Location, "7"]) { UseShellExecute = false, RedirectStandardOutput = true };
        using var child = Process.Start(start)!;
        try
        {
            Assert.Equal(History.Of(7), await child.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(3)));
        }
        finally
        {
            child.Kill();
        }
    }

    private static IEnumerable<string> Votes(int seed) =>
        History.Of(seed).Split('\n').Where(line => line.Contains("got vote", StringComparison.Ordinal));
}
