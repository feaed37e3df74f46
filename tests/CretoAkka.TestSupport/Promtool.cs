namespace CretoAkka.TestSupport;

/// <summary>A test that needs promtool, from Debian's package <c>prometheus</c>.</summary>
/// <remarks>The test is skipped if promtool is missing. With CI=true it fails instead.</remarks>
internal sealed class PromtoolFactAttribute : FactAttribute
{
    public PromtoolFactAttribute()
    {
        if (Promtool.Path is null && Environment.GetEnvironmentVariable("CI") != "true")
            Skip = "promtool is not on PATH (Debian: apt-get install prometheus).";
    }
}

/// <summary>Runs promtool, the linter of Prometheus.</summary>
internal static class Promtool
{
    public static string? Path { get; } = OnPath("promtool");

    /// <summary>Returns the path of a program on PATH, or null if it is missing.</summary>
    public static string? OnPath(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(System.IO.Path.PathSeparator)
        .SelectMany(folder => (string[])
            [System.IO.Path.Combine(folder, program), System.IO.Path.Combine(folder, program + ".exe")])
        .FirstOrDefault(File.Exists);

    /// <summary>Lints a scrape. Returns the exit status and the output.</summary>
    public static Task<(int Status, string Output)> CheckMetrics(string scrape) => Run(scrape, "check", "metrics");

    /// <summary>Runs a command with the given standard input. Returns the exit status and the output.</summary>
    public static async Task<(int Status, string Output)> Run(string input, params string[] arguments)
    {
        await using var process = new ChildProcess(
            Path ?? throw new FileNotFoundException("promtool is not on PATH."), arguments);
        await process.WriteAsync(input);
        return (await process.ExitAsync(), process.AllOutput);
    }
}
