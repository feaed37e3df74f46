using System.Diagnostics;

namespace CretoAkka.Benchmarks.Ratios;

/// <summary>
/// Measures one group of rows in a new process, so that the heap and the compiled code of earlier groups do not change
/// its results.
/// </summary>
internal static class GroupProcess
{
    /// <summary>Prints each row as soon as it is measured, and returns all of them.</summary>
    public static async Task<RatioResult[]> Measure(string group, int rounds)
    {
        var folder = Directory.CreateTempSubdirectory("creto-ratios-");
        try
        {
            var program = typeof(GroupProcess).Assembly.Location;
            string[] arguments =
                [program, "ratios", "--only", group, "--rounds", $"{rounds}", "--out", folder.FullName];
            using var process = Process.Start(
                new ProcessStartInfo("dotnet", arguments) { UseShellExecute = false, RedirectStandardOutput = true })!;
            while (await process.StandardOutput.ReadLineAsync() is { } line)
            {
                if (line != RatioReport.Heading)
                    Console.WriteLine(line);
            }
            await process.WaitForExitAsync();
            return process.ExitCode is 0 or 1
                ? await RatioReport.Read(folder)
                : throw new InvalidOperationException($"Measuring {group} ended with status {process.ExitCode}.");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
