using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace CretoAkka.Core.Tests;

/// <summary>
/// Lets other processes go first. Projects that only compute include this file, so that they do not delay the tests of
/// real nodes that run beside them.
/// </summary>
internal static class LowPriority
{
    private const int Niceness = 15;

    // On Linux each thread has its own priority, and a new one inherits that of its creator. If a call fails, for
    // example because the thread has ended, only speed is affected.
    [ModuleInitializer]
    internal static void Apply()
    {
        if (!OperatingSystem.IsLinux())
            return;
        using var process = Process.GetCurrentProcess();
        foreach (ProcessThread thread in process.Threads)
            _ = SetPriority(0, thread.Id, Niceness);
    }

    [DllImport("libc", EntryPoint = "setpriority", ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetPriority(int kind, int id, int niceness);
}
