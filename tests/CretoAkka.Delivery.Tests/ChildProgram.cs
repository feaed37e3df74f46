using CretoAkka.Delivery.Tests.Twins;

namespace CretoAkka.Delivery.Tests;

/// <summary>This assembly as a program, for tests that may end their process or that set up the runtime.</summary>
internal static class ChildProgram
{
    public static string Path => typeof(ChildProgram).Assembly.Location;

    public static Task<int> Main(string[] arguments) => arguments is [OptimizedAskTests.Command]
        ? OptimizedAskTests.RunAsync()
        : TwinProcess.CompareAsync(arguments);
}
