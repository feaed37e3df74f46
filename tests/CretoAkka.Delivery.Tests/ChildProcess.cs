using System.Diagnostics;
using CretoAkka.Delivery.Tests.Twins;

namespace CretoAkka.Delivery.Tests;

/// <summary>Runs this assembly as a program, for tests that may end their process or that set up the runtime.</summary>
internal static class ChildProcess
{
    /// <summary>The entry point of the child.</summary>
    public static Task<int> Main(string[] arguments) => arguments is [OptimizedAskTests.Command]
        ? OptimizedAskTests.RunAsync()
        : TwinProcess.CompareAsync(arguments);

    /// <summary>Starts a child whose output is redirected.</summary>
    /// <param name="arguments">The arguments of <see cref="Main"/>.</param>
    /// <param name="variables">Environment variables, each written as name=value.</param>
    public static Process Start(IEnumerable<string> arguments, params string[] variables)
    {
        var host = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        var start = new ProcessStartInfo(host, [typeof(ChildProcess).Assembly.Location, .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var variable in variables.Select(variable => variable.Split('=')))
            start.Environment[variable[0]] = variable[1];
        return Process.Start(start)!;
    }
}
