using System.Globalization;
using System.Runtime.InteropServices;

namespace CretoAkka.TestSupport;

/// <summary>
/// Lets child processes receive Ctrl-C. A shell makes its background jobs ignore SIGINT, and their children inherit
/// that.
/// </summary>
internal static class CtrlC
{
    private const int Interrupt = 2;
    private const nint Default = 0;

    /// <summary>Restores the default handling of SIGINT for processes that start from now on.</summary>
    public static void Allow()
    {
        // Check first, because signal() would replace a handler that the runtime has installed.
        if (OperatingSystem.IsLinux() && IsIgnored())
            Signal(Interrupt, Default);
    }

    private static bool IsIgnored()
    {
        const string Field = "SigIgn:";
        var line = File.ReadLines("/proc/self/status").First(l => l.StartsWith(Field, StringComparison.Ordinal));
        var ignored = ulong.Parse(
            line.AsSpan(Field.Length).Trim(), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return (ignored & (1UL << (Interrupt - 1))) != 0;
    }

    [DllImport("libc", EntryPoint = "signal", ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Signal(int signal, nint handler);
}
