using System.Diagnostics;
using System.Text.Json;

namespace CretoAkka.Benchmarks.Rounds;

/// <summary>
/// Runs one side of the comparison in its own process, so that its CPU time and allocations are measured alone. The
/// process reads the name of a shape, runs rounds for a while, and writes their cost.
/// </summary>
internal sealed class RoundProcess(RoundSide side) : IAsyncDisposable
{
    public const string Command = "round-worker";

    private static readonly TimeSpan RunLength = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan FirstWarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [typeof(RoundProcess).Assembly.Location, Command, $"{side}"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            // The runtime's default, which the other benchmarks turn off.
            Environment = { ["DOTNET_gcConcurrent"] = "1" },
        })!;

    /// <summary>The main loop of the process.</summary>
    public static async Task Serve(RoundSide side)
    {
        var answers = Console.Out;
        Console.SetOut(Console.Error); // Keeps Akka's log out of the results.
        RoundGroup? group = null;
        while (await Console.In.ReadLineAsync() is { } name)
        {
            if (group?.Shape.Name != name)
                group = await Replace(group, RoundShape.All.Single(shape => shape.Name == name), side);
            await answers.WriteLineAsync(
                JsonSerializer.Serialize(await group.Run(RunLength + (2 * group.Shape.Pause))));
        }
    }

    public async Task<RoundCost> Run(RoundShape shape)
    {
        await _process.StandardInput.WriteLineAsync(shape.Name);
        return JsonSerializer.Deserialize<RoundCost>(
            await _process.StandardOutput.ReadLineAsync()
            ?? throw new InvalidOperationException($"The process for {side} has ended."))!;
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static async Task<RoundGroup> Replace(RoundGroup? before, RoundShape shape, RoundSide side)
    {
        if (before is not null)
            await before.DisposeAsync();
        var group = new RoundGroup(shape, side);
        await group.Start();
        await group.Run(before is null ? FirstWarmUp : WarmUp);
        return group;
    }
}
