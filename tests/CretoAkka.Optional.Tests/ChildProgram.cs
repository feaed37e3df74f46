using System.Globalization;
using CretoAkka.Hosting.Tests;
using CretoAkka.Testing.Tests;

namespace CretoAkka.Optional.Tests;

/// <summary>The entry point of a child process. It prints the history of a seed, or runs a host.</summary>
internal static class ChildProgram
{
    public static async Task Main(string[] arguments)
    {
        if (int.TryParse(arguments[0], CultureInfo.InvariantCulture, out var seed))
            Console.Write(History.Of(seed));
        else if (arguments is ["starting"])
            await StartingHost.RunAsync();
        else if (arguments is ["draining"])
            await DrainingHost.RunAsync();
        else
            await ExitingHost.RunAsync(hocon: arguments[0]);
    }
}
