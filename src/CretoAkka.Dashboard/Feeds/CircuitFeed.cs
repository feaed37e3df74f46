using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading.Channels;
using CretoAkka.Dashboard.Json;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Streams the state of the circuits to the connected clients. While any client is connected, the feed reads the
/// circuits periodically and after each change, and sends all clients the same frame. A slow client loses older frames
/// instead of delaying other clients. Thread-safe.
/// </summary>
internal sealed class CircuitFeed : IDisposable
{
    private const int FewPeers = 50;

    private static readonly TimeSpan ShortInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _changed = new(0);
    private readonly CircuitSource _source;
    private readonly ClientLimit _clientLimit;
    private ImmutableArray<FeedClient> _clients = [];
    private CancellationTokenSource? _running;
    private bool _disposed;

    /// <summary>Creates a feed without clients.</summary>
    /// <param name="source">The circuits to read.</param>
    /// <param name="clientLimit">
    /// The limit on the number of clients, which this feed shares with the node's other feeds.
    /// </param>
    public CircuitFeed(CircuitSource source, ClientLimit clientLimit)
    {
        (_source, _clientLimit) = (source, clientLimit);
        source.Timeline.OnAdded = Wake;
    }

    /// <summary>
    /// A random id of the timeline. It changes when the process restarts, which tells a client that the entry numbers
    /// have started again.
    /// </summary>
    public string Instance { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(6));

    /// <summary>Connects a client. Returns null if the client limit is reached or the host is stopping.</summary>
    public FeedClient? Join()
    {
        lock (_lock)
        {
            if (_disposed || !_clientLimit.TryAcquire())
                return null;
            var client = new FeedClient();
            _clients = _clients.Add(client);
            try
            {
                client.Offer(Read());
            }
            catch
            {
                Leave(client);
                throw;
            }
            if (_running is null)
            {
                _running = new CancellationTokenSource();
                _ = RunAsync(_running.Token);
            }
            return client;
        }
    }

    /// <summary>Disconnects a client.</summary>
    public void Leave(FeedClient client)
    {
        lock (_lock)
        {
            var others = _clients.Remove(client);
            if (others.Length < _clients.Length)
                _clientLimit.Release();
            _clients = others;
            if (_clients.IsEmpty)
                Stop();
        }
        client.Complete();
    }

    /// <summary>Reads the current state as a frame.</summary>
    public FeedFrame Read()
    {
        // Read the number of the last timeline entry first, then the state. In the opposite order, a client could get
        // an entry together with a state from before that entry. An entry that is added between the two reads is sent
        // with the next frame.
        var last = _source.Timeline.Last;
        var node = _source.Read();
        var state = JsonSerializer.Serialize(node, DashboardJson.Default.NodeJson);
        return new FeedFrame(state, last, node.Circuits.Length);
    }

    /// <summary>Returns the time between two periodic frames. It is longer if the node has many peers.</summary>
    public static TimeSpan IntervalFor(int peers) => peers > FewPeers ? LongInterval : ShortInterval;

    public void Dispose()
    {
        lock (_lock)
        {
            _disposed = true;
            Stop();
            foreach (var client in _clients)
                client.Complete();
        }
        _source.Timeline.OnAdded = null;
    }

    private void Stop()
    {
        _running?.Cancel();
        _running?.Dispose();
        _running = null;
    }

    private void Wake()
    {
        if (!_clients.IsEmpty && _changed.CurrentCount == 0)
            _changed.Release();
    }

    // Publishes a frame and returns the time until the next frame. Returns null if the host's code throws, which may
    // happen while a node restarts. The next tick tries again; until then the page shows its frame as stale.
    private TimeSpan? Offer()
    {
        try
        {
            var frame = Read();
            foreach (var client in _clients)
                client.Offer(frame);
            return IntervalFor(frame.Peers) - MinInterval;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private async Task RunAsync(CancellationToken stopped)
    {
        var interval = ShortInterval;
        try
        {
            while (true)
            {
                await _changed.WaitAsync(interval, stopped);
                interval = Offer() ?? interval;
                await Task.Delay(MinInterval, stopped); // Batches simultaneous changes into one frame.
            }
        }
        catch (OperationCanceledException)
        {
            // The last client has disconnected.
        }
    }
}

/// <summary>A state of the node that is sent to clients. Immutable; all clients share it.</summary>
/// <param name="State">The state of the node and its circuits, as JSON text.</param>
/// <param name="LastEntry">The number of the newest timeline entry when the state was read.</param>
/// <param name="Peers">The number of circuits in the state.</param>
internal sealed record FeedFrame(string State, long LastEntry, int Peers);

/// <summary>
/// One connected client and its queue of frames. If the queue is full, a new frame replaces the oldest frame.
/// </summary>
internal sealed class FeedClient
{
    /// <summary>
    /// The maximum number of queued frames. Dropping an old frame loses nothing, because each frame holds the whole
    /// state.
    /// </summary>
    public const int Capacity = 4;

    private readonly Channel<FeedFrame> _frames = Channel.CreateBounded<FeedFrame>(
        new BoundedChannelOptions(Capacity) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });

    /// <summary>Adds a frame. Never waits.</summary>
    public void Offer(FeedFrame frame) => _frames.Writer.TryWrite(frame);

    /// <summary>Ends the stream of frames.</summary>
    public void Complete() => _frames.Writer.TryComplete();

    /// <summary>Returns the frames as they arrive.</summary>
    public IAsyncEnumerable<FeedFrame> ReadAsync(CancellationToken cancellation) =>
        _frames.Reader.ReadAllAsync(cancellation);
}

/// <summary>
/// Limits the number of clients that are connected to a node at once. All feeds of the node share one limit, because
/// they use the same resources. Thread-safe.
/// </summary>
/// <param name="maxClients">The maximum number of clients that may be connected at once.</param>
internal sealed class ClientLimit(int maxClients)
{
    /// <summary>The maximum number of clients of one node.</summary>
    public const int MaxPerNode = 64;

    private int _free = maxClients;

    /// <summary>Acquires a slot for one more client. Returns false if the client limit is reached.</summary>
    public bool TryAcquire()
    {
        if (Interlocked.Decrement(ref _free) >= 0)
            return true;
        Release();
        return false;
    }

    /// <summary>Releases the slot of a client that has disconnected.</summary>
    public void Release() => Interlocked.Increment(ref _free);
}
