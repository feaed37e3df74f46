using Spectre.Console;

namespace CretoAkka.Node.Demo;

/// <summary>The streams and terminal of a run, which tests can replace.</summary>
/// <param name="Output">Standard output.</param>
/// <param name="Error">Standard error.</param>
/// <param name="Input">Standard input.</param>
/// <param name="Terminal">The terminal for the live table, or null if the output cannot display one.</param>
internal sealed record RunConsole(TextWriter Output, TextWriter Error, TextReader Input, IAnsiConsole? Terminal)
{
    /// <summary>The console of the current process.</summary>
    public static RunConsole System => new(Console.Out, Console.Error, Console.In, SystemTerminal);

    /// <summary>The process's terminal, if a table can be drawn on it.</summary>
    public static IAnsiConsole? SystemTerminal => TerminalOf(Console.IsOutputRedirected, AnsiConsole.Console);

    /// <summary>
    /// Returns the console if it can redraw a table. That needs ANSI sequences, which TERM=dumb lacks.
    /// </summary>
    internal static IAnsiConsole? TerminalOf(bool isRedirected, IAnsiConsole console) =>
        isRedirected || !console.Profile.Capabilities.Ansi ? null : console;
}
