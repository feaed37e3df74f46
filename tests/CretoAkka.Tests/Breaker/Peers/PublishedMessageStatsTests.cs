using CretoAkka.Peers;

namespace CretoAkka.Tests.Peers;

public sealed class PublishedMessageStatsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Publishing_allocates_nothing_whether_or_not_the_counters_have_changed(int change)
    {
        var published = new PublishedMessageStats();

        // The runtime also allocates on this thread while it compiles, so take the minimum of several runs.
        Assert.Equal(0, Enumerable.Range(0, 20).Min(_ =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < 100; i++)
                published.Write(
                    new() { Session = new(IsEstablished: true, Outstanding: i * change, SentWhileOpen: 0) });
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }));
    }
}
