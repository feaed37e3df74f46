namespace CretoAkka.Repository.Tests;

public sealed class PlotsTests
{
    // OxyPlot does not throw: it draws the exception in place of the plot.
    [Fact]
    public void No_plot_of_the_manual_shows_an_exception() => Expect.None(WorkingCopy.FilesIn("docs", ".svg")
        .Where(plot => WorkingCopy.Read(plot).Contains("OxyPlot exception", StringComparison.Ordinal)));
}
