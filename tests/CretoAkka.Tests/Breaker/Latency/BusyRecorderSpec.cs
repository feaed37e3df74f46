using CretoAkka.Configuration;
using CretoAkka.Core.Latency;
using CretoAkka.Gates;

namespace CretoAkka.Tests.Latency;

/// <summary>Many threads record samples, while one thread reads them once per tick.</summary>
[Trait("Category", "Long")]
public sealed class BusyRecorderSpec
{
    private const int Threads = 8;

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(3);

    private readonly LatencyRecorder _recorder = new(CretoSettings.Reference.Default);
    private readonly PeerTimeout _timeout = new(AdaptiveTimeoutPolicy.Default);

    [Fact]
    public void Samples_that_come_slower_than_they_are_read_are_read_once_each()
    {
        for (var round = 0; round < 100; round++)
        {
            for (var i = 0; i < Threads; i++)
                Together(_ => _recorder.Sample(Latency, TimeSpan.FromSeconds(round)), threads: 1);
            Assert.Equal(Threads, _recorder.Drain(_timeout));
            Assert.Equal(0, _recorder.Drain(_timeout));
        }
        Assert.Equal((Latency, Latency), (_timeout.Window.Percentile(1), _timeout.Window.Percentile(99)));
    }

    [Fact]
    public void Samples_that_come_together_are_read_as_what_they_were()
    {
        for (var round = 0; round < 100; round++)
        {
            Together(thread =>
            {
                for (var i = 0; i < 1_000; i++)
                    _recorder.Sample((1 + thread) * Latency, TimeSpan.FromSeconds(round));
            });
            Assert.InRange(_recorder.Drain(_timeout), 1, Threads * 1_000);
            Assert.InRange(_timeout.Window.Percentile(1), Latency, Threads * Latency);
            Assert.InRange(_timeout.Window.Percentile(99), Latency, Threads * Latency);
        }
    }

    [Fact]
    public void Samples_after_a_burst_replace_those_of_the_burst()
    {
        for (var i = 0; i < 2_000; i++)
            _recorder.Sample(Latency, TimeSpan.Zero);
        for (var i = 0; i < AdaptiveTimeoutPolicy.Default.MaxSamples; i++)
        {
            _recorder.Drain(_timeout);
            _recorder.Sample(2 * Latency, TimeSpan.FromSeconds(1));
        }
        _recorder.Drain(_timeout);
        Assert.Equal(2 * Latency, _timeout.Window.Percentile(1));
    }

    private static void Together(Action<int> act, int threads = Threads)
    {
        var all = Enumerable.Range(0, threads).Select(i => new Thread(() => act(i))).ToList();
        all.ForEach(t => t.Start());
        all.ForEach(t => t.Join());
    }
}
