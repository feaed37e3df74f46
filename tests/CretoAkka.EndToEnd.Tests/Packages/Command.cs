using System.Diagnostics;
using System.Runtime.InteropServices;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>Runs a program as a user would from a shell, isolated from the test runner.</summary>
internal static class Command
{
    /// <summary>
    /// The file that marks a folder as a simulated machine. Commands there do not see the current user's packages or
    /// tools.
    /// </summary>
    public const string Mark = ".machine";

    /// <summary>The folder of restored packages on such a machine.</summary>
    public const string Cache = "cache";

    /// <summary>The folder of templates and tools on such a machine.</summary>
    public const string Home = "home";

    /// <summary>How long a command may take.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    // These environment variables, inherited from "dotnet test", would interfere with another build.
    private static readonly string[] Strays = ["MSBUILD", "VSTEST", "DOTNET_HOST", "CI"];

    /// <summary>The root of the running .NET installation, where tool shims look for the runtime.</summary>
    public static string DotNetRoot { get; } =
        Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));

    /// <summary>The .NET command line.</summary>
    public static string DotNet { get; } = Path.Combine(DotNetRoot, "dotnet");

    /// <summary>Runs the .NET command line, and asserts that it exits with 0.</summary>
    public static Task<string> DotNetAsync(string folder, params string[] arguments) =>
        RunAsync(DotNet, folder, arguments);

    /// <summary>Runs the .NET command line, and asserts that it fails.</summary>
    public static async Task<string> FailAsync(string folder, params string[] arguments)
    {
        await using var command = StartDotNet(folder, arguments);
        var status = await command.ExitAsync();
        Assert.True(status != 0, $"dotnet {string.Join(' ', arguments)} did not fail.\n{command.AllOutput}");
        return command.AllOutput;
    }

    /// <summary>Runs a program, asserts that it exits with 0, and returns its output.</summary>
    public static async Task<string> RunAsync(string program, string folder, params string[] arguments)
    {
        await using var command = Start(program, folder, arguments);
        Assert.True(await command.ExitAsync() == 0, $"{program} {string.Join(' ', arguments)}\n{command.AllOutput}");
        return command.AllOutput;
    }

    /// <summary>Starts the .NET command line without waiting for it to exit.</summary>
    public static ChildProcess StartDotNet(string folder, params string[] arguments) =>
        Start(DotNet, folder, arguments);

    private static ChildProcess Start(string program, string folder, string[] arguments) =>
        new(program, arguments, start => Isolate(start, folder)) { Limit = Limit };

    private static void Isolate(ProcessStartInfo start, string folder)
    {
        start.WorkingDirectory = folder;
        foreach (var name in start.Environment.Keys.Where(IsStray).ToList())
            start.Environment.Remove(name);
        start.Environment["DOTNET_ROOT"] = DotNetRoot;
        start.Environment["DOTNET_CLI_UI_LANGUAGE"] = "en";
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        if (MachineOf(folder) is not { } machine)
            return;
        start.Environment["NUGET_PACKAGES"] = Path.Combine(machine, Cache);
        start.Environment["DOTNET_CLI_HOME"] = Path.Combine(machine, Home);
        start.Environment["DOTNET_ADD_GLOBAL_TOOLS_TO_PATH"] = "false";
        start.Environment["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false";
        start.Environment["DOTNET_NOLOGO"] = "true";
        start.Environment["RunAnalyzersDuringBuild"] = "false"; // The main build has analyzed these sources.
    }

    private static string? MachineOf(string? folder) =>
        folder is null || File.Exists(Path.Combine(folder, Mark)) ? folder : MachineOf(Path.GetDirectoryName(folder));

    private static bool IsStray(string name) =>
        Strays.Any(stray => name.StartsWith(stray, StringComparison.OrdinalIgnoreCase));
}
