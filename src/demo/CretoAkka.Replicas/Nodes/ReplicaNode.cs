using System.Collections.Concurrent;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Nodes;

/// <summary>
/// The parts of a node that survive a restart of its actor system: name, HTTP and metrics. Thread-safe.
/// </summary>
internal sealed class ReplicaNode(NodeSpec spec, RunCounters counters) : IAsyncDisposable
{
    private const int Attempts = 5;

    private volatile NodeSystem? _system;
    private NodeSystem? _dead;

    public string Name => spec.Name;

    public NodeSpec Spec => spec;

    /// <summary>The current incarnation, or null while the node is down.</summary>
    public NodeSystem? System => _system;

    /// <summary>Starts the node for the first time. It sends nothing before <see cref="NodeSystem.Join"/>.</summary>
    /// <returns>The listening port. It differs from the configured port if that port is in use.</returns>
    public int Start() => Start(spec.Listen.Port, ReplicaMode.Voting);

    /// <summary>Starts the node for the first time, without falling back to another port.</summary>
    public void StartWhereKnown() => _system = NodeSystem.Start(spec, ReplicaMode.Voting);

    public async Task KillAsync()
    {
        _dead = _system;
        _system = null;
        if (_dead is not null)
            await _dead.AbortAsync();
    }

    /// <summary>
    /// Restarts the node with an empty state. It resumes voting once that is safe. As after the first start, it sends
    /// nothing until it joins.
    /// </summary>
    /// <returns>The listening port. A new port is chosen, because the previous one may be in use by now.</returns>
    public async Task<int> RestartAsync()
    {
        await DisposeDeadAsync();
        return Start(FreePorts.One(), ReplicaMode.Recovering);
    }

    /// <summary>Writes through this node.</summary>
    /// <exception cref="TimeoutException">No agreement in time, the node is down, or the store is full.</exception>
    public async Task PutAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellation)
    {
        var result = await Gateway.PutAsync(key, value, cancellation);
        if (result.Status == KeyValueStatus.Full)
            throw new TimeoutException("the store is full: it cannot take another key.");
        counters.Commit();
    }

    /// <summary>Reads through this node. Returns null if the key has no value.</summary>
    /// <exception cref="TimeoutException">No agreement in time, or the node is down.</exception>
    public async Task<byte[]?> GetAsync(string key, CancellationToken cancellation)
    {
        var result = await Gateway.GetAsync(key, cancellation);
        counters.Read();
        return result.Status == KeyValueStatus.Found ? result.Value.Span.ToArray() : null;
    }

    public async ValueTask DisposeAsync()
    {
        await DisposeDeadAsync();
        if (_system is { } system)
            await system.DisposeAsync();
        _system = null;
    }

    private int Start(int port, ReplicaMode mode)
    {
        for (var left = Attempts; ; left--, port = FreePorts.One())
        {
            try
            {
                _system = NodeSystem.Start(spec with { Listen = spec.Listen with { Port = port } }, mode);
                return port;
            }
            catch (Exception e) when (left > 1 && FreePorts.WasTaken(e))
            {
                // The port is in use. Retry with another.
            }
        }
    }

    private Gateway Gateway => _system?.Gateway ?? throw new TimeoutException($"{Name} is down.");

    private async Task DisposeDeadAsync()
    {
        if (_dead is { } dead)
            await dead.DisposeAsync();
        _dead = null;
    }
}

/// <summary>
/// Counts results across all nodes and all users: the built-in client, standard input and HTTP. Thread-safe.
/// </summary>
internal sealed class RunCounters
{
    private long _committed;
    private long _reads;
    private long _recovered;
    private readonly ConcurrentDictionary<(string Observer, PeerId Peer), bool> _quarantined = new();

    /// <summary>Writes that were acknowledged.</summary>
    public long Committed => Interlocked.Read(ref _committed);

    /// <summary>Reads that were answered.</summary>
    public long Reads => Interlocked.Read(ref _reads);

    /// <summary>The number of times that a circuit of a healthy observer closed.</summary>
    public long Recovered => Interlocked.Read(ref _recovered);

    /// <summary>The number of quarantines, counted once per healthy observer and peer.</summary>
    public long Quarantined => _quarantined.Count;

    /// <summary>The pauses between acknowledged writes.</summary>
    public WritePauses Pauses { get; } = new(TimeProvider.System);

    /// <summary>A write was acknowledged.</summary>
    public void Commit()
    {
        Interlocked.Increment(ref _committed);
        Pauses.OnWrite();
    }

    /// <summary>A read was answered.</summary>
    public void Read() => Interlocked.Increment(ref _reads);

    /// <summary>A circuit of a healthy observer closed.</summary>
    public void Recover() => Interlocked.Increment(ref _recovered);

    /// <summary>A healthy observer quarantined a peer.</summary>
    public void Quarantine(string observer, PeerId peer) => _quarantined.TryAdd((observer, peer), true);
}
