using System.Runtime.InteropServices;
using Spectre.Console;

namespace CretoAkka.Node.Demo;

/// <summary>The streams and terminal of a run, which tests can replace.</summary>
/// <param name="Output">Standard output.</param>
/// <param name="Error">Standard error.</param>
/// <param name="Input">Standard input, or null if it is closed.</param>
/// <param name="Terminal">The terminal for the live table, or null if the output cannot display one.</param>
internal sealed record RunConsole(TextWriter Output, TextWriter Error, TextReader? Input, IAnsiConsole? Terminal)
{
    /// <summary>The console of the current process.</summary>
    public static RunConsole System => new(
        Console.Out, Console.Error, StandardInput.IsClosed ? null : Console.In, SystemTerminal);

    /// <summary>The process's terminal, if a table can be drawn on it.</summary>
    public static IAnsiConsole? SystemTerminal => TerminalOf(Console.IsOutputRedirected, AnsiConsole.Console);

    /// <summary>
    /// Returns the console if it can redraw a table. That needs ANSI sequences, which TERM=dumb lacks.
    /// </summary>
    internal static IAnsiConsole? TerminalOf(bool isRedirected, IAnsiConsole console) =>
        isRedirected || !console.Profile.Capabilities.Ansi ? null : console;
}

/// <summary>Detects whether this process was started with standard input closed.</summary>
/// <remarks>
/// In that case (<c>&lt;&amp;-</c>), descriptor 0 goes to the first file that the runtime opens, its internal wake-up
/// pipe. Reading standard input would then block forever and consume the runtime's bytes, so the process could not
/// exit.
/// </remarks>
internal static class StandardInput
{
    private const int Descriptor = 0;
    private const int GetFlags = 1; // F_GETFD
    private const int CloseOnExec = 1; // FD_CLOEXEC

    /// <summary>Whether descriptor 0 is closed, or was opened by this process rather than inherited.</summary>
    public static bool IsClosed => !OperatingSystem.IsWindows() && IsOwn(FileControl(Descriptor, GetFlags));

    // A descriptor with the close-on-exec flag cannot have been inherited.
    private static bool IsOwn(int flags) => flags < 0 || (flags & CloseOnExec) != 0;

    [DllImport("libc", EntryPoint = "fcntl", ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int FileControl(int descriptor, int command);
}
