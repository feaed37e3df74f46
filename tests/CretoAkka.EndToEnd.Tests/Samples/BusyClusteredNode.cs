using CretoAkka.EndToEnd.Tests.Packages;

namespace CretoAkka.EndToEnd.Tests.Samples;

/// <summary>The cluster sample, with a replica that sends many greetings and works on each that it gets.</summary>
internal static class BusyClusteredNode
{
    public const int GreetingsPerSecond = 100;

    private static readonly string Replica = $$"""
        internal sealed class Replica : ReceiveActor
        {
            private int _number;

            public Replica()
            {
                Context.System.Scheduler.ScheduleTellRepeatedly(1000, 1000, Self, "tick", Self);
                Receive<string>(_ =>
                {
                    for (var i = 0; i < {{GreetingsPerSecond}}; i++)
                        PeerCircuits.Get(Context.System).Broadcast(new Greeting(++_number));
                });
                Receive<Greeting>(greeting =>
                {
                    Thread.Sleep(2);
                    Console.WriteLine($"{PeerCircuits.PeerOf(Sender)} says {greeting.Number}");
                });
            }
        }
        """;

    /// <summary>Builds the program against the sample's libraries, and returns the path of its assembly.</summary>
    public static async Task<string> BuildAsync(TemporaryDirectory folder)
    {
        var sample = BuildOutput.Of("samples/ClusteredNode");
        var host = WorkingCopy.Read("src/samples/ClusteredNode/Program.cs").Split("internal sealed class Replica")[0];
        await File.WriteAllTextAsync(folder["Program.cs"], host + Replica);
        await File.WriteAllTextAsync(folder["busy.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
              <ItemGroup><Reference Include="{Path.GetDirectoryName(sample)}/*.dll" Exclude="{sample}" /></ItemGroup>
            </Project>
            """);
        await Command.DotNetAsync(folder.Path, "build", "-nologo", "-v:q", "-c", "Release");
        return folder["bin/Release/net10.0/busy.dll"];
    }
}
