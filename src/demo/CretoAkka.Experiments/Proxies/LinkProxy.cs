using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace CretoAkka.Experiments.Proxies;

/// <summary>A TCP proxy in front of one node's Akka port. Thread-safe.</summary>
internal sealed class LinkProxy : IAsyncDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Func<string?, (DirectedLink There, DirectedLink Back)> _linksOf;
    private readonly CancellationTokenSource _stopped = new();
    private readonly ConcurrentDictionary<ShapedConnection, Task> _connections = new();
    private readonly Task _accepting;
    private volatile bool _isRefusing;
    private volatile int _targetPort;

    /// <summary>Listens on any free port of 127.0.0.1.</summary>
    /// <param name="targetPort">Where the node itself listens, on 127.0.0.1.</param>
    /// <param name="linksOf">Maps the caller's name (null if unknown) to the links to and from the node.</param>
    public LinkProxy(int targetPort, Func<string?, (DirectedLink There, DirectedLink Back)> linksOf)
    {
        (_targetPort, _linksOf) = (targetPort, linksOf);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen(64);
        Port = ((IPEndPoint)_listener.LocalEndPoint!).Port;
        _accepting = AcceptAsync();
    }

    /// <summary>The proxy's port, which other nodes connect to.</summary>
    public int Port { get; }

    /// <summary>Where the node itself listens.</summary>
    public int TargetPort => _targetPort;

    /// <summary>Forwards new connections to another port.</summary>
    public void MoveTo(int targetPort) => _targetPort = targetPort;

    /// <summary>Resets every connection, and each new one, as the kernel does for a process that is gone.</summary>
    public void Refuse()
    {
        _isRefusing = true;
        foreach (var connection in _connections.Keys)
            connection.Reset();
    }

    /// <summary>Accepts connections again.</summary>
    public void Admit() => _isRefusing = false;

    /// <summary>Resets every connection that the actor system of this name has opened.</summary>
    public void ResetFrom(string caller)
    {
        foreach (var connection in _connections.Keys.Where(connection => connection.Caller == caller))
            connection.Reset();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        _listener.Dispose();
        await _accepting;
        foreach (var connection in _connections.Keys)
            connection.Reset();
        await Task.WhenAll(_connections.Values);
        _stopped.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var connection = new ShapedConnection(await _listener.AcceptAsync(_stopped.Token));
                var start = new TaskCompletionSource();
                _connections[connection] = RunAsync(connection, start.Task);
                start.SetResult();
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // The proxy is shutting down.
        }
    }

    private async Task RunAsync(ShapedConnection connection, Task registered)
    {
        await registered;
        if (!_isRefusing)
            await connection.RunAsync(TargetPort, _linksOf);
        _connections.TryRemove(connection, out _);
        connection.Dispose();
    }
}

