using System.Buffers.Binary;

namespace CretoAkka.Sockets.Direct;

/// <summary>The acceptor's end of a direct path. See <see cref="DirectPaths"/> for the steps. Thread-safe.</summary>
internal sealed class DirectReader(Connection connection, DirectPaths paths, TransportLog log) : IDirectEnd
{
    // About the memory that a held frame takes beside its bytes.
    private const int FrameOverhead = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, (uint Lane, Action<ReadOnlyMemory<byte>> Receive)> _slots = [];
    private readonly Dictionary<uint, List<ReadOnlyMemory<byte>>> _held = [];
    private bool _hasAnswered;

    public Guid Token { get; } = Guid.NewGuid();

    public bool HoldsFrames
    {
        get
        {
            lock (_lock)
                return _held.Count > 0;
        }
    }

    /// <inheritdoc/>
    public bool TryHandle(ReadOnlyMemory<byte> frame)
    {
        // One answer is enough, and more would fill the send buffer for a peer that never reads.
        if (frame.IsEmpty && paths.IsEnabled && !_hasAnswered)
            _hasAnswered = connection.Write([0, .. Token.ToByteArray()]);
        if (!_hasAnswered || frame.Length < DirectPaths.HeaderLength || frame.Span[0] != 0)
            return false;
        var lane = BinaryPrimitives.ReadUInt32LittleEndian(frame.Span[1..]);
        lock (_lock)
            Deliver(lane, frame[DirectPaths.HeaderLength..]);
        return true;
    }

    /// <summary>Opens a lane, and delivers the frames that have waited for it.</summary>
    /// <param name="lane">The number of the lane.</param>
    /// <param name="receive">Gets each frame, and may keep its bytes. It must neither block nor throw.</param>
    public void Open(uint lane, Action<ReadOnlyMemory<byte>> receive)
    {
        lock (_lock)
        {
            _slots[lane % DirectPaths.MaxLanes] = (lane, receive);
            Release(lane).ForEach(receive);
        }
    }

    /// <summary>Discards the frames that still wait, because Akka has refused or lost their association.</summary>
    public void Close()
    {
        lock (_lock)
        {
            foreach (var lane in _held.Keys)
                Release(lane);
        }
    }

    private void Deliver(uint lane, ReadOnlyMemory<byte> frame)
    {
        if (_slots.TryGetValue(lane % DirectPaths.MaxLanes, out var open) && open.Lane == lane)
            open.Receive(frame);
        else if (!paths.TryHold(FrameOverhead + frame.Length))
            log.TooManyHeldFrames(connection.RemoteAddress);
        else if (!_held.TryAdd(lane, [frame]))
            _held[lane].Add(frame);
    }

    private List<ReadOnlyMemory<byte>> Release(uint lane)
    {
        if (!_held.Remove(lane, out var frames))
            return [];
        paths.Release(frames.Sum(frame => FrameOverhead + frame.Length));
        return frames;
    }
}
