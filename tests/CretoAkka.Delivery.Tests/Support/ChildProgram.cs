using CretoAkka.Delivery.Tests.Replies;
using CretoAkka.Delivery.Tests.Twins;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>The entry point of a child process, for tests that may crash or need their own runtime settings.</summary>
internal static class ChildProgram
{
    public static string Path => typeof(ChildProgram).Assembly.Location;

    public static Task<int> Main(string[] arguments) => arguments is [OptimizedAskTests.Command]
        ? OptimizedAskTests.RunAsync()
        : TwinProcess.CompareAsync(arguments);
}
