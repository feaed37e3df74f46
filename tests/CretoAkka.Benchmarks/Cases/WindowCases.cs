using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Core.Latency;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures recording one latency and reading a percentile of the last 100.</summary>
internal sealed class WindowCases
{
    private const int Capacity = 100;
    private const int Samples = 4_096;

    // The samples are random, like real latencies. Predictable branches would make both sides look too fast.
    private readonly TimeSpan[] _samples = RandomSamples();
    private readonly LatencyWindow _window = new(Capacity);
    // The alternative sorts integers, because that is several times faster than sorting TimeSpans.
    private readonly long[] _ring = new long[Capacity];
    private readonly long[] _copy = new long[Capacity];

    // Both windows start full, so that neither sorts empty slots.
    public WindowCases()
    {
        RecordAndRead(Capacity);
        for (var i = 0; i < Capacity; i++)
            _ring[i] = _samples[i].Ticks;
    }

    public IEnumerable<Comparison> All()
    {
        yield return new Comparison(
            "latency-window/p99", "window of 100, record and read P99", Workload.Sync("LatencyWindow", RecordAndRead),
            Workload.Sync("sorting a copy", SortACopy), 0.048)
        {
            Bound = Comparison.Cheaper,
            BytesBound = 0,
            Check = CheckSamePercentile,
        };
    }

    private void RecordAndRead(int times)
    {
        var sum = TimeSpan.Zero;
        for (var i = 0; i < times; i++)
        {
            _window.Record(_samples[i % Samples]);
            sum += _window.Percentile(99);
        }
        if (sum == TimeSpan.Zero)
            throw new InvalidOperationException("There were no samples.");
    }

    private void SortACopy(int times)
    {
        var sum = 0L;
        for (var i = 0; i < times; i++)
        {
            _ring[i % Capacity] = _samples[i % Samples].Ticks;
            sum += SortedCopy()[Capacity - 2];
        }
        if (sum == 0)
            throw new InvalidOperationException("There were no samples.");
    }

    private long[] SortedCopy()
    {
        _ring.CopyTo(_copy, 0);
        Array.Sort(_copy);
        return _copy;
    }

    private Task<string?> CheckSamePercentile()
    {
        RecordAndRead(Samples);
        SortACopy(Samples);
        var same = _window.Percentile(99).Ticks == SortedCopy()[Capacity - 2];
        return Task.FromResult(same ? null : "the two percentiles differ");
    }

    private static TimeSpan[] RandomSamples()
    {
        var random = new Random(20_260_101);
        return [.. Enumerable.Range(0, Samples).Select(_ => TimeSpan.FromMicroseconds(random.Next(100, 100_000)))];
    }
}
