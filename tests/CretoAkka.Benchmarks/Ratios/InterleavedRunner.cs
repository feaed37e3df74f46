namespace CretoAkka.Benchmarks.Ratios;

/// <summary>
/// Measures both sides alternately, and computes a ratio for each round. Noise on the machine affects neighbouring
/// samples alike, so these ratios are more stable than the ratio of two averages.
/// </summary>
internal sealed class InterleavedRunner(int rounds)
{
    private static readonly TimeSpan Run = TimeSpan.FromMilliseconds(100);

    /// <summary>Measures several comparisons in the same rounds, so that they all see the same noise.</summary>
    public async Task<IReadOnlyList<RatioResult>> Measure(IReadOnlyList<Comparison> together)
    {
        Workload[] workloads = [.. together.SelectMany(comparison => comparison.Workloads).Distinct()];
        var times = new int[workloads.Length];
        for (var i = 0; i < workloads.Length; i++)
            times[i] = await Times(
                together.First(comparison => comparison.Workloads.Contains(workloads[i])), workloads[i]);

        var count = together.Min(Rounds);
        var samples = workloads.ToDictionary(workload => workload, _ => new List<Sample>(count));
        GC.Collect();
        for (var round = 0; round < count; round++)
        {
            // Each side goes first as often as the other.
            for (var turn = 0; turn < workloads.Length; turn++)
            {
                var i = round % 2 == 0 ? turn : workloads.Length - 1 - turn;
                samples[workloads[i]].Add(await Sample.Take(workloads[i], times[i]));
            }
        }

        var results = new List<RatioResult>();
        foreach (var comparison in together)
        {
            var problem = comparison.Check is { } check ? await check() : null;
            results.Add(Result(comparison, [.. comparison.Workloads.Select(workload => samples[workload])], problem));
        }
        return results;
    }

    private int Rounds(Comparison comparison) =>
        Math.Min(rounds * comparison.RoundsFactor, comparison.MaxRounds ?? int.MaxValue);

    private static async Task<int> Times(Comparison comparison, Workload workload)
    {
        if (comparison.Times is not { } times)
            return await Sample.Calibrate(workload, Run);
        if (comparison.IsWarmedUp)
            await Sample.WarmUp(workload, times);
        return times;
    }

    private static RatioResult Result(Comparison comparison, List<Sample>[] samples, string? problem)
    {
        var (ours, theirs) = (NetValues(samples, 0), NetValues(samples, 1));
        var ratio = MedianInterval.Of(ours.Zip(theirs, comparison.Ratio));
        return new RatioResult
        {
            Name = comparison.Name,
            What = comparison.What,
            Against = comparison.Theirs.Name,
            Ratio = ratio.Median,
            Low = ratio.Low,
            High = ratio.High,
            Recorded = comparison.Recorded,
            Bound = comparison.Bound,
            Unit = comparison.Unit,
            Ours = MedianInterval.Of(ours).Median,
            Theirs = MedianInterval.Of(theirs).Median,
            OursBytes = Bytes(samples, 0),
            TheirsBytes = Bytes(samples, 1),
            BytesBound = comparison.BytesBound,
            Rounds = samples[0].Count,
            Problem = problem,
        };
    }

    // Returns the value of each round, minus the value of the bare operation in that round if there is one.
    private static IEnumerable<double> NetValues(List<Sample>[] samples, int side) => samples.Length == 2
        ? samples[side].Select(s => s.Value)
        : samples[side].Zip(samples[2], (s, bare) => s.Value - bare.Value);

    // Takes the minimum over all rounds, because allocations on other threads can only increase a sample.
    private static double Bytes(List<Sample>[] samples, int side) =>
        samples[side].Min(s => s.Bytes) - (samples.Length == 2 ? 0 : samples[2].Min(s => s.Bytes));
}
