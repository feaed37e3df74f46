using CretoAkka.Experiments.Runs;
using CretoAkka.Node.Tests.Operators;
using Microsoft.Extensions.Time.Testing;
using Spectre.Console.Testing;

namespace CretoAkka.Experiments.Tests;

public sealed class RunProgressTests
{
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(40);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Progress_shows_the_current_step_and_its_elapsed_time()
    {
        var output = new KeptText { NewLine = "\n" };

        var result = await new RunProgress(terminal: null, output, _time)
            .ShowAsync("the peer hangs", Length, () => RunFor(TimeSpan.FromSeconds(10)));

        Assert.Equal(7, result);
        Assert.Equal("the peer hangs ...\n  10 of about 40 s\n", output.ToString());
    }

    [Fact]
    public async Task Progress_on_a_terminal_is_a_bar_that_is_drawn_in_place()
    {
        using var terminal = new TestConsole().EmitAnsiSequences();

        await new RunProgress(terminal, TextWriter.Null, _time).ShowAsync("", Length, () => RunFor(Length));

        Assert.Contains($"\r{new string('#', 30)}", terminal.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_of_the_run_propagates_and_ends_the_progress_output()
    {
        var output = new KeptText();
        await Assert.ThrowsAsync<OperationCanceledException>(() => new RunProgress(null, output, _time)
            .ShowAsync<int>("it ends", Length, () => throw new OperationCanceledException()));
        var then = output.ToString();

        await new RunProgress(null, TextWriter.Null, _time).ShowAsync("another", Length, () => RunFor(Length));

        Assert.Equal(then, output.ToString());
    }

    private Task<int> RunFor(TimeSpan duration)
    {
        _time.Advance(duration);
        return Task.FromResult(7);
    }
}
