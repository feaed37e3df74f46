using System.Buffers;
using System.Buffers.Binary;

namespace CretoAkka.Sockets.Direct;

/// <summary>The dialler's end of a direct path. See <see cref="DirectPaths"/> for the steps. Thread-safe.</summary>
internal sealed class DirectWriter(Connection connection) : IDirectEnd
{
    private const int TokenLength = 16;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, uint> _streams = [];
    private uint _lastStream;
    private Guid? _token;
    private bool _followsPlainMessage;
    private volatile bool _hasAsked;

    /// <summary>Returns the stream for a sender's next frame, or null if that frame must go through Akka.</summary>
    /// <param name="sender">Identifies the sender.</param>
    /// <param name="asksAgain">
    /// Whether to repeat an unanswered request, because the peer may have been starting.
    /// </param>
    public DirectStream? StreamOf(long sender, bool asksAgain)
    {
        lock (_lock)
        {
            (var followsPlainMessage, _followsPlainMessage) = (_followsPlainMessage, false);
            if (_token is { } token)
                return followsPlainMessage ? null : Find(sender, token);
            if (!connection.HasGreeted || (_hasAsked && !asksAgain))
                return null;
            _hasAsked = true;
        }
        connection.Write([]);
        return null;
    }

    /// <summary>Closes all streams, so that no later frame passes a message that Akka has just been given.</summary>
    /// <remarks>The next frame goes through Akka too, which costs less than a new stream after each message.</remarks>
    public void OnPlainMessage()
    {
        lock (_lock)
        {
            _streams.Clear();
            _followsPlainMessage = true;
        }
    }

    /// <summary>Writes a frame. Returns false if the connection is closing, or the frame is too large for it.</summary>
    public bool TryWrite<T>(uint stream, int length, T content, SpanAction<byte, T> write) => connection.TrySend(
        DirectPaths.HeaderLength + length,
        (stream, content, write),
        static (frame, state) =>
        {
            frame[0] = 0;
            BinaryPrimitives.WriteUInt32LittleEndian(frame[1..], state.stream);
            state.write(frame[DirectPaths.HeaderLength..], state.content);
        });

    /// <inheritdoc/>
    public bool TryHandle(ReadOnlyMemory<byte> frame, ref byte[]? rented)
    {
        if (!_hasAsked || frame.Span is not [0, .. { Length: TokenLength } token])
            return false;
        lock (_lock)
            _token = new(token);
        return true;
    }

    // The numbers in use stay consecutive, so the other end has a slot for each.
    private DirectStream Find(long sender, Guid token)
    {
        if (_streams.TryGetValue(sender, out var stream))
            return new(token, stream, IsNew: false);
        if (_streams.Count == DirectPaths.MaxStreams)
            _streams.Clear();
        return new(token, _streams[sender] = ++_lastStream, IsNew: true);
    }
}

/// <summary>The part of a direct path that carries the frames of one sender.</summary>
/// <param name="Token">Names the connection at the other end.</param>
/// <param name="Number">Names the stream on that connection.</param>
/// <param name="IsNew">Whether the other end has yet to be told of it.</param>
internal readonly record struct DirectStream(Guid Token, uint Number, bool IsNew);
