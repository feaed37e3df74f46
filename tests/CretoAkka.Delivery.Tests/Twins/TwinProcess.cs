using System.Globalization;
using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.RandomFaults;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>
/// Runs the programs in a child process, because a fault can end the process: Akka's tail-chopping router lets any
/// unexpected failure of an Ask escape from a timer.
/// </summary>
/// <remarks>The child writes a line for each problem of a seed, and then a line that starts with "Done".</remarks>
internal static class TwinProcess
{
    private const string Done = "Done";

    // The child has shorter deadlines of its own. This one applies if the whole process hangs.
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    /// <summary>Runs in the child. The arguments are seeds, and perhaps a layout.</summary>
    public static async Task<int> CompareAsync(string[] arguments)
    {
        var exitCode = 0;
        var layout = LayoutOf(arguments);
        foreach (var seed in arguments.Except([$"{layout}"])
            .Select(argument => long.Parse(argument, CultureInfo.InvariantCulture)))
        {
            var program = ProgramGenerator.Draw(seed, layout);
            var comparison = new Comparison(
                await new World(new PlainNetwork(layout)).RunAsync(program),
                await new World(new CircuitNetwork(CretoConfiguration.Reference, layout)).RunAsync(program));
            foreach (var problem in comparison.Problems)
            {
                Console.WriteLine(problem);
                exitCode = 1;
            }
            Console.WriteLine($"{Done} with seed {seed}: {comparison.Summary}");
        }
        return exitCode;
    }

    public static Layout LayoutOf(string[] arguments) =>
        arguments.Intersect(Enum.GetNames<Layout>()).Select(Enum.Parse<Layout>).SingleOrDefault();

    /// <summary>Returns a verdict for each seed. If a seed ends the child, a new child runs the rest.</summary>
    public static async IAsyncEnumerable<Verdict> RunAsync(IEnumerable<long> seeds, string[] options)
    {
        var remaining = new Queue<long>(seeds);
        while (remaining.Count > 0)
        {
            var arguments = remaining.Select(seed => seed.ToString(CultureInfo.InvariantCulture));
            await using var child = new ChildProcess("dotnet", [ChildProgram.Path, .. arguments, .. options]);
            for (var (isRunning, read) = (true, 0); isRunning && remaining.TryDequeue(out var seed);)
            {
                var verdict = await ReadVerdictAsync(seed, child, read);
                isRunning = verdict.Summary is not null;
                read += verdict.Problems.Count + 1;
                yield return verdict with { Options = options };
            }
        }
    }

    private static async Task<Verdict> ReadVerdictAsync(long seed, ChildProcess child, int skip)
    {
        static bool IsSummary(string line) => line.StartsWith(Done, StringComparison.Ordinal);
        await child.ThatAsync(() => child.HasExited || child.Output.Skip(skip).Any(IsSummary), "ends a seed", Deadline);
        var lines = child.Output.Skip(skip).ToList();
        return lines.FindIndex(IsSummary) is >= 0 and var end
            ? new(seed, lines[..end], lines[end])
            : new(seed, [.. lines, $"The process ended: {string.Join('\n', child.Error).Trim()}"], Summary: null);
    }
}

/// <summary>The result of one seed.</summary>
/// <param name="Summary">Null if the seed ended the process.</param>
internal sealed record Verdict(long Seed, IReadOnlyList<string> Problems, string? Summary)
{
    public string[] Options { get; init; } = [];

    public override string ToString() => $"""
        {string.Join('\n', Problems.Select(problem => $"Seed {Seed}: {problem}"))}
        Repeat it with: dotnet run -c Release --project tests/CretoAkka.Delivery.Tests -- {Seed} {string.Join(' ', Options)}
        {ProgramGenerator.Draw(Seed, TwinProcess.LayoutOf(Options))}
        """;
}
