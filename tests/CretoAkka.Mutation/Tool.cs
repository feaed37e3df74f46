using System.Diagnostics;

namespace CretoAkka.Mutation;

/// <summary>Runs Git and the .NET command line.</summary>
internal static class Tool
{
    /// <summary>Returns the output of a command that must succeed.</summary>
    public static async Task<string> RunAsync(string folder, string program, params string[] arguments)
    {
        var run = await Process.RunAndCaptureTextAsync(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        return run.ExitStatus.ExitCode == 0
            ? run.StandardOutput
            : throw new ToolException(
                $"{program} {string.Join(' ', arguments)} has failed:\n{run.StandardOutput}{run.StandardError}");
    }

    public static void CopyFolder(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
            CopyFile(file, Path.Combine(to, Path.GetRelativePath(from, file)));
    }

    public static void CopyFile(string from, string to)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        File.Copy(from, to, overwrite: true);
    }
}

/// <summary>The run cannot go on, for a reason that its user can read.</summary>
internal sealed class ToolException(string message) : Exception(message);

/// <summary>Reports the progress of the run.</summary>
internal static class Log
{
    private static readonly Stopwatch Clock = Stopwatch.StartNew();

    public static TimeSpan Elapsed => Clock.Elapsed;

    public static void Write(string line) => Console.Error.WriteLine($"{Elapsed:hh\\:mm\\:ss}  {line}");
}
