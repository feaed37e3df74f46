using System.Buffers;
using System.IO.Pipelines;

namespace CretoAkka.Sockets;

/// <summary>The frames that wait for one socket. Frames that wait together are sent together. Thread-safe.</summary>
/// <remarks>
/// The buffer has no limit, like DotNetty's. Akka would keep a refused frame in its own unbounded buffer, and its
/// retries can occupy a core.
/// </remarks>
internal sealed class SendBuffer(Framing framing)
{
    // The pipe never pauses its writer, because Akka needs an answer at once. Segments keep their small default
    // size: a broadcast takes one for each peer, and the shared pool holds only a few dozen.
    private static readonly PipeOptions Options = new(pauseWriterThreshold: 0, useSynchronizationContext: false);

    private readonly Lock _lock = new();
    private readonly Pipe _pipe = new(Options);
    private bool _isComplete;

    /// <summary>Adds a frame. Returns false if the buffer is complete.</summary>
    public bool TryAdd<T>(int length, T payload, SpanAction<byte, T> write)
        where T : allows ref struct
    {
        lock (_lock)
        {
            if (_isComplete)
                return false;
            framing.Write(_pipe.Writer, length, payload, write);
            var flush = _pipe.Writer.FlushAsync();
            return flush.IsCompletedSuccessfully;
        }
    }

    /// <summary>Refuses further frames. The waiting frames are still sent.</summary>
    public void Complete()
    {
        lock (_lock)
        {
            _isComplete = true;
            _pipe.Writer.Complete();
        }
    }

    /// <summary>Writes frames to a stream, until the buffer is complete and empty or the stream fails.</summary>
    public async Task CopyToAsync(Stream stream)
    {
        try
        {
            for (var isLast = false; !isLast;)
            {
                var result = await _pipe.Reader.ReadAsync().ConfigureAwait(false);

                // One segment at a time, so that a slow peer frees memory as it reads.
                var segment = result.Buffer.First;
                isLast = result is { IsCompleted: true, Buffer.IsSingleSegment: true };
                await stream.WriteAsync(segment).ConfigureAwait(false);
                _pipe.Reader.AdvanceTo(result.Buffer.GetPosition(segment.Length));
            }
        }
        finally
        {
            Complete();
            await _pipe.Reader.CompleteAsync().ConfigureAwait(false);
        }
    }
}
