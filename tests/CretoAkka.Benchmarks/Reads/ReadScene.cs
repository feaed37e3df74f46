using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Benchmarks.Reads;

/// <summary>Runs all ways side by side, with the same reads and the same faults.</summary>
internal sealed class ReadScene(ReadRun[] runs)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);
    private static readonly LinkImpairment Far = new() { Delay = TimeSpan.FromMilliseconds(15) };

    /// <summary>The number of reads that begin together.</summary>
    public int Burst { get; set; } = 1;

    /// <summary>The number of threads that only compute while the reads are measured.</summary>
    public int Rivals { get; set; }

    /// <summary>Begins 100 reads a second in each run. A late tick does not lower the rate.</summary>
    public async Task Play(double seconds)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(1));
        var watch = Stopwatch.StartNew();
        // The runs take turns within each interval, so that they do not wait for each other.
        for (var turn = 0; Interval * Burst * turn / runs.Length is var due && due.TotalSeconds < seconds; turn++)
        {
            while (watch.Elapsed < due)
                await timer.WaitForNextTickAsync();
            for (var i = 0; i < Burst; i++)
                runs[turn % runs.Length].BeginRead();
        }
    }

    public async Task<double[][]> Measure(double seconds)
    {
        using var over = new CancellationTokenSource();
        for (var i = 0; i < Rivals; i++)
            new Thread(() => Compute(over)).Start();
        Array.ForEach(runs, run => run.BeginMeasuring());
        await Play(seconds);
        var times = await Task.WhenAll(runs.Select(run => run.Times()));
        await over.CancelAsync();
        return times;
    }

    public void Kill(string names) => ForEach(names, (run, name) => run.Network.Cut(name));

    public void Hang(string names) => ForEach(names, (run, name) => run.Network.Freeze(name));

    public void Resume(string names) => ForEach(names, (run, name) => run.Network.Thaw(name));

    public void SetSpeed(string names, Speed speed) =>
        ForEach(names, (run, name) => run.Group.Replicas[Array.IndexOf(ReadGroup.Names, name)].Tell(speed));

    public void MoveFar(string names) =>
        ForEach(names, (run, name) => run.Network["a", name].Condition = run.Network[name, "a"].Condition = Far);

    public void CutLinkTo(string names) => ForEach(names, (run, name) =>
    {
        run.Network["a", name].Freeze();
        run.Network[name, "a"].Freeze();
    });

    private static void Compute(CancellationTokenSource over)
    {
        while (!over.IsCancellationRequested)
            Thread.SpinWait(1000);
    }

    private void ForEach(string names, Action<ReadRun, string> change)
    {
        foreach (var (run, name) in from run in runs from name in names select (run, $"{name}"))
            change(run, name);
    }
}
