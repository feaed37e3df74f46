using Spectre.Console;

namespace CretoAkka.Replicas.Output;

/// <summary>A progress bar that is redrawn in place.</summary>
internal static class ProgressBar
{
    private const int Width = 30;

    /// <summary>Draws the bar, followed by a text.</summary>
    /// <param name="terminal">The terminal to draw on.</param>
    /// <param name="share">The completed fraction, from 0 to 1. Larger values count as 1.</param>
    /// <param name="text">The text after the bar.</param>
    public static void Draw(IAnsiConsole terminal, double share, string text)
    {
        var filled = (int)Math.Min(Width, Width * share);
        terminal.Write(new ControlCode("\r"));
        terminal.Write(new Text($"{new string('#', filled)}{new string('.', Width - filled)} {text}"));
    }
}
