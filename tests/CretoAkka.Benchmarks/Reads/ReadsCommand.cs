using static System.FormattableString;

namespace CretoAkka.Benchmarks.Reads;

/// <summary>
/// <c>reads [FAULT...]</c>: compares <c>AskQuorum</c> with majority reads by plain Tell, under faults.
/// </summary>
internal static class ReadsCommand
{
    private const int Seconds = 10;

    private static readonly (string Name, Func<ReadScene, Task> Prepare)[] Faults =
    [
        ("none", Now(_ => { })),
        ("killed", Now(scene => scene.Kill("b"))),
        ("hung", Now(scene => scene.Hang("b"))),
        ("slow", Now(scene => scene.SetSpeed("b", Speed.Slow))),
        ("recovered", Recover),
        ("flapping", Flap),
        ("cut-link", CutLink),
        ("heavy-tail", Now(scene => scene.SetSpeed("bcde", Speed.HeavyTail))),
        ("busy", Now(scene => scene.SetSpeed("bcde", Speed.Busy))),
        ("bursts", Burst),
        ("short-of-cpu", Now(scene => scene.Rivals = 64 * Environment.ProcessorCount)),
    ];

    public static async Task<int> Run(string[] args)
    {
        if (args.Except(Faults.Select(fault => fault.Name)).Any())
        {
            await Console.Error.WriteLineAsync($"usage: reads [{string.Join(" | ", Faults.Select(f => f.Name))}]...");
            return 2;
        }
        await Measure(Faults[0].Prepare); // Warm-up.
        Console.WriteLine("Cells: median / p99 in ms, and the reads that failed");
        Console.WriteLine($"| Fault | {string.Join(" | ", Enum.GetNames<ReadWay>())} |\n|---|---|---|---|---|");
        foreach (var (name, prepare) in Faults.Where(fault => args is [] || args.Contains(fault.Name)))
            Console.WriteLine($"| {name} | {string.Join(" | ", (await Measure(prepare)).Select(Cell))} |");
        return 0;
    }

    private static async Task<double[][]> Measure(Func<ReadScene, Task> prepare)
    {
        var runs = Array.ConvertAll(Enum.GetValues<ReadWay>(), way => new ReadRun(way));
        await Task.WhenAll(runs.Select(run => run.Connect()));
        var scene = new ReadScene(runs);
        await scene.Play(3);
        await prepare(scene);
        var times = await scene.Measure(Seconds);
        await Task.WhenAll(runs.Select(run => run.DisposeAsync().AsTask()));
        return times;
    }

    private static Func<ReadScene, Task> Now(Action<ReadScene> change) => scene =>
    {
        change(scene);
        return Task.CompletedTask;
    };

    // Only b and c are near, so it shows whether b wins its rank back.
    private static async Task Recover(ReadScene scene)
    {
        scene.MoveFar("de");
        scene.SetSpeed("b", Speed.Slow);
        await scene.Play(5);
        scene.SetSpeed("b", Speed.Fast);
    }

    // The member b stalls five times, and is then needed.
    private static async Task Flap(ReadScene scene)
    {
        scene.Kill("c");
        for (var stall = 0; stall < 5; stall++)
        {
            scene.Hang("b");
            await scene.Play(2);
            scene.Resume("b");
            await scene.Play(stall < 4 ? 3 : 0.5);
        }
        scene.Kill("d");
    }

    private static async Task CutLink(ReadScene scene)
    {
        scene.Kill("cd");
        await scene.Play(3);
        scene.CutLinkTo("b");
    }

    private static Task Burst(ReadScene scene)
    {
        scene.MoveFar("de");
        scene.Burst = 50;
        return scene.Play(3);
    }

    private static string Cell(double[] times) =>
        $"{Time(times[times.Length / 2])} / {Time(times[times.Length * 99 / 100])}"
        + (times.Count(double.IsInfinity) is > 0 and var failed ? Invariant($", {failed} failed") : "");

    private static string Time(double milliseconds) => double.IsInfinity(milliseconds) ? "-"
        : milliseconds < 10 ? Invariant($"{milliseconds:F1}")
        : Invariant($"{milliseconds:F0}");
}
