using CretoAkka.Experiments.Runs;
using CretoAkka.Node.Tests.Operators;
using Spectre.Console.Testing;

namespace CretoAkka.Experiments.Tests;

[Trait("Category", "Long")]
public sealed class RunProgressTests
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(40);

    [Fact]
    public async Task Progress_shows_the_current_step_and_its_elapsed_time()
    {
        var output = new KeptText();
        var run = new TaskCompletionSource<int>();

        var shown = new RunProgress(terminal: null, output, Often).ShowAsync("the peer hangs", Length, () => run.Task);

        await Await.ThatAsync(
            () => output.ToString().Contains("   0 of about 40 s", StringComparison.Ordinal), "it shows how far it is");
        run.SetResult(7);
        Assert.Equal(7, await shown);
        Assert.StartsWith("the peer hangs ...", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Progress_on_a_terminal_is_a_bar_that_is_drawn_in_place()
    {
        using var terminal = new TestConsole().EmitAnsiSequences();
        var run = new TaskCompletionSource<int>();

        var shown = new RunProgress(terminal, TextWriter.Null, Often)
            .ShowAsync("", TimeSpan.FromTicks(1), () => run.Task);

        await Await.ThatAsync(
            () => terminal.Output.Contains($"\r{new string('#', 30)}", StringComparison.Ordinal), "the bar is full");
        run.SetResult(0);
        await shown;
    }

    [Fact]
    public async Task An_exception_of_the_run_propagates_and_ends_the_progress_output()
    {
        var output = new KeptText();
        await Assert.ThrowsAsync<OperationCanceledException>(() => new RunProgress(null, output, Often)
            .ShowAsync<int>("it ends", Length, () => throw new OperationCanceledException()));
        var then = output.ToString();

        await new RunProgress(null, TextWriter.Null, Often).ShowAsync("another", Length, () => Task.FromResult(0));

        Assert.Equal(then, output.ToString());
    }
}
