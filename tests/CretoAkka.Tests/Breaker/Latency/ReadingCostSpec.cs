using CretoAkka.Configuration;
using CretoAkka.Core.Latency;
using CretoAkka.Gates;
using CretoAkka.Latency;

namespace CretoAkka.Tests.Latency;

/// <summary>The new samples of every peer are read once a tick, so the cost of a read is paid for each peer.</summary>
public sealed class ReadingCostSpec
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void Reading_the_samples_of_a_peer_allocates_nothing(int samples)
    {
        var recorder = new LatencyRecorder(CretoSettings.Reference.Default);
        var timeout = new PeerTimeout(AdaptiveTimeoutPolicy.Default);
        var least = long.MaxValue;
        for (var run = 0; run < 20; run++)
        {
            for (var i = 0; i < samples; i++)
                recorder.Sample(TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(run));
            var before = GC.GetAllocatedBytesForCurrentThread();
            var read = recorder.Drain(timeout);
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.Equal(samples, read);
        }
        Assert.Equal(0, least);
    }

    [Fact]
    public void Only_peers_with_new_samples_are_read_and_without_them_there_is_nothing_to_do()
    {
        var (timeouts, clock) = (new PeerTimeouts(), new NodeClock(new ManualTime()));
        var gates = Enumerable.Range(0, 1_000)
            .Select(i => new CircuitGate($"node-{i}", CretoSettings.Reference.Default, clock, null)).ToList();
        gates.ForEach(timeouts.Track);
        Settle();

        for (var i = 0; i < 10; i++)
            gates[7].Latency.Sample(TimeSpan.FromMilliseconds(300), clock.Now);
        Assert.True(timeouts.IsDue);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Settle();
        // Scanning all peers would allocate much more.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000);
        Assert.Equal(TimeSpan.FromMilliseconds(600), gates[7].Latency.Timeout);

        // A changed timeout may change the timeouts of other peers, which takes a second tick.
        void Settle()
        {
            timeouts.Recompute();
            timeouts.Recompute();
            Assert.False(timeouts.IsDue);
        }
    }

    [Fact]
    public void A_peer_is_read_until_every_call_is_a_sample_again()
    {
        var (timeouts, clock) = (new PeerTimeouts(), new NodeClock(new ManualTime()));
        var gate = new CircuitGate("node-2", CretoSettings.Reference.Default, clock, null);
        timeouts.Track(gate);
        for (var turn = 0u; turn < 100_000; turn++)
        {
            if (gate.Latency.Chooses(turn * 0x9E3779B9))
                gate.Latency.Keep(TimeSpan.FromMilliseconds(1));
        }
        Assert.True(gate.Latency.IsChoosing);

        for (var tick = 0; timeouts.IsDue; tick++)
        {
            Assert.InRange(tick, 0, 10);
            timeouts.Recompute();
        }
        Assert.False(gate.Latency.IsChoosing);
    }
}
