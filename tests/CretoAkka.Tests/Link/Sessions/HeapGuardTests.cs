using System.Runtime.CompilerServices;
using CretoAkka.Sessions.Inbound;

namespace CretoAkka.Tests.Sessions;

/// <summary>The heap has 25,600 bytes, of which 21,760 may be used, and 100 are assured to each backlog.</summary>
[Trait("Rule", "mailboxes")]
public sealed class HeapGuardTests
{
    private readonly Heap _heap = new();

    [Theory]
    [InlineData(14_000, 14_000, true)]
    [InlineData(15_000, 15_000, false)]
    [InlineData(20_000, 3_520, true)]
    [InlineData(20_000, 3_521, false)]
    [InlineData(25_000, 100, true)]
    [InlineData(25_000, 101, false)]
    [InlineData(2_000, 1_000_000, true)] // The objects are smaller than their bytes on the wire.
    public void A_backlog_may_be_twice_as_large_as_the_room_that_is_left(long used, long backlog, bool hasRoom)
    {
        _heap.UsedBytes = used;

        Assert.Equal(hasRoom, new HeapGuard(25_600, _heap).HasRoomFor(backlog, TimeSpan.Zero));
        Assert.Equal(hasRoom ? 0 : 1, _heap.Collections);
    }

    [Fact]
    public void Garbage_is_collected_every_five_seconds_while_there_is_no_room()
    {
        var guard = new HeapGuard(25_600, _heap);
        _heap.UsedBytes = 25_000;

        for (var second = 0; second <= 10; second++)
            guard.HasRoomFor(1000, Seconds(second));

        Assert.Equal(3, _heap.Collections);
    }

    [Theory]
    [InlineData(19_000, 29, false)]
    [InlineData(18_999, 1, true)]
    [InlineData(20_000, 30, true)]
    public void After_a_lack_of_memory_a_large_message_waits_for_a_smaller_heap_or_for_30_seconds(
        long used, int second, bool mayRead)
    {
        var guard = new HeapGuard(25_600, _heap);
        _heap.UsedBytes = 20_000;
        guard.OnOutOfMemory(1000, TimeSpan.Zero);

        _heap.UsedBytes = used;

        Assert.Equal(mayRead, guard.TryEnter(Seconds(second)));
    }

    [Fact]
    public void A_real_node_measures_its_heap_and_a_virtual_one_does_not()
    {
        using var network = new VirtualNetwork();

        var setup = network.Start("a").System.Settings.Setup.Get<PeerCircuitsSetup>().Value;

        Assert.Null(setup.Heap);
        Assert.IsType<ProcessHeap>(new PeerCircuitsSetup().Heap);
    }

    [Theory]
    [InlineData(true, 5_000)]
    [InlineData(false, 20_000)]
    public void Only_the_last_try_to_read_a_message_waits_for_a_collection(bool isLastTry, long used)
    {
        var guard = new HeapGuard(25_600, _heap);
        (_heap.UsedBytes, _heap.Garbage) = (20_000, 15_000);

        Assert.True(guard.TryEnter(TimeSpan.Zero, isLastTry));

        Assert.Equal(used, _heap.UsedBytes);
    }

    [Fact]
    public void Measuring_the_real_heap_collects_its_garbage_first()
    {
        var garbage = CreateGarbage();

        Assert.InRange(new ProcessHeap().MeasureLiveBytes(), 1, long.MaxValue);

        Assert.False(garbage.IsAlive);

        [MethodImpl(MethodImplOptions.NoInlining)]
        static WeakReference CreateGarbage() => new(new byte[1_000_000]);
    }

    private sealed class Heap : IHeap
    {
        public long UsedBytes { get; set; }

        public int Collections { get; private set; }

        public long Garbage { get; set; }

        public long MeasureLiveBytes()
        {
            (UsedBytes, Garbage) = (UsedBytes - Garbage, 0);
            return UsedBytes;
        }

        public void StartCollection() => Collections++;
    }
}