/// <summary>A proxied connection between two nodes. Each direction applies the impairment of its link.</summary>
internal sealed class ShapedConnection : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly Socket _caller;
    private readonly Socket _target = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly CancellationTokenSource _reset = new();

    public ShapedConnection(Socket caller)
    {
        _caller = caller;
        _caller.NoDelay = _target.NoDelay = true;
    }

    /// <summary>The name of the actor system that opened the connection, or null if not yet known.</summary>
    public string? Caller { get; private set; }

    /// <summary>Forwards frames until the connection closes or fails, or <see cref="Reset"/> is called.</summary>
    /// <param name="targetPort">The port of the target node.</param>
    /// <param name="linksOf">Maps the caller's name (null if unknown) to the links to and from the node.</param>
    public async Task RunAsync(int targetPort, Func<string?, (DirectedLink There, DirectedLink Back)> linksOf)
    {
        try
        {
            await _target.ConnectAsync("127.0.0.1", targetPort, _reset.Token);
            var reader = new FrameReader(_caller);
            if (await reader.ReadAsync(_reset.Token) is not { } first)
                return;
            Caller = AssociationOrigin.Find(first, first.Length);
            var (there, back) = linksOf(Caller);
            await Task.WhenAll(
                ResetOnFailureAsync(ForwardAsync(reader, first, _target, there)),
                ResetOnFailureAsync(ForwardAsync(new FrameReader(_target), first: null, _caller, back)));
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // A broken connection is not a proxy error. Both ends see a reset.
        }
        finally
        {
            Reset();
        }
    }

    /// <summary>Ends the connection as a killed process does: both ends see a reset. Idempotent.</summary>
    public void Reset()
    {
        try
        {
            _reset.Cancel();
            _caller.LingerState = _target.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            // Already closed.
        }
        _caller.Dispose();
        _target.Dispose();
    }

    public void Dispose()
    {
        Reset();
        _reset.Dispose();
    }

    // Without the reset, the other end would keep a dead connection open.
    private async Task ResetOnFailureAsync(Task transfer)
    {
        try
        {
            await transfer;
        }
        catch (SocketException)
        {
            Reset();
            throw;
        }
    }

    private async Task ForwardAsync(FrameReader from, byte[]? first, Socket to, DirectedLink link)
    {
        var onItsWay = Channel.CreateBounded<(byte[] Frame, long Sent)>(link.MaxFrames);
        var writing = ResetOnFailureAsync(WriteAsync(onItsWay.Reader, to, link));
        try
        {
            for (var frame = first ?? await from.ReadAsync(_reset.Token);
                frame is not null;
                frame = await from.ReadAsync(_reset.Token))
            {
                if (!link.Drops())
                    await onItsWay.Writer.WriteAsync((frame, Stopwatch.GetTimestamp()), _reset.Token);
            }
        }
        finally
        {
            onItsWay.Writer.Complete();
            await writing;
        }
        to.Shutdown(SocketShutdown.Send);
    }

    // Timers are too coarse to wait after each frame. So the link keeps a schedule, and frames that are due leave
    // together.
    private async Task WriteAsync(ChannelReader<(byte[] Frame, long Sent)> frames, Socket to, DirectedLink link)
    {
        var (batch, freeAt) = (new ArrayBufferWriter<byte>(), TimeSpan.Zero);
        await foreach (var (frame, sent) in frames.ReadAllAsync(_reset.Token))
        {
            await link.PassAsync(_reset.Token);
            var due = Stopwatch.GetElapsedTime(0, sent) + link.Condition.Delay;
            due = due > freeAt ? due : freeAt;
            freeAt = due + link.Condition.TimeFor(frame.Length);
            if (due > Stopwatch.GetElapsedTime(0))
                await SendAsync(batch, to);
            if (due - Stopwatch.GetElapsedTime(0) is { Ticks: > 0 } wait)
                await Task.Delay((int)Math.Ceiling(wait.TotalMilliseconds), _reset.Token);
            batch.Write(frame);
            if (batch.WrittenCount >= BufferBytes || !frames.TryPeek(out _))
                await SendAsync(batch, to);
        }
    }

    private async Task SendAsync(ArrayBufferWriter<byte> batch, Socket to)
    {
        for (var rest = batch.WrittenMemory; rest.Length > 0;)
            rest = rest[await to.SendAsync(rest, _reset.Token)..];
        batch.ResetWrittenCount();
    }
}

/// <summary>Splits an Akka.Remote stream into frames, each with a four-byte little-endian length prefix.</summary>
internal sealed class FrameReader(Socket socket)
{
    /// <summary>Longer frames are rejected as invalid.</summary>
    public const int MaxFrame = 1024 * 1024;

    private const int LengthPrefix = 4;

    private readonly byte[] _buffer = new byte[16 * 1024];
    private Memory<byte> _unread;

    /// <summary>Reads the next frame, including its length prefix. Returns null at the end of the stream.</summary>
    /// <exception cref="SocketException">The connection failed, or the frame length is invalid.</exception>
    public async Task<byte[]?> ReadAsync(CancellationToken cancellation)
    {
        var length = new byte[LengthPrefix];
        if (!await FillAsync(length, cancellation))
            return null;
        var size = BinaryPrimitives.ReadInt32LittleEndian(length);
        if (size is < 0 or > MaxFrame)
            throw new SocketException((int)SocketError.MessageSize);
        var frame = new byte[LengthPrefix + size];
        length.CopyTo(frame, 0);
        return await FillAsync(frame.AsMemory(LengthPrefix), cancellation) ? frame : null;
    }

    private async Task<bool> FillAsync(Memory<byte> bytes, CancellationToken cancellation)
    {
        while (bytes.Length > 0)
        {
            if (_unread.IsEmpty)
                _unread = _buffer.AsMemory(0, await socket.ReceiveAsync(_buffer.AsMemory(), cancellation));
            if (_unread.IsEmpty)
                return false;
            var read = Math.Min(bytes.Length, _unread.Length);
            _unread[..read].CopyTo(bytes);
            _unread = _unread[read..];
            bytes = bytes[read..];
        }
        return true;
    }
}
