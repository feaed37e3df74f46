using System.IO.Pipelines;

namespace CretoAkka.Sockets;

/// <summary>The frames that wait for one socket. Frames that wait together are sent together. Thread-safe.</summary>
/// <param name="framing">The format of a frame.</param>
/// <param name="capacity">The buffer is full at this many bytes. The last frame may exceed it.</param>
internal sealed class SendBuffer(Framing framing, int capacity)
{
    // The pipe never pauses its writer, because Akka needs an answer at once. Segments keep their small default
    // size: a broadcast takes one for each peer, and the shared pool holds only a few dozen.
    private static readonly PipeOptions Options = new(pauseWriterThreshold: 0, useSynchronizationContext: false);

    private readonly Lock _lock = new();
    private readonly Pipe _pipe = new(Options);
    private long _unsent;
    private bool _isComplete;

    /// <summary>Adds a frame. Returns false if the buffer is full or complete.</summary>
    public bool TryAdd(ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            if (_isComplete || Interlocked.Read(ref _unsent) >= capacity)
                return false;
            Interlocked.Add(ref _unsent, Framing.HeaderLength + payload.Length);
            framing.Write(_pipe.Writer, payload);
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
            ReadResult result;
            do
            {
                result = await _pipe.Reader.ReadAsync().ConfigureAwait(false);

                // One segment at a time, so that a slow peer frees memory as it reads.
                var segment = result.Buffer.First;
                await stream.WriteAsync(segment).ConfigureAwait(false);
                _pipe.Reader.AdvanceTo(result.Buffer.GetPosition(segment.Length));
                Interlocked.Add(ref _unsent, -segment.Length);
            }
            while (!result.IsCompleted || Interlocked.Read(ref _unsent) > 0);
        }
        finally
        {
            Complete();
            await _pipe.Reader.CompleteAsync().ConfigureAwait(false);
        }
    }
}
