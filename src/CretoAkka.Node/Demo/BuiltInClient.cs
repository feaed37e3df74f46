using System.Diagnostics;
using System.Globalization;
using System.Text;
using CretoAkka.Replicas.Nodes;

namespace CretoAkka.Node.Demo;

/// <summary>
/// A client that continuously writes and reads its own keys through one node, and checks each read against its
/// acknowledged writes.
/// </summary>
internal sealed class BuiltInClient(ReplicaNode node, TimeSpan interval)
{
    /// <summary>The number of keys per client.</summary>
    public const int Keys = 16;

    private const int ReadEvery = 4;

    private readonly KeyExpectation[] _expected = [.. Enumerable.Range(0, Keys).Select(_ => new KeyExpectation())];
    private readonly LatencyRing _latency = new();
    private long _wrong;
    private volatile bool _tried;
    private volatile bool _answered;

    /// <summary>Reads that contradict an acknowledged write.</summary>
    public long Wrong => Interlocked.Read(ref _wrong);

    /// <summary>Whether the client has started an operation but has never received a reply.</summary>
    public bool IsUnanswered => _tried && !_answered;

    /// <summary>The median latency of recent writes, or null if there are none.</summary>
    public TimeSpan? Median => _latency.Median;

    /// <summary>Runs until cancelled. An operation that times out does not stop the client.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(interval);
        for (long number = 1; !cancellation.IsCancellationRequested; number++)
        {
            try
            {
                await TryAsync(number, cancellation);
                await timer.WaitForNextTickAsync(cancellation);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <summary>Reads back every key with an acknowledged write. A read that times out counts as wrong.</summary>
    public async Task VerifyAsync(CancellationToken cancellation)
    {
        for (var index = 0; index < Keys; index++)
        {
            if (!_expected[index].IsWritten)
                continue;
            try
            {
                await ReadAsync(index, cancellation);
            }
            catch (TimeoutException)
            {
                Interlocked.Increment(ref _wrong);
            }
        }
    }

    private async Task TryAsync(long number, CancellationToken cancellation)
    {
        _tried = true;
        try
        {
            // A read uses the key of the preceding write.
            await (number % ReadEvery == 0
                ? ReadAsync((int)((number - 1) % Keys), cancellation)
                : WriteAsync((int)(number % Keys), number, cancellation));
            _answered = true;
        }
        catch (TimeoutException)
        {
            // The operation may or may not have taken effect. KeyExpectation allows both.
        }
    }

    private async Task WriteAsync(int index, long number, CancellationToken cancellation)
    {
        var value = number.ToString(CultureInfo.InvariantCulture);
        var started = Stopwatch.GetTimestamp();
        try
        {
            await node.PutAsync(KeyOf(index), Encoding.UTF8.GetBytes(value), cancellation);
            _expected[index].Acknowledged(value);
            _latency.Add(Stopwatch.GetElapsedTime(started));
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            _expected[index].GivenUp(value);
            throw;
        }
    }

    private async Task ReadAsync(int index, CancellationToken cancellation)
    {
        var bytes = await node.GetAsync(KeyOf(index), cancellation);
        var value = bytes is null ? null : Encoding.UTF8.GetString(bytes);
        if (!_expected[index].Allows(value))
            Interlocked.Increment(ref _wrong);
    }

    private string KeyOf(int index) => string.Create(CultureInfo.InvariantCulture, $"{node.Name}-client-{index}");
}

/// <summary>The values that a read may return for a key with a single writer. Not thread-safe.</summary>
/// <remarks>
/// The replicas may order an abandoned write at any time, even after later writes, so its value stays allowed. An
/// acknowledged value is allowed only until the next write is acknowledged.
/// </remarks>
internal sealed class KeyExpectation
{
    private const int MaxDoubtful = 256;

    private readonly Queue<string> _doubtful = new();
    private string? _current;

    /// <summary>Whether any write was ever acknowledged.</summary>
    public bool IsWritten => _current is not null;

    public void Acknowledged(string value) => _current = value;

    /// <summary>Records a write that timed out or was cancelled.</summary>
    public void GivenUp(string value)
    {
        if (_doubtful.Count == MaxDoubtful)
            _doubtful.Dequeue();
        _doubtful.Enqueue(value);
    }

    /// <summary>Returns whether a read may return this value. Null means that the key is absent.</summary>
    public bool Allows(string? value) => value == _current || (value is not null && _doubtful.Contains(value));
}

/// <summary>A ring buffer of recent latencies, used to display their median. Thread-safe.</summary>
internal sealed class LatencyRing
{
    private const int Size = 100;

    private readonly Lock _lock = new();
    private readonly TimeSpan[] _latest = new TimeSpan[Size];
    private int _count;

    /// <summary>Adds a sample, and overwrites the oldest if the buffer is full.</summary>
    public void Add(TimeSpan latency)
    {
        lock (_lock)
            _latest[_count++ % Size] = latency;
    }

    /// <summary>The median, or null if there are no samples.</summary>
    public TimeSpan? Median
    {
        get
        {
            lock (_lock)
            {
                var some = _latest.AsSpan(0, Math.Min(_count, Size)).ToArray();
                Array.Sort(some);
                return some.Length == 0 ? null : some[some.Length / 2];
            }
        }
    }
}
