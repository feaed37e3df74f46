using CretoAkka.Core.Latency;
using CsCheck;

namespace CretoAkka.Core.Tests.Latency;

/// <summary>The reference model keeps all samples, and sorts the most recent ones for each query.</summary>
public class LatencyWindowModel
{
    // Mixes a narrow range, which makes duplicates common, with values of every size. A negative value -n means: keep
    // only the latest n - 1 samples.
    private static readonly Gen<(int Capacity, int[] Samples)> Histories = Gen.Select(
        Gen.Int[1, 40], Gen.OneOf(Gen.Int[-1, 6], Gen.Int[0, 1_000_000], Gen.Int[-50, 200]).Array[0, 120]);

    [Fact]
    public void The_window_agrees_with_its_reference_model() => Histories.Seeded().Sample((capacity, samples) =>
    {
        var (window, all) = (new LatencyWindow(capacity), new List<int>());
        foreach (var sample in samples)
        {
            if (sample < 0)
            {
                if (sample == -1)
                    window.Clear();
                else
                    window.KeepLatest(-sample - 1);
                all = [.. all.TakeLast(Math.Min(capacity, -sample - 1))];
                continue;
            }
            window.Record(TimeSpan.FromMicroseconds(sample));
            all.Add(sample);
            AssertSame(all.TakeLast(capacity).Order().ToArray(), window);
        }
    }, iter: RandomRuns.Of(2_000));

    private static void AssertSame(int[] sorted, LatencyWindow window)
    {
        Assert.Equal(sorted.Length, window.Count);
        Assert.Equal(sorted.Average(), window.Mean.TotalMicroseconds, tolerance: 0.5);
        foreach (var percent in new[] { 0, 1, 33, 50, 90, 99, 100 })
        {
            // Nearest rank: the smallest sample with at least this percentage of all samples at or below it.
            var model = sorted.First(s => sorted.Count(other => other <= s) * 100 >= percent * sorted.Length);
            Assert.Equal(TimeSpan.FromMicroseconds(model), window.Percentile(percent));
        }
    }
}
