using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Decides whether the heap has room for a peer's backlog in the mailboxes. Thread-safe.</summary>
/// <remarks>
/// This is the dynamic threshold of a network switch: a backlog may be twice as large as the room that is left. The
/// largest backlog therefore stops first, however many peers flood and however large their objects are in memory.
/// </remarks>
/// <param name="size">The memory that the process may use.</param>
/// <param name="heap">The heap to measure. Null assumes that it holds nothing but the backlog.</param>
internal sealed class HeapGuard(long size, IHeap? heap)
{
    private static readonly TimeSpan CollectionInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _reading = new();

    // The collector needs the rest to work in.
    private readonly long _usable = size / 100 * 85;
    private long _nextCollection;
    private long _backlogBytes;

    private long _allocatedBefore; // By the thread that reads a large message.

    // After a lack of memory, a large message needs a heap below this size until that time.
    private (long UsedBytes, TimeSpan Until) _shortage;

    public bool IsMeasured => heap is not null;

    /// <summary>A backlog of this size always has room, even if the application has filled the heap.</summary>
    public long AssuredBytes { get; } = size / 256;

    /// <summary>The bytes of all backlogs that are larger than <see cref="AssuredBytes"/>.</summary>
    public long BacklogBytes => Volatile.Read(ref _backlogBytes);

    private long Allocated => GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore;

    public void AddBacklog(long bytes) => Interlocked.Add(ref _backlogBytes, bytes);

    public bool HasRoomFor(long backlog, TimeSpan now)
    {
        if (backlog <= AssuredBytes)
            return true;
        var used = heap?.UsedBytes ?? backlog;
        if (Math.Min(backlog, used) <= 2 * (_usable - used))
            return true;
        CollectIfDue(now);
        return false;
    }

    /// <summary>Waits for the turn to read a large message. If the result is true, call <see cref="Exit"/>.</summary>
    /// <returns>False if the read would probably fail as the last one did, unless it is the last try.</returns>
    public bool TryEnter(TimeSpan now, bool isLastTry = false)
    {
        _reading.Enter();
        if (isLastTry)
            heap?.MeasureLiveBytes(); // The memory of a backlog that has just gone may not be free yet.
        if (isLastTry || now >= _shortage.Until || heap is null || heap.UsedBytes < _shortage.UsedBytes)
        {
            _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
            return true;
        }
        _reading.Exit();
        CollectIfDue(now);
        return false;
    }

    public void Exit() => _reading.Exit();

    /// <summary>Returns the JSON of a large message in a form whose parsing ends before the heap is full.</summary>
    public ReadOnlySequence<byte> Guard(ReadOnlyMemory<byte> json) => CheckedParts.Of(json, LeaveRoom);

    /// <summary>Returns whether a large message has just failed although it had most of the heap.</summary>
    public bool IsHopeless() => _reading.IsHeldByCurrentThread && Allocated > size / 3
        && heap?.MeasureLiveBytes() < size / 3;

    /// <summary>Records that a message could not be read. Each such failure can hit other threads too.</summary>
    public void OnOutOfMemory(int bytes, TimeSpan now)
    {
        lock (_reading)
            _shortage = ((heap?.MeasureLiveBytes() ?? 0) - bytes, now + RetryInterval);
    }

    // A few bytes can stand for a large object. This ends the reading before other threads run out of memory. The gap
    // between the two limits keeps collections rare.
    [SuppressMessage("Design", "MA0012", Justification = "It must be handled like a real lack of memory.")]
    private void LeaveRoom()
    {
        if (heap?.UsedBytes > size / 100 * 80 && Allocated > size / 8 && heap.MeasureLiveBytes() > size / 100 * 70)
            throw new InsufficientMemoryException();
    }

    // Garbage counts as used, and a node that takes no messages may not allocate enough to start a collection.
    private void CollectIfDue(TimeSpan now)
    {
        var due = Volatile.Read(ref _nextCollection);
        if (now.Ticks >= due
            && Interlocked.CompareExchange(ref _nextCollection, (now + CollectionInterval).Ticks, due) == due)
            heap?.StartCollection();
    }
}

/// <summary>The memory in which a node's messages wait.</summary>
internal interface IHeap
{
    /// <summary>The bytes of all objects, including those that have not been collected yet.</summary>
    long UsedBytes { get; }

    /// <summary>Waits for a collection, and returns the bytes that are left.</summary>
    long MeasureLiveBytes();

    void StartCollection();
}

/// <summary>The managed heap of this process.</summary>
internal sealed class ProcessHeap : IHeap
{
    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    // An ordinary collection keeps the memory of small objects committed, and a large object then finds no room.
    public long MeasureLiveBytes()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        return UsedBytes;
    }

    public void StartCollection() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
}
