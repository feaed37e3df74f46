using System.Buffers;

namespace CretoAkka.Sockets;

/// <summary>The frames that wait for one socket. Frames that wait together are sent together. Thread-safe.</summary>
/// <remarks>
/// <para>
/// The buffer has no limit, like DotNetty's. Akka would keep a refused frame in its own unbounded buffer, and its
/// retries can occupy a core.
/// </para>
/// <para>
/// The thread pool sends, and not the thread that adds a frame. So the frames of a broadcast are all written before the
/// first system call, which is faster. A <c>Pipe</c> would do the same with three times as many locks.
/// </para>
/// </remarks>
internal sealed class SendBuffer(Framing framing, Stream stream) : IThreadPoolWorkItem
{
    // Segments are small: a broadcast takes one for each peer, and the shared pool holds only a few dozen.
    private const int MinSegment = 4096;

    private readonly Lock _lock = new();
    private readonly Queue<ArraySegment<byte>> _full = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private byte[] _last = [];
    private int _length;
    private bool _isSending = true; // Frames wait until SendAsync is called.
    private bool _isComplete;

    /// <summary>Adds a frame. Returns false if the buffer is complete.</summary>
    public bool TryAdd<T>(int length, T payload, SpanAction<byte, T> write)
        where T : allows ref struct
    {
        lock (_lock)
        {
            if (_isComplete)
                return false;
            framing.Write(Reserve(Framing.HeaderLength + length), payload, write);
            _length += Framing.HeaderLength + length;
            if (_isSending)
                return true;
            _isSending = true;
        }
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        return true;
    }

    /// <summary>Refuses further frames. The waiting frames are still sent.</summary>
    public void Complete()
    {
        lock (_lock)
        {
            _isComplete = true;
            if (!_isSending)
                _ended.TrySetResult();
        }
    }

    /// <summary>Writes frames to the stream, until the buffer is complete and empty or the stream fails.</summary>
    public Task SendAsync()
    {
        Execute();
        return _ended.Task;
    }

    /// <inheritdoc/>
    public void Execute() => _ = SendWaitingAsync();

    // One segment at a time, so that a slow peer frees memory as it reads.
    private async Task SendWaitingAsync()
    {
        try
        {
            while (TakeNext() is { Array: { } array } segment)
            {
                await stream.WriteAsync(segment).ConfigureAwait(false);
                ArrayPool<byte>.Shared.Return(array);
            }
        }
        catch (Exception e)
        {
            lock (_lock)
            {
                _isComplete = true;
                _full.Clear();
                TakeLast();
            }
            _ended.TrySetException(e);
        }
    }

    // Returns no segment if the buffer is empty. The next frame then starts the sending again.
    private ArraySegment<byte> TakeNext()
    {
        lock (_lock)
        {
            if (_full.TryDequeue(out var segment))
                return segment;
            if (_length > 0)
                return TakeLast();
            _isSending = false;
            if (_isComplete)
                _ended.TrySetResult();
            return default;
        }
    }

    // A frame stays in one piece, so that one system call sends it.
    private Span<byte> Reserve(int length)
    {
        if (_last.Length - _length < length)
        {
            if (_length > 0)
                _full.Enqueue(TakeLast());
            _last = ArrayPool<byte>.Shared.Rent(Math.Max(MinSegment, length));
        }
        return _last.AsSpan(_length, length);
    }

    private ArraySegment<byte> TakeLast()
    {
        var segment = new ArraySegment<byte>(_last, 0, _length);
        (_last, _length) = ([], 0);
        return segment;
    }
}
