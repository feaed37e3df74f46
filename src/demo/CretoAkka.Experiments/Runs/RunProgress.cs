using System.Globalization;
using CretoAkka.Replicas.Output;
using Spectre.Console;

namespace CretoAkka.Experiments.Runs;

/// <summary>Shows the progress of a run as a bar on a terminal, or otherwise as periodic lines.</summary>
/// <param name="terminal">The terminal for the progress bar, or null if there is none.</param>
/// <param name="output">Receives the progress lines.</param>
/// <param name="time">The clock. Updates come every second on a terminal, and every 10 s otherwise.</param>
internal sealed class RunProgress(IAnsiConsole? terminal, TextWriter output, TimeProvider time)
{
    /// <summary>Prints a description, then runs an operation while showing the elapsed time.</summary>
    /// <param name="what">The description.</param>
    /// <param name="length">The estimated duration.</param>
    /// <param name="run">The operation.</param>
    public async Task<T> ShowAsync<T>(string what, TimeSpan length, Func<Task<T>> run)
    {
        await output.WriteLineAsync($"{what} ...");
        using var end = new CancellationTokenSource();
        var showing = ShowAsync(length, end.Token);
        try
        {
            return await run();
        }
        finally
        {
            await end.CancelAsync();
            await showing;
        }
    }

    private async Task ShowAsync(TimeSpan length, CancellationToken end)
    {
        var begun = time.GetTimestamp();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(terminal is null ? 10 : 1), time);
        try
        {
            while (await timer.WaitForNextTickAsync(end))
                Show(time.GetElapsedTime(begun), length);
        }
        catch (OperationCanceledException)
        {
            terminal?.WriteLine();
        }
    }

    private void Show(TimeSpan now, TimeSpan length)
    {
        var text = string.Create(
            CultureInfo.InvariantCulture, $"{now.TotalSeconds,4:0} of about {length.TotalSeconds:0} s");
        if (terminal is null)
            output.WriteLine(text);
        else
            ProgressBar.Draw(terminal, now / length, text);
    }
}
